using Quorate.Quorum.Core;

namespace Quorate.Tests.Unit.Quorum;

/// <summary>Every node is renewed until second 1. Then n2, and 300 ms later n3, is not. The ttl is 1 s.</summary>
[Trait("Rule", "S2")]
public sealed class When_most_nodes_fall_silent_together
{
    [Fact]
    public void A_replica_that_is_alone_with_that_waits_for_the_primary_to_resign() =>
        Assert.Equal(32_100, FirstLoss(reading => reading));

    [Fact]
    public void A_second_replica_ends_the_wait() => Assert.Equal(2_100, FirstLoss(reading => reading with
    {
        WitnessedSince = reading.WitnessedSince.Add(Fact.Silent(Cluster.Leased("n2", "a", 10)), TimeSpan.FromSeconds(1)),
    }));

    [Fact]
    public void One_of_two_replicas_does_not_wait() => Assert.Equal(2_100, FirstLoss(reading => reading with { Peers = 1 }));

    [Fact]
    public void A_minority_is_lost_at_once() => Assert.Equal(2_100, FirstLoss(reading => reading, lastOfN3: int.MaxValue));

    [Fact]
    public void A_gap_in_the_database_shows_that_machines_were_lost() =>
        Assert.Equal(2_600, FirstLoss(reading => reading with { RenewalsFailed = reading.EndedAt.TotalMilliseconds == 1_500 }));

    private static int FirstLoss(Func<Reading, Reading> change, int lastOfN3 = 13)
    {
        Watch watch = Watch.Nothing;
        return 100 * Enumerable.Range(1, 400).First(tick =>
        {
            Reading reading = change(Cluster.Read(
                100 * tick, Cluster.Quorate, Cluster.Leased("n1", "a", tick), Cluster.Leased("n2", "a", Math.Min(tick, 10)),
                Cluster.Leased("n3", "a", Math.Min(tick, lastOfN3))) with { Peers = 2 });
            watch = watch.Next(reading, Cluster.Of("n1", "n2", "n3"), Cluster.Timing);
            return !Silence.FindLost(watch, reading, Cluster.Noon).IsEmpty;
        });
    }
}
