using Quorate.Quorum.Core;

namespace Quorate.Tests.Unit.Quorum;

public sealed class When_a_replica_sees_renewals_between_ticks
{
    private static readonly QuorumTiming Timing = QuorumTiming.For(TimeSpan.FromSeconds(3));
    private static readonly LeaseRow Row = Cluster.Leased("n1", "a", 200) with { Ttl = Timing.Ttl };

    [Theory]
    [InlineData(200, 1_100, 1_750, 1_100)]
    [InlineData(199, 1_100, 1_750, 1_750)] // another replica stored a newer heartbeat
    [InlineData(200, 1_100, 2_600, 2_600)] // a gap in this replica's ticks
    [InlineData(200, 900, 1_750, 1_750)] // the previous tick did not count it, as in maintenance
    public void Silence_counts_from_the_renewal_only_if_nothing_was_missed(long sequence, int renewedAt, int tickAt, int silentSince)
    {
        Watch before = Watch.Nothing.Next(ReadAt(1_000, Row with { Sequence = 100 }), Cluster.Of("n1"), Timing);
        Reading reading = WithRenewal(ReadAt(tickAt, Row), Row with { Sequence = sequence }, renewedAt);

        Watch watch = before.Next(reading, Cluster.Of("n1"), Timing);

        Assert.Equal(TimeSpan.FromMilliseconds(silentSince + 3_300), Silence.NextAt(watch, reading));
    }

    [Theory]
    [InlineData(3_000, 600, 750)]
    [InlineData(3_000, 901, 300)]
    [InlineData(1_000, 100, 100)]
    [InlineData(10_000, 100, 1_000)]
    public void It_ticks_less_often_while_they_are_on_time(int ttl, int age, int interval) => Assert.Equal(
        TimeSpan.FromMilliseconds(interval),
        TickRate.IntervalAfter(WithRenewal(ReadAt(age, Row), Row, 0), QuorumTiming.For(TimeSpan.FromMilliseconds(ttl))));

    [Fact]
    public void It_ticks_at_the_full_rate_for_a_node_that_is_lost_or_renews_elsewhere()
    {
        Assert.Equal(Timing.TickInterval, TickRate.IntervalAfter(ReadAt(0, Row), Timing));
        Assert.Equal(Timing.TickInterval, TickRate.IntervalAfter(WithRenewal(ReadAt(0, Row.As(LeaseState.Lost)), Row, 0), Timing));
    }

    private static Reading ReadAt(int at, LeaseRow row) =>
        new() { BeganAt = TimeSpan.FromMilliseconds(at), EndedAt = TimeSpan.FromMilliseconds(at), Arbiter = Cluster.Quorate, Rows = [row] };

    private static Reading WithRenewal(Reading reading, LeaseRow row, int at) =>
        reading with { RenewedAt = reading.RenewedAt.Add(Fact.Silent(row), TimeSpan.FromMilliseconds(at)) };
}
