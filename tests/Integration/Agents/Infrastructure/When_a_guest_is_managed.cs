using Quorate.Contracts;
using Quorate.Executor.Core.Agents;
using Quorate.Model.Resources;
using static Quorate.Tests.Integration.Agents.Infrastructure.AgentSandbox;

namespace Quorate.Tests.Integration.Agents.Infrastructure;

/// <summary>The type vm, with libvirt's test driver and with a mock that keeps state between calls.</summary>
[Trait("Level", "2")]
public sealed class When_a_guest_is_managed : IDisposable
{
    private readonly AgentSandbox _node = new();

    public When_a_guest_is_managed()
    {
        _node.Shell("echo '<domain><name>g</name></domain>' >/srv/g.xml; echo \"file='/srv/disk'\" >/run/disk; touch /srv/disk");
        _node.Mock("virsh", """
            while [[ $1 == -* ]]; do shift; done
            case $1 in
            uri) echo qemu:///system ;;
            domstate) [ -e /run/guest.$2 ] && echo running || echo 'shut off' ;;
            create | start | restore) touch /run/guest.g; echo "$*" >/run/started ;;
            shutdown) [ -e /run/stuck ] || rm /run/guest.$2 ;;
            destroy) rm /run/guest.$2 ;;
            save) mv /run/guest.$2 $3 ;;
            dumpxml | save-image-dumpxml) printf "<disk device='disk'>\n<source %s/>\n</disk>\n" "$(cat /run/disk)" ;;
            autostart) echo "$*" >/run/autostart ;;
            migrate) echo "[$*]"; exit 1 ;;
            esac
            """);
    }

    [SandboxFact]
    public void A_guest_is_checked_and_stopped_without_its_definition()
    {
        foreach (string attributes in new[] { "name='g' path='/none:/srv/'", "name='alias' xmlfile='/srv/g.xml'" })
        {
            ResourceNode vm = Tree($"<vm {attributes}/>");
            _node.Expect(0, vm, "start");
            Assert.Equal("create /srv/g.xml", _node.Shell("cat /run/started"));

            _node.Shell("mount -t tmpfs tmpfs /srv");

            _node.Expect(0, vm, "monitor");
            _node.Expect(0, vm, "stop");
            _node.Shell("test ! -e /run/guest.g; umount /srv");
        }
    }

    [SandboxFact]
    public void A_guest_that_ignores_the_shutdown_is_destroyed_unless_no_kill_is_set()
    {
        _node.Shell("touch /run/guest.g /run/stuck");

        _node.Expect(1, Tree("<vm name='g' no_kill='1'><action name='stop' timeout='2'/></vm>"), "stop", "no_kill");
        _node.Shell("test -e /run/guest.g");
        _node.Expect(0, Tree("<vm name='g'><action name='stop' timeout='2'/></vm>"), "stop");
        _node.Shell("test ! -e /run/guest.g");
    }

    [SandboxFact]
    public void A_saved_guest_is_restored_and_its_image_removed()
    {
        ResourceNode vm = Tree("<vm name='g' snapshot='/srv'/>");
        _node.Expect(0, vm, "start");

        _node.Expect(0, vm, "stop");
        _node.Expect(0, vm, "start");

        Assert.Equal("restore /srv/g.state.used", _node.Shell("test -z \"$(find /srv -name 'g.state*')\"; cat /run/started"));
    }

    [SandboxFact]
    public void A_local_image_is_discarded_once_the_guest_has_run_on_another_node()
    {
        ResourceNode vm = Tree("<vm name='g' snapshot='/srv'/>");
        _node.Shell("touch /run/guest.g");
        _node.Expect(0, vm, "stop");

        _node.Shell("touch -d '1 minute' /srv/disk");
        _node.Expect(0, vm, "start", "may have run on another node");

        Assert.Equal("start g --force-boot", _node.Shell("test ! -e /srv/g.state; cat /run/started"));
    }

    [SandboxFact]
    public void A_guest_on_a_block_device_is_shut_down_instead_of_saved_in_a_local_directory()
    {
        _node.Shell("touch /run/guest.g; echo \"dev='/dev/vg/g'\" >/run/disk");

        _node.Expect(0, Tree("<vm name='g' snapshot='/srv'/>"), "stop", "is not saved");

        _node.Shell("test ! -e /srv/g.state; test ! -e /run/guest.g");
    }

    [SandboxFact("/etc/libvirt/libvirt.conf")]
    public void A_probe_turns_off_the_autostart_of_libvirt()
    {
        _node.Shell("mount -t tmpfs tmpfs /etc/libvirt; install -D /srv/g.xml /etc/libvirt/qemu/autostart/g.xml");

        _node.Expect(7, Tree("<vm name='g'/>"), "monitor");

        Assert.Equal("autostart --disable g", _node.Shell("cat /run/autostart"));
    }

    [SandboxFact]
    public void A_memory_image_left_by_rgmanager_is_not_restored()
    {
        _node.Shell("touch /srv/g");

        _node.Expect(0, Tree("<vm name='g' snapshot='/srv'/>"), "start");

        Assert.Equal("start g --force-boot", _node.Shell("test -e /srv/g; cat /run/started"));
    }

    [SandboxFact]
    public void The_migration_attributes_become_the_arguments_of_virsh()
    {
        (string Attributes, string Arguments)[] cases =
        [
            ("", "--live g qemu+ssh://n2/system tcp:n2"),
            ("migration_uri='qemu+tls://%s/system' migrate='pause'", "g qemu+tls://n2/system tcp:n2"),
            ("migration_mapping='an2:other,n2:fast'", "--live g qemu+ssh://fast/system tcp:fast"),
            ("tunnelled='on' migrate_options='--unsafe'", "--live --tunnelled --p2p --unsafe g qemu+ssh://n2/system"),
            ("migration_uri='tcp://%n-fast'", "--live g qemu+ssh://n2/system tcp://n2-fast"),
            ("hypervisor='xen'", "--live g xen+ssh://n2/system"),
        ];

        foreach ((string attributes, string arguments) in cases)
        {
            AgentInvocation leave = Migration.Leave(Tree($"<vm name='g' {attributes}/>"), new NodeName("n1"), new NodeName("n2"))!;
            _node.Expect(1, leave, $"[migrate {arguments}]");
        }
    }

    [SandboxFact("/usr/bin/virsh")]
    public void A_guest_is_reported_stopped_only_when_libvirt_says_so()
    {
        _node.Shell("rm /run/bin/virsh");
        ResourceNode running = Tree("<vm name='test' hypervisor_uri='test:///default' status_program='false'/>");
        ResourceNode unreachable = Tree("<vm name='test' hypervisor_uri='test:///none.xml'><action name='stop' timeout='2'/></vm>");

        _node.Expect(0, running, "monitor");
        _node.Expect(1, running, "monitor", "status_program", depth: 10);
        _node.Expect(7, Tree("<vm name='absent' hypervisor_uri='test:///default'/>"), "monitor");
        _node.Expect(1, unreachable, "monitor", "cannot get the state");
        _node.Expect(1, unreachable, "stop", "cannot get the state");
    }

    public void Dispose() => _node.Dispose();
}
