using Quorate.Contracts.Views;
using Quorate.Scheduler.Service;
using Quorate.Scheduler.Service.Status;
using Quorate.Tests.Integration.Support;

namespace Quorate.Tests.Integration.Scheduler;

/// <summary>Source: docs/status.md.</summary>
public sealed class When_quorum_replicas_report
{
    private static readonly TimeSpan Ttl = TimeSpan.FromSeconds(10);

    private readonly ManualTimeProvider _time = new();
    private readonly QuorumReports _reports;

    public When_quorum_replicas_report() => _reports = new QuorumReports(new SchedulerTiming(() => Ttl), _time);

    [Fact]
    public void The_response_to_a_request_confirms_until_it_expires()
    {
        _reports.Add(ReplicaReports.WithoutStatus("q1") with { Look = "startup" });
        Assert.Equal((true, "up"), (_reports.Newest is not null, Assert.Single(_reports.Replicas()).State));

        _time.Advance(Ttl * 3);
        Assert.Equal((false, "unknown"), (_reports.Newest is not null, Assert.Single(_reports.Replicas()).State));
    }

    [Fact]
    public void A_replica_is_missed_only_if_the_bus_has_delivered_a_later_report()
    {
        TimeSpan validFor = TimeSpan.FromMilliseconds(ReplicaReports.Current("q1").Status!.TtlMilliseconds);
        _reports.Add(ReplicaReports.Current("q1"));
        _time.Advance(validFor / 2);
        _reports.Add(ReplicaReports.Current("q2"));
        _time.Advance(validFor * 0.75);
        Assert.Equal(["unknown", "up"], _reports.Replicas().Select(replica => replica.State));
        Assert.Equal(["up", "up"], _reports.ReplicasAtLastReport().Select(replica => replica.State));

        _reports.Add(ReplicaReports.Current("q2"));
        Assert.Equal(["unknown", "up"], _reports.ReplicasAtLastReport().Select(replica => replica.State));
    }

    [Fact]
    public void Nothing_without_a_status_replaces_a_periodic_report()
    {
        _reports.Add(ReplicaReports.Extending("q1"));

        _reports.Add(ReplicaReports.WithoutStatus("q1") with { Look = "startup" });
        _reports.Add(ReplicaReports.WithoutStatus("q2"));

        Assert.Equal((false, "degraded"), (_reports.Newest is not null, Assert.Single(_reports.Replicas()).State));
    }

    [Fact]
    public void A_replica_without_a_trusted_database_confirms_nothing()
    {
        _reports.Add(ReplicaReports.Current("q1") with { IsTrusted = false });
        _reports.Add(ReplicaReports.Extending("q2"));

        Assert.Null(_reports.Newest);
        Assert.Equal(["degraded", "degraded"], _reports.Replicas().Select(replica => replica.State));
    }

    [Fact]
    public void Failsafe_needs_unexpired_votes_of_different_replicas()
    {
        _reports.Add(ReplicaReports.Extending("q1"));
        _reports.Add(ReplicaReports.Extending("q1") with { Replica = "q1-restarted" });
        Assert.Empty(_reports.ExtendedNodes());

        _time.Advance(Ttl / 2);
        _reports.Add(ReplicaReports.Extending("q2"));
        Assert.Equal("n1", Assert.Single(_reports.ExtendedNodes()).Value);

        _time.Advance(Ttl / 2);
        Assert.Empty(_reports.ExtendedNodes());
    }

    [Theory]
    [InlineData(3, "")]
    [InlineData(2, "broker")]
    [InlineData(1, "quorum scheduler database")]
    public void Lost_machines_leave_single_points_of_failure(int machinesUp, string subjects)
    {
        ComponentView[] parts = [.. Enumerable.Range(0, 3)
            .Select(index => new ComponentView { Name = $"m{index}", State = index < machinesUp ? "up" : "unknown" })];
        ControlPlaneView plane = new()
        {
            QuorumReplicas = parts, Schedulers = parts, Brokers = parts, Database = parts[0], Failsafe = "inactive", FailsafeNodes = [],
        };

        IEnumerable<WarningView> warnings = ControlPlaneWarnings.SinglePoints(plane, standbys: machinesUp - 1, areReplicasKnown: true);

        Assert.Equal(subjects, string.Join(' ', warnings.Select(warning => warning.Subject)));
    }
}
