using Quorate.Model.Configuration;
using Quorate.Model.Holdings;
using Quorate.Model.Resources;

namespace Quorate.Tests.Unit.Model;

/// <summary>Two resources are related by what they hold, not by their names, types or spellings.</summary>
public sealed class When_holdings_are_compared
{
    [Theory]
    [InlineData("/dev/sdb1", "//dev/./disk/../sdb1/", Overlap.Same)]
    [InlineData("/dev/my-vg/lv", "/dev/mapper/my--vg-lv", Overlap.Same)]
    [InlineData("/dev/vg/lv", "/dev/disk/by-id/dm-name-vg-lv", Overlap.Same)]
    [InlineData("LABEL=my data", @"/dev/disk/by-label/my\x20data", Overlap.Same)]
    [InlineData("UUID=AB-12", "/dev/disk/by-uuid/ab-12", Overlap.Same)]
    [InlineData("/dev/mapper/mpatha1", "/dev/mapper/mpatha-part1", Overlap.Same)]
    [InlineData("/dev/sdb", "/dev/sdb1", Overlap.Nested)]
    [InlineData("/dev/nvme0n1", "/dev/nvme0n1p2", Overlap.Nested)]
    [InlineData("/dev/disk/by-id/scsi-36", "/dev/disk/by-id/scsi-36-part1", Overlap.Nested)]
    [InlineData("LABEL=data", "/dev/sdb1", Overlap.Possible)]
    [InlineData("/srv/lun", "/srv/link", Overlap.Possible)]
    [InlineData("/dev/vg/lv", "/dev/sdb", Overlap.Possible)]
    [InlineData("/dev/sdb1", "/dev/sdb10", Overlap.None)]
    [InlineData("/dev/sda", "/dev/sdaa", Overlap.None)]
    [InlineData("/dev/loop1", "/dev/loop10", Overlap.None)]
    [InlineData("/dev/vg/a", "/dev/mapper/vg-b", Overlap.None)]
    [InlineData("LABEL=a", "LABEL=a/b", Overlap.None)]
    public void Devices_are_compared_by_their_canonical_names(string one, string other, Overlap expected) => Assert.Equal(
        expected, Between($"<fs name='a' device='{one}' mountpoint='/a'/>", $"<fs name='b' device='{other}' mountpoint='/b'/>"));

    [Theory]
    [InlineData("<lvm name='a' vg_name='g' lv_name='v'/>", "<fs name='b' device='/dev/mapper/g-v' mountpoint='/b'/>", Overlap.Same)]
    [InlineData("<lvm name='a' vg_name='g'/>", "<ocf name='b' agent='heartbeat:LVM-activate' vgname='g' lvname='v'/>", Overlap.Nested)]
    [InlineData("<drbd name='a' resource='r'/>", "<fs name='b' device='/dev/drbd/by-res/r/0' mountpoint='/b'/>", Overlap.Nested)]
    [InlineData("<ip address='10.0.0.1/24'/>", "<ocf name='b' agent='heartbeat:IPaddr2' ip='10.0.0.1'/>", Overlap.Same)]
    [InlineData("<ip address='2001:DB8:0::1/64'/>", "<ip address='2001:db8::0001'/>", Overlap.Same)]
    [InlineData("<ip address='10.0.0.1'/>", "<ip address='10.0.0.10'/>", Overlap.None)]
    [InlineData("<script name='a' file='/etc/init.d/x'/>", "<systemd name='b' unit='x.service'/>", Overlap.Same)]
    [InlineData("<script name='a' file='/lib/x'/>", "<script name='b' file='/usr/lib/x'/>", Overlap.Possible)]
    [InlineData("<script name='a' file='/opt/x'/>", "<script name='b' file='/opt/y'/>", Overlap.Unlikely)]
    [InlineData("<vm name='g'/>", "<ocf name='b' agent='heartbeat:VirtualDomain' config='/etc/libvirt/qemu/g.xml'/>", Overlap.Same)]
    [InlineData("<vm name='g' path='/vms/'/>", "<vm name='h' xmlfile='/vms/g.xml'/>", Overlap.Same)]
    [InlineData("<mysql name='a' config_file='/d/my.cnf'/>", "<ocf name='b' agent='heartbeat:mysql' config='/d//my.cnf'/>", Overlap.Same)]
    [InlineData("<ocf name='a' agent='x:y' conf='/c' n='1'/>", "<ocf name='b' agent='x:y' conf='/c' n='2'/>", Overlap.Possible)]
    [InlineData("<ocf name='a' agent='x:y' conf='/c'/>", "<ocf name='b' agent='x:z' conf='/c'/>", Overlap.None)]
    [InlineData("<nfsclient name='a' target='*' path='/x'/>", "<nfsclient name='b' target='*' path='/x/'/>", Overlap.Same)]
    [InlineData("<nfsclient name='a' target='*' path='/x'/>", "<nfsclient name='a' target='*' path='/y'/>", Overlap.None)]
    [InlineData("<fs name='a' device='/dev/sdb' mountpoint='/m'/>", "<fs name='b' device='/dev/sdc' mountpoint='/m/n'/>", Overlap.Nested)]
    [InlineData("<clusterfs name='a' device='/dev/sdb' mountpoint='/m'/>",
        "<fs name='b' device='/dev/sdb' mountpoint='/n'/>", Overlap.Same)]
    [InlineData("<netfs name='a' host='h' export='/x' mountpoint='/m'/>",
        "<netfs name='a' host='h' export='/x' mountpoint='/m'/>", Overlap.None)]
    [InlineData("<netfs name='a' host='h' export='/x' mountpoint='/m'/>",
        "<netfs name='b' host='h' export='/y' mountpoint='/m'/>", Overlap.Same)]
    public void Types_and_names_do_not_matter(string one, string other, Overlap expected)
    {
        Assert.Equal(expected, Between(one, other));
        Assert.Equal(expected, Between(other, one));
    }

