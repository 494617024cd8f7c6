using Quorate.Model.Resources;
using static Quorate.Tests.Integration.Agents.Infrastructure.AgentSandbox;

namespace Quorate.Tests.Integration.Agents.Infrastructure;

[Trait("Rule", "S9")]
[Trait("Level", "2")]
public sealed class When_a_tool_of_an_agent_is_broken : IDisposable
{
    private const string Listener = "<oralistener name='L' user='quorate-absent' home='/srv'/>";

    private readonly AgentSandbox _node = new();

    [SandboxFact]
    public void An_empty_list_is_no_proof_of_a_stop()
    {
        (string Tool, string Element)[] cases =
        [
            ("pgrep", "<apache name='a'/>"), ("pgrep", "<db2 instance='absent'/>"), ("ps", Listener), ("awk", "<ip address='10.1.1.1'/>"),
        ];

        foreach ((string tool, string element) in cases)
        {
            _node.Expect(7, Resource(element), "monitor");
            _node.Mock(tool, "exit 1");
            _node.Expect(1, Resource(element), "monitor", tool);
            _node.Shell($"rm /run/bin/{tool}");
        }
    }

    [SandboxFact]
    public void A_process_is_found_although_its_user_does_not_resolve()
    {
        _node.Shell("""
            cd /srv; echo 'touch ready; sleep 600; :' >L
            setpriv --reuid 54321 bash -c 'exec -a tnslsnr bash L' &
            until [ -e ready ]; do sleep 0.05; done
            """);

        _node.Expect(1, Resource(Listener), "monitor", "does not respond");
    }

    [SandboxFact]
    public void A_QEMU_process_refutes_libvirt()
    {
        ResourceNode vm = Tree("<vm name='g'><action name='stop' timeout='2'/></vm>");
        _node.Mock("virsh", "echo 'shut off'");

        _node.Shell("""
            sh -c 'touch /run/ready; sleep 600; :' qemu -name guest=g,process=qemu:g,debug-threads=on &
            until [ -e /run/ready ]; do sleep 0.05; done
            """);

        _node.Expect(0, vm, "monitor");
        _node.Expect(1, vm, "stop", "QEMU process");
        _node.Expect(7, Tree("<vm name='other'/>"), "monitor");
    }

    [SandboxFact]
    public void The_kernel_decides_about_a_DRBD_resource_that_is_called_unconfigured()
    {
        ResourceNode drbd = Resource("<drbd name='d' resource='r0'/>");
        _node.Mock("drbdadm", "echo Unconfigured");
        _node.Shell("mount -t tmpfs none /proc; touch /proc/drbd");

        foreach ((string events, int code) in new[] { ("exists resource name:r0 role:Primary", 0), ("", 1), ("exists -", 7) })
        {
            _node.Mock("drbdsetup", $"echo {events}");
            _node.Expect(code, drbd, "monitor");
        }
    }

    public void Dispose() => _node.Dispose();
}
