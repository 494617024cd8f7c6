using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Status;
using Quorate.Executor.Core.Trees;
using Quorate.Model.Clones;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;
using Quorate.Scheduler.Core.Diagnostics;

namespace Quorate.Tests.Unit.Clones;

public sealed class When_a_clone_is_configured
{
    private const string Unit = "<systemd name='one' unit='nginx'/>";
    private const string SameUnit = "<systemd name='two' unit='nginx.service'/>";
    private const string Share = "<ocf name='t' agent='heartbeat:Filesystem' device='tmpfs' directory='/srv' fstype='tmpfs'/>";
    private const string Drbd = "<clone name='x' promotable='1'><ocf name='d' agent='linbit:drbd' drbd_resource='r0'/></clone>";
    private const string Mount = "<fs name='f' device='/dev/drbd/by-res/r0' mountpoint='/srv'/>";

    [Fact]
    public void A_restricted_domain_limits_its_instances()
    {
        ConfigurationResult read = Read("""
            <failoverdomains><failoverdomain name='b' restricted='1'><failoverdomainnode name='b'/></failoverdomain></failoverdomains>
            <clone name='x' domain='b' promotable='1'><ocf name='s' agent='pacemaker:Stateful'/></clone>
            """);

        Assert.Equal(["clone:x@b", "primary:x"], read.Configuration!.Services.Select(service => service.Name.Value));
        EditCheck check = new(Read("").Configuration!, read.Configuration, []);
        Assert.Equal((0, 2), (check.For(new("a")).Length, check.For(new("b")).Length));
    }

    [Fact]
    public void An_empty_promotable_clone_has_no_primary_yet() => Assert.Equal(
        ["clone:x@a", "clone:x@b"], Read("<clone name='x' promotable='1'/>").Configuration!.Services.Select(service => service.Name.Value));

    [Fact]
    public void The_role_has_its_own_timeouts_and_monitor()
    {
        ResourceNode role = Read("""
            <clone name='x' promotable='1'><ocf name='s' agent='pacemaker:Stateful'>
              <action name='promote' timeout='7s'/><action name='monitor' role='promoted' interval='3s'/>
            </ocf></clone>
            """).Configuration!.Services[^1].Tree;

        AgentInvocation promote = Assert.Single(StartPlan.Of(role));
        Assert.Equal((7_000, "s"), (promote.TimeoutMilliseconds, promote.Environment["OCF_RESOURCE_INSTANCE"]));
        Assert.Equal("3000", Assert.Single(StatusPlan.Of(role)).Run.Environment["OCF_RESKEY_CRM_meta_interval"]);
    }

    [Theory]
    [InlineData("<clone name='x' promotable='1'><script name='s' file='/s'/></clone>", ProblemCode.BadClone)]
    [InlineData("<clone name='x'/><service name='y' depend='primary:x'/>", ProblemCode.UnknownDependency)]
    [InlineData("<clone name='x' depend='y'/><service name='y' depend='clone:x'/>", ProblemCode.CircularDependency)]
    [InlineData("<clone name='x'/><service name='y'/><dependencies><dependency name='y'><target name='clone:x' colocate='never'/>"
        + "</dependency></dependencies>", ProblemCode.BadClone)]
    [InlineData("<clone name='x'><ip address='192.0.2.1'/></clone>", ProblemCode.BadClone), Trait("Message", "1067")]
    [InlineData("<clone name='x'><fs name='f' device='/dev/sdb' mountpoint='/m'/></clone>", ProblemCode.BadClone)]
    [InlineData("<clone name='x' promotable='1' recovery='restart-from-failed'><ocf name='s' agent='a:b'/></clone>", ProblemCode.BadClone)]
    [InlineData("<service name='y' where='pingd'/>", ProblemCode.BadNodeRule), Trait("Message", "1068")]
    [InlineData("<service name='y'><ocf name='p' agent='heartbeat:pgsqlms'/></service>", ProblemCode.AgentCannotWork)]
    [Trait("Message", "1069")]
    [InlineData("<clone name='x' promotable='1' notify='0'><ocf name='r' agent='heartbeat:redis'/></clone>", ProblemCode.AgentCannotWork)]
    public void A_mistake_is_reported_once(string rm, string code) => Assert.Single(Read(rm).Problems, problem => problem.Code == code);

    [Theory]
    [InlineData($"<clone name='x'>{Unit}</clone><service name='y' depend='clone:x'>{SameUnit}</service>", "service:y", "clone:x")]
    [InlineData($"<service name='y'>{Unit}</service><clone name='x'>{SameUnit}</clone>", "clone:x", "service:y")]
    [InlineData($"<clone name='x'>{Unit}</clone><clone name='y'>{SameUnit}</clone>", "clone:y", "clone:x")]
    [InlineData($"<clone name='x'>{Share}</clone><service name='y' depend='clone:x'>{Mount}</service>", "service:y", "clone:x")]
    [InlineData($"{Drbd}<service name='y'>{Mount}</service>", "service:y", "clone:x")]
    public void What_it_shares_with_another_is_reported_once(string rm, string later, string earlier) => Assert.Matches(
        $@" of {later} \(.* of {earlier} \(",
        Assert.Single(Read(rm).Diagnostics, problem => problem.Code == ProblemCode.SharedHolding).Text);

