using Quorate.Model.Resources;
using static Quorate.Tests.Integration.Agents.Infrastructure.AgentSandbox;

namespace Quorate.Tests.Integration.Agents.Infrastructure;

/// <summary>The types lvm and drbd. LVM's metadata is real; the device mapper and DRBD are simulated.</summary>
[Trait("Level", "2")]
public sealed class When_a_volume_is_managed : IDisposable
{
    private const string Drbdadm =
        "case $1 in up) echo Secondary >/run/role ;; primary | secondary) echo ${1^} >/run/role ;; *) cat /run/$1 ;; esac";

    private readonly AgentSandbox _node = new();

    [SandboxFact("/sbin/lvm")]
    public void A_volume_carries_the_tag_of_its_owner_only()
    {
        CreateGroup("volume_list = [\"@n1\"]");

        foreach ((string attribute, string report) in new[] { ("", "vgs"), ("lv_name='lv'", "lvs") })
        {
            ResourceNode lvm = Resource($"<lvm name='l' vg_name='vg' {attribute}/>");
            string tags = $"{report} --noheadings -o tags vg 2>/dev/null";
            _node.Expect(0, lvm, "start", node: "n2");
            _node.Expect(1, lvm, "monitor", "tagged for n2");
            _node.Expect(0, lvm, "stop");
            Assert.Equal("n2", _node.Shell(tags));

            _node.Expect(0, lvm, "start");
            _node.Expect(0, lvm, "monitor");
            Assert.Equal("n1", _node.Shell(tags));

            _node.Expect(0, lvm, "stop");
            _node.Expect(7, lvm, "monitor");
            Assert.Empty(_node.Shell(tags));
        }
    }

    [SandboxFact("/sbin/lvm")]
    public void A_group_activated_by_LVM_activate_is_healthy_and_a_start_needs_a_volume_list()
    {
        ResourceNode lvm = Resource("<lvm name='l' vg_name='vg'/>");
        CreateGroup("");
        _node.Shell("vgchange --addtag pacemaker vg; vgchange -ay vg");

        _node.Expect(0, lvm, "monitor");
        _node.Expect(0, lvm, "stop");

        Assert.Empty(_node.Shell("vgs --noheadings -o tags vg 2>/dev/null"));
        _node.Expect(1, lvm, "start", "volume_list");
    }

    [SandboxFact]
    public void A_DRBD_resource_is_promoted_and_demoted()
    {
        ResourceNode drbd = Resource("<drbd name='d' resource='r0'/>");
        _node.Mock("drbdadm", "case $1 in role) cat /run/role ;; primary | secondary) echo ${1^}/Secondary >/run/role ;; esac");
        _node.Shell("echo Secondary/Primary >/run/role");

        _node.Expect(7, drbd, "monitor");
        _node.Expect(0, drbd, "start");
        _node.Expect(0, drbd, "monitor");
        _node.Expect(0, drbd, "stop");
        _node.Expect(7, drbd, "monitor");
    }

    [SandboxFact]
    public void A_DRBD_resource_that_is_down_after_a_boot_is_brought_up_once_and_not_promoted_without_its_peer()
    {
        ResourceNode drbd = Resource("<drbd name='d' resource='r0'><action name='start' timeout='2'/></drbd>");
        _node.Mock("modprobe", "");
        _node.Mock("drbdsetup", "echo exists -");
        _node.Mock("drbdadm", Drbdadm);

        _node.Expect(7, drbd, "monitor");
        _node.Shell("grep Secondary /run/role; rm /run/role; echo WFConnection >/run/cstate");
        _node.Expect(7, drbd, "monitor");
        _node.Shell("test ! -e /run/role");

        _node.Expect(1, drbd, "start", "has not reached its peer");
        _node.Shell("echo Connected >/run/cstate");
        _node.Expect(0, drbd, "start");
    }

    [SandboxFact]
    public void A_DRBD_disk_that_missed_writes_is_promoted_only_after_it_has_received_them()
    {
        ResourceNode drbd = Resource("<drbd name='d' resource='r0'><action name='start' timeout='2'/></drbd>");
        _node.Mock("drbdadm", Drbdadm);
        _node.Shell("cd /run; echo Primary >role; echo WFConnection >cstate; echo UpToDate/DUnknown >dstate");
        _node.Shell("echo BBBBBBBBBBBBBBB1:AAAAAAAAAAAAAAA1:1:1 >/run/get-gi");
        _node.Expect(0, drbd, "monitor");

        _node.Shell("echo Secondary >/run/role; echo AAAAAAAAAAAAAAA0:0000000000000000:1:1 >/run/get-gi");
        _node.Expect(1, drbd, "start", "may be outdated");

        // The primary died after the resynchronization, and before its next check.
        _node.Shell("echo BBBBBBBBBBBBBBB0:0000000000000000:1:1 >/run/get-gi");
        _node.Expect(0, drbd, "start");
    }

    private void CreateGroup(string activation)
    {
        string device = _node.LoopDevice();
        _node.Shell($$"""
            mount -t tmpfs tmpfs /etc/lvm
            echo 'global { activation = 0 use_aio = 0 } devices { global_filter = ["a|^{{device}}$|", "r|.*|"] }
              activation { {{activation}} }' >/etc/lvm/lvm.conf
            vgcreate vg {{device}}; lvcreate -an -Zn -l 1 -n lv vg; : >/run/active
            """);
        const string Change = "lvm ${0##*/} \"$@\" && case $1 in -ay) echo vg-lv >/run/active ;; -an) : >/run/active ;; esac";
        _node.Mock("vgchange", Change);
        _node.Mock("lvchange", Change);
        _node.Mock("dmsetup", "cat /run/active");
        _node.Mock("lvs", "lvm lvs \"$@\" | sed 's/-wi-./-wi-a/'");
    }

    public void Dispose() => _node.Dispose();
}
