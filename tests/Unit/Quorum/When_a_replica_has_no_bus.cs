using Quorate.Quorum.Core;

namespace Quorate.Tests.Unit.Quorum;

[Trait("Rule", "S3")]
public sealed class When_a_replica_has_no_bus
{
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(45);

    [Fact]
    public void The_bus_works_while_any_node_receives_responses()
    {
        BusEvidence? evidence = null;
        for (int second = 10; second <= 60; second += 5)
        {
            evidence = Note(evidence, second, responseAt: second);
            evidence = Note(evidence, second, responseAt: 5);
        }

        Assert.Equal(TimeSpan.FromSeconds(50), WorkedFor(evidence, 60));
    }

    [Fact]
    public void It_does_not_work_once_no_node_receives_any()
    {
        BusEvidence? evidence = Note(Note(null, 10, responseAt: 10), 20, responseAt: 20);

        evidence = Note(evidence, 34, responseAt: 20);

        Assert.Equal((TimeSpan.FromSeconds(10), null), (WorkedFor(evidence, 35), WorkedFor(evidence, 36)));
    }

    [Fact]
    public void The_period_begins_again_after_an_outage_without_heartbeats()
    {
        BusEvidence? evidence = Note(Note(null, 10, responseAt: 10), 20, responseAt: 20);

        evidence = Note(evidence, 120, responseAt: 119);

        Assert.Equal(TimeSpan.Zero, WorkedFor(evidence, 120));
    }

    [Fact]
    public void A_node_that_has_just_started_proves_nothing() => Assert.Null(Note(null, 1, responseAt: 0));

    private static BusEvidence? Note(BusEvidence? known, int second, int responseAt) => BusEvidence.Note(
        known, Cluster.Beat("n1", "a", 1000 * second) with { NewestBusAnswer = 1000 * responseAt }, TimeSpan.FromSeconds(second), Grace);

    private static TimeSpan? WorkedFor(BusEvidence? evidence, int second) => evidence?.WorkedFor(TimeSpan.FromSeconds(second), Grace);
}
