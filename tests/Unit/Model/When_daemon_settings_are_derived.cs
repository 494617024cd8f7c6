using Quorate.Executor.Core.Agents;

namespace Quorate.Tests.Unit.Model;

public sealed class When_daemon_settings_are_derived
{
    [Theory]
    [InlineData("<apache name='a'/><ip address='10.0.0.1/24'/><ip address='2001:db8::1'/>", "10.0.0.1 2001:db8::1", null)]
    [InlineData("<ip address='10.0.0.1'><apache name='a'/></ip>", "10.0.0.1", null)]
    [InlineData("<ip address='10.0.0.1'/><fs name='f' device='/dev/f' mountpoint='/f'><apache name='a'/></fs>", "10.0.0.1", "1")]
    [InlineData("<apache name='a'><ip address='10.0.0.1'/></apache>", null, null)]
    public void A_daemon_receives_the_addresses_directly_below_its_service(string resources, string? addresses, string? pending)
    {
        AgentInvocation run = Run(resources, "apache:a");

        Assert.Equal((addresses, pending), (Parameter(run, "service_addresses"), Parameter(run, "service_addresses_pending")));
    }

    [Fact]
    public void Smb_receives_the_file_systems_to_share() =>
        Assert.Equal(
            "f\t/a b", Parameter(Run("<smb name='s'/><fs name='f' device='/d' mountpoint='/a b'/>", "smb:s"), "service_file_systems"));

    [Theory]
    [InlineData("<mysql name='m' shutdown_wait='5'/>", 120)]
    [InlineData("<mysql name='m' shutdown_wait='600'/>", 615)]
    [InlineData("<mysql name='m' shutdown_wait='600'><action name='stop' timeout='90'/></mysql>", 90)]
    public void The_default_timeout_covers_the_configured_wait(string resource, int seconds) =>
        Assert.Equal(seconds * 1000, Run(resource, "mysql:m", "stop").TimeoutMilliseconds);

    [Theory]
    [InlineData("orainstance:SHOP", "oracle", null)]
    [InlineData("oralistener:LISTENER", "oralsnr", "LISTENER")]
    public void Oracle_types_map_to_the_heartbeat_agents(string label, string agent, string? listener)
    {
        AgentInvocation run = Run("<orainstance name='SHOP' user='o' home='/o'/><oralistener name='LISTENER' user='o' home='/o'/>", label);

        Assert.Equal(("heartbeat", agent, "SHOP", listener), (run.Provider, run.Type, Parameter(run, "sid"), Parameter(run, "listener")));
    }

    private static string? Parameter(AgentInvocation run, string name) => run.Environment.GetValueOrDefault($"OCF_RESKEY_{name}");

    private static AgentInvocation Run(string resources, string label, string action = "start") =>
        InvocationOf.Action(Conf.ReadRm($"<service name='s'>{resources}</service>").Node(label), action)!;
}
