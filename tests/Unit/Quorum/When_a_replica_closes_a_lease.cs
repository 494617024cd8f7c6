using Quorate.Contracts.V1;
using Quorate.Model.Failsafe;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Failsafe;

namespace Quorate.Tests.Unit.Quorum;

[Trait("Rule", "S15")]
public sealed class When_a_replica_closes_a_lease
{
    /// <summary>Ttl, margin, stop deadline and watchdog time.</summary>
    private const int Wait = 1_800;

    private static readonly LeaseRow Row = Cluster.Leased("n1", "one", 1) with { FailsafeReplicas = ReplicaSet.Of("a", "b", "c") };
    private static readonly NodeHeartbeat Heartbeat = Cluster.Beat("n1", "one", 2) with { FailsafeReplicas = ["a", "b", "c"] };
    private static readonly FailsafeLedger Open = new FailsafeLedger("a", []).WithReading(Cluster.Read(0, Cluster.Quorate, Row));
    private static readonly Reading Restored = Cluster.Read(10_000, Cluster.Quorate with { IsTrusted = false });

    [Fact]
    public void It_extends_no_lease_that_is_lost_withdrawn_or_from_a_restored_database()
    {
        Reading[] closing = [Cluster.Read(0, Cluster.Quorate, Row.As(LeaseState.Lost)), Cluster.Read(0, Cluster.Inquorate, Row), Restored];

        Assert.NotNull(Open.FindOpen(Heartbeat));
        Assert.All(closing, reading => Assert.Null(Open.WithReading(reading).FindOpen(Heartbeat)));
    }

    [Fact]
    public void A_lease_of_a_quorum_that_formed_during_the_reading_is_not_closed() =>
        Assert.NotNull(Open.WithReading(Cluster.Read(0, Cluster.Inquorate, Row with { GrantedIn = 6 })).FindOpen(Heartbeat));

    [Theory]
    [InlineData(5_000, 5_000 + Wait - 1, true, 0)]
    [InlineData(5_000, 5_000 + Wait, true, 1)]
    [InlineData(5_000, 5_000 + Wait, false, 0)]
    [InlineData(null, Wait - 1, true, 0)]
    [InlineData(null, Wait, true, 1)]
    public void It_reports_after_saving_and_waiting_since_its_last_extension_or_its_start(int? extended, int now, bool isSaved, int reports)
    {
        Reading lost = Cluster.Read(now, Cluster.Quorate, Row.As(LeaseState.Lost));
        FailsafeLedger ledger = (extended is { } at ? Open.Extend(Heartbeat, TimeSpan.FromMilliseconds(at)).Next : Open).WithReading(lost);

        ledger = ledger with { SavedVersion = isSaved ? ledger.Version : Open.Version };

        Assert.Equal(reports, ledger.FindDueReports(lost, [], era: 1).Length);
    }

    [Theory]
    [InlineData("a", 2, false)]
    [InlineData("a b", 1, false)]
    [InlineData("a b", 2, true)]
    public void A_lease_that_a_restore_erased_needs_reports_for_the_newest_era(string replicas, int era, bool isOver)
    {
        FailsafeReport[] reports = [.. replicas.Split(' ').Select(id => new FailsafeReport(FailsafeReport.SubjectOf(era), id))];

        Reading annotated = Open.WithReading(Restored).Annotate(Restored, reports, era: 2);

        Assert.Equal(isOver, annotated.MissingReports.IsEmpty);
    }

    [Fact]
    public void An_erased_lease_needs_no_reports_once_the_guard_confirms_its_end()
    {
        NodeHeartbeat successor = Cluster.Beat("n1", "two", 3) with { ProvenEnded = [Row.Incarnation] };

        Reading annotated = Open.WithReading(Restored).WithHeartbeat(successor).Annotate(Restored, [], era: 1);

        Assert.Empty(annotated.MissingReports);
    }
}
