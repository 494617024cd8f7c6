using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Fencing;

namespace Quorate.Tests.Unit.Quorum;

public sealed class When_a_replica_is_unlikely_to_fence
{
    private static readonly QuorumTiming Timing = QuorumTiming.For(TimeSpan.FromSeconds(10));
    private static readonly FencingClaim Claim = new(new("n3.example"), new("c"), null, 1, "lost");

    [Theory]
    [InlineData("quorum-n1", "n2", null, false)]
    [InlineData("quorum-n1", "n3.example", null, true)]
    [InlineData("quorum-n3", "n2", null, true)]
    [InlineData("quorum-n3.example", "n2", null, true)]
    [InlineData("quorum-n1", "n2", "quorum-n1", true)]
    [InlineData("quorum-n1", "n2", "quorum-n2", false)]
    public void It_claims_two_heartbeat_intervals_after_the_others(string replica, string failingNode, string? failedOn, bool isDeferred)
    {
        ImmutableHashSet<NodeName> failing = [new NodeName(failingNode)];
        FencingClaim claim = Claim with { Seen = failedOn is null ? null : FailedOn(failedOn) };

        FenceDeferral first = new FenceDeferral(replica, Timing).Next([claim], failing, Timing.Ttl);
        FenceDeferral second = first.Next([claim], failing, Timing.Ttl + Timing.HeartbeatInterval);
        FenceDeferral third = second.Next([claim], failing, Timing.Ttl + (2 * Timing.HeartbeatInterval));

        Assert.Equal((isDeferred, isDeferred), (first.Ready.IsEmpty, second.Ready.IsEmpty));
        Assert.Equal(claim, Assert.Single(third.Ready));
    }

    [Fact]
    public void The_next_loss_is_deferred_again()
    {
        FenceDeferral idle = new FenceDeferral("quorum-n3", Timing).Next([Claim], [], TimeSpan.Zero).Next([], [], Timing.Ttl);

        Assert.Empty(idle.Next([Claim], [], 2 * Timing.Ttl).Ready);
    }

    private static FenceRow FailedOn(string replica) => new()
    {
        Node = Claim.Node,
        Incarnation = Claim.Incarnation,
        State = FenceState.Failed,
        Claim = 1,
        Step = 1,
        Round = 3,
        Patience = Timing.Ttl,
        Replica = replica,
        Reason = "lost",
    };
}
