using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Tests.Integration.Executor;

namespace Quorate.Tests.Integration.Fencing;

[Trait("Rule", "S6")]
[Trait("Level", "2")]
public sealed class When_a_node_unfences : IDisposable
{
    private readonly FenceSandbox _sandbox = new();

    [Fact]
    public async Task Each_incarnation_unfences_once_before_its_first_start()
    {
        await using ExecutingNode node = new() { FenceAgents = _sandbox.Root, IsGuardParent = true };
        string digest = Configure(node);
        await node.StartAsync();
        Incarnation? first = node.View.Incarnation;

        await node.OrderAsync(NodeAction.Start, 1, digest);
        await node.OrderAsync(NodeAction.Stop, 2, digest);
        await node.KillExecutorAsync();
        await node.OrderAsync(NodeAction.Start, 3, digest);
        await node.DissolveAsync();
        await node.UntilAsync(() => node.View is { HasLease: true } view && view.Incarnation != first, "a new incarnation has a lease");
        await node.OrderAsync(NodeAction.Start, 4, digest);

        Assert.Equal(["san on", "san status", "start", "start", "san on", "san status", "start"], _sandbox.Calls);
    }

    [Fact]
    public async Task A_node_that_cannot_unfence_takes_no_services_until_a_retry_succeeds()
    {
        await using ExecutingNode node = new() { FenceAgents = _sandbox.Root };
        string digest = Configure(node);
        _sandbox.Set("san.broken");
        await node.StartAsync();

        OperationEnded refused = await node.OrderAsync(NodeAction.Start, 1, digest);
        await node.UntilAsync(() => node.Heartbeat?.Problems is [{ Check: "unfence", BlocksStarts: true }], "the failure is reported");
        _sandbox.Clear("san.broken");
        await node.UntilAsync(() => node.Heartbeat?.Problems is null, "the failure is cleared");
        OperationEnded started = await node.OrderAsync(NodeAction.Start, 2, digest);

        Assert.Equal((OperationOutcome.Refused, OperationOutcome.Succeeded), (refused.Outcome, started.Outcome));
        Assert.Contains("device san, on failed (exit status 1: no route to host 1)", refused.Detail, StringComparison.Ordinal);
        Assert.Single(_sandbox.Calls, "start");
    }

    [Fact]
    public async Task An_idle_node_unfences_as_soon_as_no_fence_agent_runs_for_it()
    {
        await using ExecutingNode node = new() { FenceAgents = _sandbox.Root };
        string digest = Configure(node);
        node.Amend = answer => answer with { ConfigurationDigest = digest, HasUnfencing = true, IsBeingFenced = true };
        await node.StartAsync();
        long? admitted = node.Heartbeat?.Sequence;
        await node.UntilAsync(() => node.Heartbeat?.Sequence > admitted + 1500, "further heartbeats were sent");
        Assert.Empty(_sandbox.Calls);

        node.Amend = answer => answer with { ConfigurationDigest = digest, HasUnfencing = true };
        await node.UntilAsync(() => _sandbox.Calls.Length == 2, "the node is unfenced");

        Assert.Equal(["san on", "san status"], _sandbox.Calls);
    }

    public void Dispose() => _sandbox.Dispose();

    private string Configure(ExecutingNode node)
    {
        _sandbox.Mock("san", FenceSandbox.Fabric);
        node.Agent("Writer", $"""
            cd {_sandbox.Root}
            case $1 in start) echo start >>calls; touch runs ;; stop) rm -f runs ;; monitor) [ -e runs ] || exit 7 ;; esac
            """);
        return node.ConfigureCluster("""
            <cluster name="test" config_version="1">
              <clusternodes><clusternode name="n1" nodeid="1"><unfence><device name="san"/></unfence></clusternode></clusternodes>
              <fencedevices><fencedevice name="san" agent="fence_san" key="1"/></fencedevices>
              <rm><service name="web"><ocf name="writer" agent="test:Writer"/></service></rm>
            </cluster>
            """);
    }
}
