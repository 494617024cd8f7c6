using Quorate.Model.Failsafe;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Fencing;
using Quorate.Quorum.Core.Peers;
using Quorate.Quorum.Core.Takeovers;

namespace Quorate.Tests.Unit.Quorum;

/// <summary>The lease lasts 1,000 ms. The last heartbeat of n1 arrives at 1,000 ms, and the others are heard until 3,000 ms.</summary>
[Trait("Rule", "S19")]
public sealed class When_replicas_vote_on_a_fence
{
    private static readonly LeaseRow[] Rows = [Cluster.Leased("n1", "a", 5), Cluster.Leased("n2", "b", 5), Cluster.Leased("n3", "c", 5)];
    private static readonly ReplicaSet Replicas = ReplicaSet.Of("q1", "q2", "q3");
    private static readonly Ballot Own = new(Rows[0].Node, Rows[0].Incarnation, "q2", "digest") { IsCast = true, CanFence = true };

    [Fact]
    public void A_vote_is_due_after_the_ttl_and_its_margin() => Assert.Equal(At(1_000) + Silence.WaitFor(Rows[0]), DueAt(Heard()));

    [Fact]
    public void A_renewal_by_another_replica_is_a_sign_of_life() => Assert.Equal(
        At(2_000) + Silence.WaitFor(Rows[0]),
        DueAt(Heard().WithReading(Cluster.Read(2_000, Cluster.Quorate, [Rows[0] with { Sequence = 9 }, .. Rows[1..]]))));

    [Fact]
    public void So_is_a_response_of_the_replica_on_that_machine() => Assert.Equal(
        At(2_500) + Silence.WaitFor(Rows[0]), DueAt(Heard().WithReport(0, new("q1", []) { Machine = "n1" }, At(2_500), At(2_500))));

    [Fact]
    public void There_is_no_vote_while_a_second_node_is_silent() => Assert.Null(DueAt(Heard(thirdUntil: 1_000)));

    [Theory]
    [InlineData("n3", "c", false)]
    [InlineData("n3", "former", true)]
    [InlineData("n1", "former", false)]
    public void Another_fence_prevents_it_until_that_node_has_rejoined(string node, string incarnation, bool isDue)
    {
        FenceRow fence = new()
        {
            Node = new(node), Incarnation = new(incarnation), State = FenceState.Running, Claim = 1, Step = 1, Round = 1,
            Patience = TimeSpan.FromSeconds(75), Replica = "q3", Reason = "lost",
        };

        Assert.Equal(isDue, DueAt(Heard().WithReading(Cluster.Read(1_000, Cluster.Quorate, Rows) with { Fences = [fence] })) is not null);
    }

    [Theory]
    [InlineData(true, false, true)]
    [InlineData(false, true, true)]
    [InlineData(false, false, false)]
    public void Nor_under_a_lock_in_maintenance_or_without_quorum(bool isLocked, bool isMaintenance, bool isQuorate) => Assert.Null(DueAt(
        Heard().WithReading(Cluster.Read(
            1_000, Cluster.Quorate with { IsLocked = isLocked, IsMaintenance = isMaintenance, IsQuorate = isQuorate }, Rows))));

    [Fact]
    public void A_majority_fences_in_the_order_of_its_ids()
    {
        Assert.Equal(0, FenceVote.RankOf(Own, [Own with { Voter = "q3" }], Replicas));
        Assert.Equal(1, FenceVote.RankOf(Own, [Own with { Voter = "q1" }], Replicas));
        Assert.Equal(0, FenceVote.RankOf(Own, [Own with { Voter = "q1", CanFence = false }], Replicas));
    }

    [Fact]
    public void Only_a_cast_vote_of_another_member_for_the_same_incarnation_and_configuration_counts()
    {
        Ballot other = Own with { Voter = "q3" };
        Ballot[] invalid =
        [
            Own, other with { IsCast = false }, other with { Voter = "q4" }, other with { Digest = "newer" },
            other with { Incarnation = new("later") },
        ];

        Assert.Null(FenceVote.RankOf(Own, invalid, Replicas));
    }

    private static TimeSpan At(int milliseconds) => TimeSpan.FromMilliseconds(milliseconds);

    private static TimeSpan? DueAt(SilenceLog log) => FenceVote.DueAt(Rows[0], log, Cluster.Of("n1", "n2", "n3"), At(3_000));

    private static SilenceLog Heard(int thirdUntil = 3_000) => (
        from beat in Enumerable.Range(1, 15)
        from node in new[] { (Row: Rows[0], Until: 1_000), (Row: Rows[1], Until: 3_000), (Row: Rows[2], Until: thirdUntil) }
        where 200 * beat <= node.Until
        select (Heartbeat: Cluster.Beat(node.Row.Node.Value, node.Row.Incarnation.Value, beat), At: At(200 * beat)))
        .Aggregate(new SilenceLog(Cluster.Timing), (log, each) => log.WithHeartbeat(each.Heartbeat, each.At))
        .WithReading(Cluster.Read(1_000, Cluster.Quorate, Rows));
}
