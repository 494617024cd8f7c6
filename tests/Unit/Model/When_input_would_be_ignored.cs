using Quorate.Model.Configuration;
using Quorate.Model.Resources;

namespace Quorate.Tests.Unit.Model;

public sealed class When_input_would_be_ignored
{
    [Fact, Trait("Message", "1062"), Trait("Message", "1064")]
    public void Each_mistake_gets_one_warning_with_its_line_and_the_nearest_name()
    {
        ConfigurationResult result = Conf.ReadRm("""
            <failoverdomains><failoverdomain name="second" ordered="1"
              restriced="1"><failoverdomainnode name="n2"/></failoverdomain></failoverdomains>
            <service name="Front office" Domain="second"><ip address="192.0.2.300"/><script name="app" file="app"/></service>
            <service name="spare" AutoStart="0"/>
            """);

        Assert.Equal(["Q1062@9", "Q1062@10", "Q1064@10", "Q1064@10", "Q1062@11"], result.Findings());
        Assert.All(
            result.Diagnostics.Zip(["is \"restricted\"", "is \"domain\"", "not an IPv4", "not an absolute path", "is \"autostart\""]),
            pair => AssertWarning(pair.First, pair.Second));
    }

    [Theory]
    [InlineData("<cman two_nodes='1'/>", "\"two_node\"")]
    [InlineData("<cman transport='udpu'/>", "transport has no effect")]
    [InlineData("<fence_deamon post_join_delay='3'/>", "\"fence_daemon\"")]
    [InlineData("<fence_daemon clean_start='1' skip_undefined='0'/>", "clean_start has no effect")]
    [InlineData("<logging debug='on'><logging_daemon name='rgmanager'/></logging>", "<logging> has no effect")]
    [InlineData("<totem/> token='5000'/>", "text in <cluster>")]
    [InlineData("<totem xmlns='urn:x' token='5000'/>", "<{urn:x}totem> is unknown")]
    public void Cluster_settings_are_checked(string element, string text) =>
        AssertWarning(Assert.Single(Conf.Read(Conf.WithRm("").Replace("<rm>", $"{element}<rm>")).Diagnostics), text);

    [Theory]
    [InlineData("<service name='s' recovery='relocate' max_restarts='3'/>", "max_restarts has no effect")]
    [InlineData("<service name='s' __restart_expire_time='300'/>", "use restart_expire_time")]
    [InlineData("<resources><ip address='::1' __independent_subtree='1'/></resources>", "where a service uses")]
    [InlineData("<resources><ip address='::1'/></resources><service name='s'><ip ref='::1' monitor_link='0'/></service>", "beside ref")]
    [InlineData("<resource-defaults><scrpt/></resource-defaults>", "\"script\"")]
    [InlineData("<resource-defaults><script file='/x'/></resource-defaults>", "cannot have a default")]
    [InlineData("<events><event name='e' class='node' file='/x'/></events>", "docs/monitoring.md")]
    [InlineData("<failoverdomians/>", "\"failoverdomains\"")]
    [InlineData("<vm name='v' path='/a:b'/>", "not an absolute path")]
    public void Children_of_rm_are_checked(string rm, string text) => AssertWarning(Assert.Single(Conf.ReadRm(rm).Diagnostics), text);

