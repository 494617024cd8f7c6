using Quorate.Contracts.V1;
using Quorate.Tests.Integration.Guard;

namespace Quorate.Tests.Integration.Agents;

[Trait("Rule", "S9")]
[Trait("Level", "2")]
public sealed class When_a_script_is_lost_with_its_disk
{
    /// <summary>EXT4_IOC_SHUTDOWN without a flush: every later access fails with an I/O error.</summary>
    private const string FailDisk = "open my $d, '<', $ARGV[0] or die $!; my $how = pack 'L', 2; ioctl $d, 0x8004587d, $how or die $!";

    [DebianAgentsFact]
    public async Task A_daemon_that_keeps_the_failed_disk_busy_is_killed()
    {
        await using SecludedNode node = new();
        StopScenario service = await StartAsync(node, $"{node.MountPoint}/init");
        await node.InsideAsync("perl", "-e", FailDisk, node.MountPoint);

        await service.SucceedAsync(NodeAction.Stop);

        Assert.Equal((false, false), (node.IsMounted, GuardedNode.IsAlive(node.DaemonId)));
    }

    [DebianAgentsFact]
    public async Task The_guard_verifies_the_stop_of_a_linked_script_on_lease_loss()
    {
        await using SecludedNode node = new(ttlMilliseconds: 3_000);
        string link = File.CreateSymbolicLink($"{node.Node.Root}/link", $"{node.MountPoint}/init").FullName;
        StopScenario service = await StartAsync(node, link, "force_unmount='1'");
        await node.InsideAsync("rm", $"{node.MountPoint}/init");

        await service.LoseLeaseAsync();

        Assert.Equal((false, false), (node.IsMounted, GuardedNode.IsAlive(node.DaemonId)));
    }

    [DebianAgentsFact]
    public async Task The_stop_fails_while_another_process_keeps_the_disk_mounted()
    {
        await using SecludedNode node = new();
        StopScenario service = await StartAsync(node, $"{node.MountPoint}/init");
        await node.UseFileSystemAsync();
        await node.InsideAsync("rm", $"{node.MountPoint}/init");

        OperationEnded stop = await service.RunAsync(NodeAction.Stop);

        Assert.Equal(OperationOutcome.Failed, stop.Outcome);
        Assert.Contains($"it is stored on fs:disk, and {node.MountPoint} is still mounted", stop.Detail, StringComparison.Ordinal);
    }

    [DebianAgentsFact]
    public async Task The_unmount_says_nothing_about_a_script_that_was_stored_elsewhere()
    {
        await using SecludedNode node = new();
        string script = $"{node.Node.Root}/init";
        StopScenario service = await StartAsync(node, script, "force_unmount='1'");
        File.Delete(script);

        OperationEnded stop = await service.RunAsync(NodeAction.Stop);
        node.InitScript();

        Assert.Equal((OperationOutcome.Failed, "script:app", false), (stop.Outcome, stop.Resource, node.IsMounted));
    }

    private static async Task<StopScenario> StartAsync(SecludedNode node, string script, string attributes = "force_unmount='0'")
    {
        string device = await node.LoopDeviceAsync();
        await node.Node.StartAsync();
        await node.InsideAsync("sh", "-ec", "mount $0 $1; cp $2 $1; umount $1", device, node.MountPoint, node.InitScript());
        StopScenario service = StopScenario.Of(node.Node, $"""
            <fs name='disk' device='{device}' mountpoint='{node.MountPoint}' {attributes}>
              <action name='stop' timeout='4'/><script name='app' file='{script}'/>
            </fs>
            """);
        await service.SucceedAsync(NodeAction.Start);
        return service;
    }
}