    [Theory]
    [InlineData($"<clone name='x'>{Unit}</clone>")]
    [InlineData($"{Drbd}<service name='y' depend='primary:x'>{Mount}</service>")]
    [InlineData($"<service name='y'>{Mount}</service>{Drbd}<service name='z' depend='primary:x'/>"
        + "<dependencies><dependency name='y'><target name='z' colocate='follow'/></dependency></dependencies>")]
    [InlineData($"<clone name='x'>{Share}</clone>"
        + "<service name='y' depend='clone:x'><fs name='f' device='/dev/sdb' mountpoint='/srv/below'/></service>")]
    public void Its_members_and_followers_may_use_what_it_holds(string rm) =>
        Assert.DoesNotContain(Read(rm).Diagnostics, problem => problem.Code is ProblemCode.SharedHolding or ProblemCode.BadClone);

    [Fact]
    public void Outside_a_clone_a_monitor_with_a_role_is_an_ordinary_override()
    {
        ResourceNode tree = Read("""
            <service name='x'><ocf name='s' agent='a:b'><action name='monitor' role='master' interval='3s'/></ocf></service>
            """).Configuration!.Services[0].Tree;

        Assert.Equal("3000", Assert.Single(StatusPlan.Of(tree)).Run.Environment["OCF_RESKEY_CRM_meta_interval"]);
    }

    [Theory]
    [InlineData("", "uplink")]
    [InlineData(" name_parameter='pingd'", "pingd")]
    [InlineData(" name_parameter=''", null)]
    [InlineData(" ocf_environment='pacemaker'", null)]
    [InlineData(" ocf_environment='pacemaker' name_parameter='pingd'", "pingd")]
    public void The_agents_name_parameter_can_differ(string attribute, string? name)
    {
        ResourceNode tree = Read($"<clone name='x'><ocf name='uplink' agent='pacemaker:ping'{attribute}/></clone>")
            .Configuration!.Services[0].Tree;

        Assert.Equal(name, StartPlan.Of(tree)[0].Environment.GetValueOrDefault("OCF_RESKEY_name"));
    }

    [Theory]
    [InlineData("n gt 9", "10", true)]
    [InlineData("n > 0 and n <= 5", "6", false)]
    [InlineData("n eq east", "east", true)]
    [InlineData("n lt 5", null, false)]
    [InlineData("n ne 5", null, true)]
    [InlineData("defined n", "", true)]
    [InlineData("undefined n", "1", false)]
    [InlineData("n ne bad", "Bad", false)]
    [InlineData("n gt 1 or undefined n", null, true)]
    [InlineData("n gt 1 or undefined n", "1", false)]
    [InlineData("n eq 1 or n gt 2 and n lt 0", "1", true)]
    public void A_rule_compares_numbers_or_text(string rule, string? value, bool holds) =>
        Assert.Equal(holds, NodeRule.Parse(rule)!.Objection(_ => value) is null);

    [Theory]
    [InlineData("")]
    [InlineData("n gt")]
    [InlineData("n gt 1 and")]
    [InlineData("n gt 1 or")]
    [InlineData("n gt 1 xor n lt 0")]
    public void Other_text_is_no_rule(string text) => Assert.Null(NodeRule.Parse(text));

    [Fact]
    public void Restart_from_failed_leaves_the_earlier_resources_running_until_the_restarts_are_used_up()
    {
        InlineRecovery recovery = InlineRecovery.Of(Read("""
            <service name='x' recovery='restart-from-failed' max_restarts='1'>
              <ocf name='one' agent='a:b'><ocf name='two' agent='a:b'/></ocf><ocf name='three' agent='a:b'/>
            </service>
            """).Configuration!.Services[0].Tree);

        (InlineStep step, recovery) = recovery.Failed(2, now: 0);

        Assert.Equal(["ocf:three", "ocf:two"], StopPlan.Of(Assert.IsType<InlineStep.Restart>(step).Subtree).Select(run => run.Resource));
        Assert.IsType<InlineStep.Fail>(recovery.Failed(3, now: 1).Step);
    }

    private static ConfigurationResult Read(string rm) => ClusterConfigurationReader.Read(
        "<cluster name='t' config_version='1'><clusternodes><clusternode name='a' nodeid='1'/><clusternode name='b' nodeid='2'/>"
        + $"</clusternodes><rm>{rm}</rm></cluster>", ResourceTypeCatalog.BuiltIn);
}