    [Theory]
    [InlineData("<fs name='f' device='/dev/x' mountpoint='/f' force_umount='1'/>", "\"force_unmount\"")]
    [InlineData("<fs name='f' device='sdb1' mountpoint='/f'/>", "LABEL=")]
    [InlineData("<clusterfs name='f' device='/dev/x' mountpoint='/f' fstype='gfs2'/>", "dlm_controld")]
    [InlineData("<clusterfs name='f' device='/dev/x' mountpoint='/f' fstype='ext4'/>", "use the type fs")]
    [InlineData("<ip address='10.1'/>", "not an IPv4")]
    [InlineData("<ip address='10.0.0.1/33'/>", "prefix length")]
    [InlineData("<ip address='::1' monitor_link='enabled'/>", "not a boolean")]
    [InlineData("<ip address='::1' __max_failures='3'/>", "__failure_expire_time must also be set")]
    [InlineData("<ip address='::1' __independent_subtree='maybe'/>", "not 0, 1 or 2")]
    [InlineData("<ip address='::1'><action name='status' intervall='5'/></ip>", "\"interval\"")]
    [InlineData("<ip address='::1'><action name='start' interval='5'/></ip>", "only status checks")]
    [InlineData("<mysql name='m' startup_wait='soon'/>", "seconds")]
    [InlineData("<ocf name='o' agent='a:B' __independant_subtree='1'/>", "\"__independent_subtree\"")]
    [InlineData("<ocf name='o' agent='heartbeat:IPaddr2' ip='10.0.0.256'/>", "not an IPv4")]
    [InlineData("<vm name='v' autostart='0'/>", "set it on the service")]
    public void Resources_are_checked(string resource, string text) =>
        AssertWarning(Assert.Single(Conf.ReadRm($"<service name='s'>{resource}</service>").Diagnostics), text);

    [Theory]
    [InlineData("<ip address='2001:DB8:0::1/64' monitor_link='on'/><ip address='10.0.0.1/255.255.255.0'/>")]
    [InlineData("<fs name='f' device='LABEL=data' mountpoint='/f/' self_fence='yes' options=''/>")]
    [InlineData("<script name='x' file='/x' __trust_stop='1' __independent_subtree='2' __max_restarts='1' __restart_expire_time='1h'/>")]
    [InlineData("<ocf name='o' agent='a:B' path='relative' anything='1'/><apache name='a' config_file='conf/httpd.conf'/>")]
    public void Valid_resources_get_no_warning(string resources) =>
        Assert.Empty(Conf.ReadRm($"<service name='s'>{resources}</service>").Diagnostics);

    [Fact, Trait("Message", "1063")]
    public void Every_attribute_that_a_rule_file_marks_as_ineffective_is_named()
    {
        (string Type, ResourceParameter Parameter)[] marked =
        [
            .. ResourceTypeCatalog.BuiltIn.Types.SelectMany(
                type => type.Parameters.Where(parameter => parameter.NoEffect is not null).Select(parameter => (type.Name, parameter))),
        ];

        Assert.NotEmpty(marked);
        Assert.All(marked, pair => Assert.Contains(
            Conf.ReadRm($"<{pair.Type} {pair.Parameter.Name}='1'/>").Diagnostics,
            problem => problem.Code == ProblemCode.IneffectiveAttribute && problem.Text.Contains(pair.Parameter.NoEffect!)));
    }

    [Fact]
    public void Attributes_and_types_of_late_rgmanager_are_known_and_only_the_misspelt_one_is_not()
    {
        ConfigurationResult result = Conf.ReadRm("""
            <service name="d"><lvm name="l" vg_name="vg" self_fence="1"/>
              <fs name="f" device="/dev/vg/l" mountpoint="/f" self_fence="1" force_fsck="1" nfsrestart="1" force_umount="1"/>
              <netfs name="n" host="filer.invalid" export="/x" mountpoint="/n" no_unmount="1"/>
              <ip address="192.0.2.9" monitor_link="1" prefer_interface="eth1"/></service>
            <vm name="v" no_kill="1" tunnelled="on" migration_mapping="n2:n2-priv" status_program="/bin/true"/>
            <service name="ora"><orainstance name="o" user="oracle" home="/o"/><oralistener name="l" user="oracle" home="/o"/>
              <bind-mount name="b" source="/a" mountpoint="/b"/></service>
            """);

        AssertWarning(Assert.Single(result.Problems), "force_umount is ignored");
        Assert.Equal(["bind-mount:b", "orainstance:o", "oralistener:l", "service:ora"], result.Start("ora").Order());
    }

    private static void AssertWarning(ConfigProblem problem, string text)
    {
        Assert.Equal(ConfigSeverity.Warning, problem.Severity);
        Assert.Contains(text, problem.Text, StringComparison.Ordinal);
    }
}