    [Theory]
    [Trait("Message", "1065")]
    [InlineData("<ip address='10.0.0.1'/>", "<ip address='10.0.0.1/24'/>", "is the same as 10.0.0.1 of service:a")]
    [InlineData("<fs name='a' device='/dev/g/v' mountpoint='/a'/>", "<lvm name='b' vg_name='g'/>", "contains /dev/g/v of service:a")]
    [InlineData("<fs name='a' device='/dev/sdb' mountpoint='/m'/>",
        "<fs name='b' device='/dev/sdc' mountpoint='/m/n'/>", "lies within /m of")]
    public void Validation_warns_about_two_services_that_overlap(string one, string other, string expected)
    {
        ConfigurationResult result = Conf.ReadRm($"<service name='a'>{one}</service><service name='b'>{other}</service>");

        ConfigProblem problem = Assert.Single(result.Problems);
        Assert.Equal((ConfigSeverity.Warning, ProblemCode.SharedHolding), (problem.Severity, problem.Code));
        Assert.Contains("of service:b", problem.Text, StringComparison.Ordinal);
        Assert.Contains(expected, problem.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Validation_accepts_what_is_meant_to_be_shared()
    {
        const string Uses = "<script ref='s'/><clusterfs ref='c'/>";

        ConfigurationResult result = Conf.ReadRm(
            "<resources><script name='s' file='/opt/s'/><clusterfs name='c' device='/dev/sdb' mountpoint='/c'/></resources>"
            + $"<service name='a'>{Uses}<apache name='a'/></service>"
            + $"<service name='b'>{Uses}<apache name='b'/><fs name='b' device='/dev/sdc' mountpoint='/c/b'/></service>");

        Assert.Empty(result.Findings());
    }

    [Theory]
    [InlineData("<fs name='a' device='/dev/g/v' mountpoint='/m'/>", "<fs name='b' device='/dev/mapper/g-v' mountpoint='/m/'/>", true)]
    [InlineData("<ip address='2001:DB8::1/64'/>", "<ip address='2001:db8:0::1/64'/>", true)]
    [InlineData("<ip address='10.0.0.1/24'/>", "<ip address='10.0.0.1/16'/>", false)]
    [InlineData("<fs name='a' device='/dev/b' mountpoint='/m'/>", "<fs name='b' device='/dev/b' mountpoint='/m' options='ro'/>", false)]
    [InlineData("<orainstance name='a' user='u' home='/h'/>", "<orainstance name='b' user='u' home='/h'/>", false)]
    public void A_rename_is_pure_if_only_names_and_spellings_change(string before, string after, bool expected) =>
        Assert.Equal(expected, Renaming.IsPure(TreeOf(before), TreeOf(after)));

    private static ResourceNode TreeOf(string resource) =>
        Conf.ReadRm($"<service name='s'>{resource}</service>").Configuration!.Services[0].Tree;

    private static Overlap Between(string one, string other) =>
        ResourceHoldings.OfTree(TreeOf(one)).SelectMany(held => ResourceHoldings.OfTree(TreeOf(other)).Select(held.OverlapWith)).Max();
}
