using System.Runtime.Versioning;
using Quorate.Contracts;
using Quorate.Contracts.V1;

namespace Quorate.Tests.Integration.Quorum;

/// <summary>Source: DESIGN 3, S6: whether it is still wanted. The node is online, and its device does not answer.</summary>
[Trait("Rule", "S6")]
[SupportedOSPlatform("linux")]
[Trait("Level", "2")]
public sealed class When_an_order_to_fence_fails : IDisposable
{
    private const int RetriedWithin = 70_000;

    private static readonly (string, string)[] All = [("n1", "a"), ("n2", "b"), ("n3", "c")];

    private readonly FenceAgentDouble _agent = new();

    /// <summary>Source: message #1122. The device that answers again hours later finds a node that has recovered.</summary>
    [Fact]
    [Trait("Message", "1122")]
    public async Task It_is_given_up_and_the_node_is_left_alone_until_it_is_ordered_again()
    {
        await using QuorumReplica replica = await OrderedInVainAsync();

        MessageRaised raised = replica.Heard<MessageRaised>().Single(message => message.Number == 1122);
        _agent.Repair();
        int calls = _agent.Calls.Count;
        await replica.PassAsync(RetriedWithin, All);

        Assert.StartsWith(
            "#1122: Fencing of node n3 failed, waiting for an administrator: the node is online, so fencing is not retried; "
            + "repair its devices, then run quorate fence n3: method 1",
            raised.Text, StringComparison.Ordinal);
        Assert.Equal(calls, _agent.Calls.Count);
        Assert.Equal(HeartbeatVerdict.Granted, (await replica.BeatAsync("n3", "c")).Verdict);

        await replica.Bus.TryPublishAsync(new FenceNode { RequestId = "r2", Node = new NodeName("n3") });
        await replica.PassUntilHeardAsync<MembershipChanged>(membership => membership.Nodes[2].State == NodeState.Fenced, All);
    }

    [Fact]
    public async Task A_node_that_is_lost_afterwards_is_fenced_as_any_other()
    {
        await using QuorumReplica replica = await OrderedInVainAsync();
        _agent.Repair();

        DateTimeOffset silentFrom = replica.Now;
        await replica.PassUntilHeardAsync<MembershipChanged>(membership => membership.Nodes[2].State == NodeState.Lost, All[..2]);
        MembershipChanged fenced = await replica.PassUntilHeardAsync<MembershipChanged>(membership => membership.Nodes[2].State == NodeState.Fenced, All[..2]);

        Assert.Equal("fenced by method 1: pdu off and verified", fenced.Nodes[2].Reason);
        // The agent's start, because simulated time keeps passing while it runs.
        FenceAttempted off = await replica.HeardAsync<FenceAttempted>(attempt => attempt is { Action: "off", Outcome: "done" });
        Assert.InRange(off.At - silentFrom, TimeSpan.Zero, TimeSpan.FromSeconds(30));
    }

    public void Dispose() => _agent.Dispose();

    private async Task<QuorumReplica> OrderedInVainAsync()
    {
        QuorumReplica replica = await QuorumReplica.StartAsync(
            """<fence><method name="1"><device name="pdu" port="1"/></method></fence>""",
            """
            <fence_daemon post_join_delay="0"/>
            <fencedevices><fencedevice name="pdu" agent="fence_test" action="reboot"/></fencedevices>
            """,
            _agent.Directory);
        _agent.Break();
        await replica.FormAsync();
        await replica.PassAsync(100);
        // Time alone is to fence nobody here.
        await replica.BeatAsync("n3", "c", beat => beat with { Promise = beat.Promise with { StopDeadlineMilliseconds = 3_600_000 } });
        await replica.Bus.TryPublishAsync(new FenceNode { RequestId = "r1", Node = new NodeName("n3") });
        await replica.PassUntilHeardAsync<MessageRaised>(message => message.Number == 1122, All);
        return replica;
    }
}
