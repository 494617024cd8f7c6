using Quorate.Contracts.V1;
using Quorate.Model.Failsafe;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Failsafe;
using NodeLease = Quorate.Executor.Core.Leases.LeaseState;

namespace Quorate.Tests.Unit.Quorum;

[Trait("Rule", "S4")]
public sealed class When_the_lease_time_changes
{
    private static readonly LeaseRow Row = Cluster.Leased("n1", "a", 1);

    [Theory]
    [InlineData(5_000L, true, 5_000)]
    [InlineData(5_000L, false, 5_000)]
    [InlineData(500L, true, 500)]
    [InlineData(500L, false, 1_000)]
    [InlineData(null, true, 1_000)]
    public void The_stored_time_falls_only_with_a_grant(long? asked, bool isQuorate, int expected) => Assert.Equal(
        expected, Admission.Renewed(Row, Asking(asked), isQuorate ? Cluster.Quorate : Cluster.Inquorate).Ttl.TotalMilliseconds);

    [Theory, Trait("Rule", "S14")]
    [InlineData(400, 1_000)]
    [InlineData(1_800, 1_800)]
    public void The_stored_time_covers_a_lease_that_the_database_has_forgotten(long left, int expected) => Assert.Equal(
        expected,
        Admission.Renewed(Row, Asking(null) with { Promise = Cluster.Promise with { LeaseLeftMilliseconds = left } }, Cluster.Inquorate)
            .Ttl.TotalMilliseconds);

    [Theory]
    [InlineData(199)]
    [InlineData(long.MaxValue)]
    public void A_heartbeat_with_an_impossible_time_is_refused(long asked) => Assert.NotNull(Admission.FindFault(Asking(asked)));

    [Theory]
    [InlineData(false, 5_000L)]
    [InlineData(true, null)]
    public void No_change_is_ordered_beside_an_older_replica(bool hasOlder, long? expected) => Assert.Equal(
        expected,
        LeaseLossPolicy.OrderFor(Asking(null), Cluster.Of("n1"), Cluster.Quorate, null, hasOlder, TimeSpan.FromSeconds(5))
            ?.TtlMilliseconds);

    [Theory]
    [InlineData(5_000, 5_000, 1_000, 5_000)]
    [InlineData(500, 500, 500, 1_000)]
    [InlineData(30, 1_000, 1_000, 1_000)]
    public void A_replica_suits_every_live_lease_and_ignores_an_unusable_token(int token, int configured, int shortest, int longest)
    {
        LeaseTimes times = LeaseTimes.Of(Cluster.Timing).Next(TimeSpan.FromMilliseconds(token), [Row], []);

        Assert.Equal(
            [configured, shortest, longest],
            new[] { times.Configured, times.Shortest, times.Longest }.Select(timing => (int)timing.Ttl.TotalMilliseconds));
    }

    [Fact, Trait("Rule", "S14")]
    public void A_restored_database_does_not_shorten_the_wait_for_a_lease_that_the_replica_knows()
    {
        IEnumerable<KnownLease> known = KnownLease.In(Cluster.Read(0, Cluster.Quorate, Row with { Ttl = TimeSpan.FromSeconds(60) }));

        LeaseTimes times = LeaseTimes.Of(Cluster.Timing).Next(Row.Ttl, [Row], known);

        Assert.True(ArbiterAcceptance.WaitFor([Row], times.Longest) > TimeSpan.FromSeconds(60));
    }

    [Theory, Trait("Rule", "S15")]
    [InlineData(60_000, false)]
    [InlineData(70_000, true)]
    public void A_report_waits_for_an_extension_of_the_earlier_length(int now, bool isDue)
    {
        LeaseRow row = Row with { FailsafeReplicas = ReplicaSet.Of("q1") };
        (FailsafeLedger ledger, _) = new FailsafeLedger("q1", [])
            .WithReading(Cluster.Read(0, Cluster.Quorate, row with { Ttl = TimeSpan.FromSeconds(60) }))
            .Extend(Asking(null) with { FailsafeReplicas = ["q1"] }, TimeSpan.Zero);
        Reading lost = Cluster.Read(now, Cluster.Quorate, row.As(LeaseState.Lost));

        ledger = ledger.WithReading(lost);

        Assert.Equal(isDue, (ledger with { SavedVersion = ledger.Version }).FindDueReports(lost, [], era: 1).Any());
    }

    [Fact]
    public void A_late_grant_counts_for_the_shortest_time_that_was_asked_for_since()
    {
        NodeLease lease = NodeLease.None.WithWanted(60_000).WithSent(100, 100).WithWanted(1_000).WithSent(200, 200).WithWanted(60_000);
        HeartbeatAnswer late = new()
        {
            Node = Row.Node, Incarnation = Row.Incarnation, Sequence = 100, Verdict = HeartbeatVerdict.Granted, TtlMilliseconds = 60_000,
            Generation = 1, IsQuorate = true,
        };

        Assert.Equal(1_100, lease.WithAnswer(late, overBus: false, 300).DeadlineMilliseconds);
    }

    private static NodeHeartbeat Asking(long? ttl) =>
        Cluster.Beat("n1", "a", 2) with { Promise = Cluster.Promise with { TtlMilliseconds = ttl } };
}
