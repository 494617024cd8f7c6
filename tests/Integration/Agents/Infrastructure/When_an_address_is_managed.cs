using Quorate.Model.Resources;
using static Quorate.Tests.Integration.Agents.Infrastructure.AgentSandbox;

namespace Quorate.Tests.Integration.Agents.Infrastructure;

/// <summary>The type ip, on two veth interfaces in one subnet.</summary>
[Trait("Level", "2")]
public sealed class When_an_address_is_managed : IDisposable
{
    private readonly AgentSandbox _node = new();

    public When_an_address_is_managed() => _node.Shell("""
        for n in 1 2; do
          ip link add a$n type veth peer name peer$n; ip addr add 192.0.2.$n/24 dev a$n; ip link set peer$n up; ip link set a$n up
        done
        """);

    [SandboxFact]
    public void An_address_added_by_IPaddr2_is_removed_from_an_interface_that_is_down()
    {
        ResourceNode ip = Resource("<ip address='192.0.2.50/24'/>");
        _node.Expect(0, WithHeartbeatAgent(ip), "start");
        _node.Expect(0, ip, "monitor", depth: 10);

        _node.Shell("ip link set a1 down; ip link set a2 down");

        _node.Expect(1, ip, "monitor", "is down");
        _node.Expect(0, ip, "stop");
        _node.Expect(7, ip, "monitor");
        Assert.Empty(_node.Shell("ip -o addr show to 192.0.2.50"));
    }

    [SandboxFact]
    public void A_lost_link_fails_the_check_and_the_start_unless_monitor_link_is_off()
    {
        ResourceNode ip = Resource("<ip address='192.0.2.50' prefer_interface='a2'/>");
        _node.Expect(0, ip, "start");

        _node.Shell("ip link set peer2 down");

        _node.Expect(1, ip, "monitor", "a2 has no link");
        _node.Expect(0, Resource("<ip address='192.0.2.50' monitor_link='no'/>"), "monitor");
        _node.Expect(0, ip, "stop");
        _node.Expect(1, ip, "start", "a2 has no link");
    }

    [SandboxFact]
    public void A_start_chooses_the_interface_with_a_link_and_a_stop_pauses_for_sleeptime()
    {
        ResourceNode ip = Resource("<ip address='192.0.2.50' sleeptime='10'/>");
        _node.Shell("ip link set peer1 down");
        _node.Mock("sleep", "echo slept $1");

        _node.Expect(0, ip, "start");

        Assert.Matches("a2 +inet 192.0.2.50/24", _node.Shell("ip -o addr"));
        _node.Expect(0, ip, "stop", "slept 10");
    }

    [SandboxFact("/bin/ping")]
    public void An_address_that_another_host_uses_is_refused()
    {
        _node.Shell("ip netns add x; ip link set peer1 netns x; ip -n x addr add 192.0.2.50/24 dev peer1; ip -n x link set peer1 up");
        _node.Shell("ping -c 1 -w 10 -I a1 192.0.2.50");
        _node.Mock("ping", "exit 127");

        _node.Expect(1, Resource("<ip address='192.0.2.50'/>"), "start", "another host");
    }

    [SandboxFact]
    public void A_preferred_interface_that_the_node_lacks_does_not_prevent_the_start()
    {
        _node.Expect(0, Resource("<ip address='192.0.2.50' prefer_interface='eth1'/>"), "start", "eth1 does not exist");

        Assert.NotEmpty(_node.Shell("ip -o addr show to 192.0.2.50"));
    }

    [SandboxFact]
    public void An_IPv6_address_is_recognized_in_any_notation()
    {
        ResourceNode ip = Resource("<ip address='2001:DB8:0::0050'/>");
        _node.Shell("echo 0 >/proc/sys/net/ipv6/conf/a1/accept_dad; ip addr add 2001:db8::1/64 dev a1");

        _node.Expect(0, ip, "start");
        _node.Expect(0, ip, "stop");

        Assert.Empty(_node.Shell("ip -o addr show to 2001:db8::50"));
    }

    public void Dispose() => _node.Dispose();
}
