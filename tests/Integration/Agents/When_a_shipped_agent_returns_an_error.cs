using Quorate.Contracts.V1;

namespace Quorate.Tests.Integration.Agents;

/// <summary>Quorate's own agents against the real kernel.</summary>
[Trait("Level", "2")]
public sealed class When_a_shipped_agent_returns_an_error
{
    [DebianAgentsFact]
    public async Task A_stray_address_without_a_link_is_removed_when_the_node_starts()
    {
        await using SecludedNode node = new();
        string guard = await File.ReadAllTextAsync(node.Node.GuardFile);
        node.Script("guard", guard.Replace("ip link set q1 up", "ip addr add 10.77.0.50/24 dev q0", StringComparison.Ordinal));
        node.Node.ConfigurationFile = $"{node.Node.Root}/cluster.conf";
        await File.WriteAllTextAsync(node.Node.ConfigurationFile, """
            <cluster name="test" config_version="1">
              <clusternodes><clusternode name="n1" nodeid="1"/></clusternodes>
              <rm><service name="web"><ip address="10.77.0.50" sleeptime="0"/></service></rm>
            </cluster>
            """);

        await node.Node.StartAsync();
        await node.Node.RaisedAsync(1381);
        OperationEnded probe = await StopScenario.Of(node.Node, "<ip address='10.77.0.50'/>").RunAsync(NodeAction.Probe);

        Assert.False(probe.IsRunning);
        Assert.DoesNotContain("10.77.0.50", await node.InsideAsync("ip", "addr"), StringComparison.Ordinal);
    }

    [DebianAgentsFact]
    public async Task A_node_without_virsh_does_not_hold_a_guest_that_it_could_not_start()
    {
        await using SecludedNode node = new();
        await node.Node.StartAsync();
        await node.InsideAsync("sh", "-ec", """
            mount -t tmpfs none $0; mkdir $0/real $0/links; mount --bind /usr/bin $0/real
            ln -s $0/real/* $0/links; rm -f $0/links/virsh; mount --bind $0/links /usr/bin
            """, node.MountPoint);
        StopScenario service = new(node.Node, "<vm name='mail'/>") { Service = "vm:mail" };

        OperationEnded start = await service.RunAsync(NodeAction.Start);

        Assert.Contains("virsh is not installed", start.Detail, StringComparison.Ordinal);
        await service.SucceedAsync(NodeAction.Stop);
    }

    [DebianAgentsFact]
    public async Task Self_fence_applies_to_a_busy_mount_but_not_to_a_device_that_the_system_mounted_elsewhere()
    {
        await using SecludedNode node = new();
        string device = await node.LoopDeviceAsync();
        string elsewhere = Directory.CreateDirectory($"{node.Node.Root}/elsewhere").FullName;
        await node.Node.StartAsync();
        await node.InsideAsync("mount", device, elsewhere);
        StopScenario service = StopScenario.Of(node.Node, $"""
            <fs name='f' device='{device}' mountpoint='{node.MountPoint}' self_fence='1' force_unmount='0'>
              <action name='stop' timeout='4'/>
            </fs>
            """);

        await service.RunAsync(NodeAction.Start);
        OperationEnded misconfigured = await service.RunAsync(NodeAction.Stop);
        await node.InsideAsync("mount", "--move", elsewhere, node.MountPoint);
        await node.UseFileSystemAsync();
        OperationEnded busy = await service.RunAsync(NodeAction.Stop);

        Assert.Equal((OperationOutcome.Failed, false), (misconfigured.Outcome, misconfigured.RequestsFencing));
        Assert.Equal((OperationOutcome.Failed, true), (busy.Outcome, busy.RequestsFencing));
    }

    [DebianAgentsFact]
    public async Task An_empty_reply_of_ip_does_not_hide_an_address()
    {
        await using SecludedNode node = new();
        await node.Node.StartAsync();
        await node.InsideAsync("sh", "-ec", """
            ip addr add 10.77.0.50/24 dev q0; mount -t tmpfs none /usr/local/sbin; ln -s /bin/true /usr/local/sbin/ip
            """);

        OperationEnded probe = await StopScenario.Of(node.Node, "<ip address='10.77.0.50'/>").RunAsync(NodeAction.Probe);

        Assert.Null(probe.IsRunning);
        Assert.Contains("is still on q0", probe.Detail, StringComparison.Ordinal);
    }
}
