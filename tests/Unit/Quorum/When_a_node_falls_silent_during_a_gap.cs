using Quorate.Contracts;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Peers;

namespace Quorate.Tests.Unit.Quorum;

/// <summary>The last heartbeat arrives at 1,000 ms, and the database returns at 6,000 ms.</summary>
[Trait("Rule", "S2")]
public sealed class When_a_node_falls_silent_during_a_gap
{
    private static readonly QuorumTiming Timing = QuorumTiming.For(TimeSpan.FromSeconds(3));
    private static readonly LeaseRow Row = Cluster.Leased("n1", "a", 200) with { Ttl = Timing.Ttl };
    private static readonly SilenceLog Heard = new SilenceLog(Timing).WithHeartbeat(Cluster.Beat("n1", "a", 200), At(1_000));

    [Theory]
    [InlineData(1_000, 1_000, 2_000, 3_000, 4_000, 5_000)]
    [InlineData(1_700, 1_700, 2_000, 3_000, 4_000, 5_000)] // the peer heard a later heartbeat
    [InlineData(3_500, 1_000, 2_000, 3_000, 5_000)] // the peer did not respond for a while
    [InlineData(6_000, 1_000, 2_000, 3_000, 4_000)] // its last response is too old
    [InlineData(6_000, 1_000)]
    public void Silence_counts_for_as_long_as_a_peer_confirms_it(int expected, int peerHeardAt, params int[] responses) => Assert.Equal(
        At(expected), Watching(Confirmed(peerHeardAt, responses), Cluster.Read(6_000, Cluster.Quorate, Row), Fact.Silent(Row)));

    [Fact]
    public void The_waits_after_the_loss_count_from_the_end_of_that_silence()
    {
        LeaseRow lost = Row.As(LeaseState.Lost);

        Assert.Equal(At(4_300), Watching(Confirmed(), Cluster.Read(6_000, Cluster.Quorate, lost), Fact.Lost(lost)));
    }

    [Fact]
    public void An_extension_delays_both()
    {
        LeaseRow lost = Row.As(LeaseState.Lost);
        Reading reading = Cluster.Read(6_000, Cluster.Quorate, lost);

        reading = reading with { ExtendedAt = reading.ExtendedAt.Add(lost.Node, At(1_600)) };

        Assert.Equal(At(4_900), Watching(Confirmed(), reading, Fact.Lost(lost)));
    }

    [Fact]
    public void Silence_during_maintenance_does_not_count_afterwards()
    {
        LeaseRow suspended = Row with { OnLeaseLoss = OnLeaseLoss.Maintenance };

        SilenceLog log = Confirmed().WithReading(Cluster.Read(5_500, Cluster.Quorate with { IsMaintenance = true }, suspended));

        Assert.Equal(At(6_000), Watching(log, Cluster.Read(6_000, Cluster.Quorate, suspended), Fact.Silent(Row)));
    }

    [Fact]
    public void The_delay_after_quorum_formed_does_not_begin_again()
    {
        Watch before = Watch.Nothing.Next(Cluster.Read(1_000, Cluster.Quorate, Row), Cluster.Of("n1"), Timing);

        Watch after = before.Next(Cluster.Read(6_000, Cluster.Quorate, Row), Cluster.Of("n1"), Timing);

        Assert.Equal(At(1_000), after.HeldAt(Fact.Formed(Cluster.Quorate), TimeSpan.Zero));
    }

    private static TimeSpan At(int milliseconds) => TimeSpan.FromMilliseconds(milliseconds);

    private static SilenceLog Confirmed() => Confirmed(1_000, [2_000, 3_000, 4_000, 5_000]);

    private static SilenceLog Confirmed(int peerHeardAt, int[] responses) => responses.Aggregate(Heard, (log, at) =>
        log.WithReport(0, new PeerReport("q2", [new NodeSilence(Row.Node, Row.Incarnation, at - peerHeardAt)]), At(at), At(at)));

    private static TimeSpan? Watching(SilenceLog log, Reading reading, Fact fact) =>
        Watch.Nothing.Next(log.Annotate(reading), Cluster.Of("n1"), Timing).HeldAt(fact, TimeSpan.Zero);
}
