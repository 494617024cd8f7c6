using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Health;
using Quorate.Tests.Unit.Diagnostics;

namespace Quorate.Tests.Unit.Scheduler;

/// <summary>Source: docs/status.md.</summary>
public sealed class When_health_is_decided
{
    private readonly Cluster _cluster = new Cluster("a", "b").Service("s").Running("s", "a");

    private ServiceHealth Health => Verdict.Health;

    private HealthVerdict Verdict => HealthRules.Of(_cluster["s"], _cluster.Parked.Count > 0, HealthRules.OfHosts(new MembershipChanged
    {
        Generation = _cluster.Generation,
        IsQuorate = _cluster.IsQuorate,
        IsMaintenance = _cluster.IsMaintenance,
        Votes = 2,
        VotesNeeded = 2,
        Nodes = _cluster.Membership.Nodes,
    }));

    [Theory]
    [InlineData(ServiceState.Uninitialized, ServiceHealth.Unknown)]
    [InlineData(ServiceState.Stopped, ServiceHealth.Down)]
    [InlineData(ServiceState.Starting, ServiceHealth.Down)]
    [InlineData(ServiceState.Started, ServiceHealth.Ok)]
    [InlineData(ServiceState.Stopping, ServiceHealth.Down)]
    [InlineData(ServiceState.Recoverable, ServiceHealth.Down)]
    [InlineData(ServiceState.Recovering, ServiceHealth.Down)]
    [InlineData(ServiceState.Failed, ServiceHealth.Down)]
    [InlineData(ServiceState.Disabled, ServiceHealth.Off)]
    [InlineData(ServiceState.Migrating, ServiceHealth.Degraded)]
    public void Each_state_has_a_health_that_a_lost_owner_or_lost_quorum_makes_unknown(ServiceState state, ServiceHealth health)
    {
        _cluster.At("s", state);
        Assert.Equal(health, Health);

        _cluster.IsQuorate = false;
        Assert.Equal(ServiceHealth.Unknown, Health);

        _cluster.Node("a", NodeState.Lost).IsQuorate = true;
        Assert.Equal(new HealthVerdict(ServiceHealth.Unknown, "a is lost and not yet fenced"), Verdict);
    }

    [Theory]
    [InlineData(NodeState.Fenced, 1, ServiceHealth.Down)]
    [InlineData(NodeState.Left, 1, ServiceHealth.Down)]
    [InlineData(NodeState.Online, 2, ServiceHealth.Unknown)]
    public void An_owner_that_has_ended_counts_before_the_record_follows(NodeState state, int incarnation, ServiceHealth health)
    {
        _cluster.Node("a", state, incarnation);

        Assert.Equal(health, Health);
    }

    [Fact]
    public void Only_the_nodes_that_may_run_it_count()
    {
        _cluster.Node("b", NodeState.Lost).IsLocked = true;
        Assert.Equal(ServiceHealth.Ok, Health);

        _cluster.With("s", record => record with { State = ServiceState.Migrating, Receiver = new(new("b"), Cluster.Life("b")) });
        Assert.Equal(ServiceHealth.Unknown, Health);
    }

    [Theory]
    [InlineData(CommandKind.Disable)]
    [InlineData(CommandKind.Stop)]
    [InlineData(CommandKind.StopHold)]
    public void It_is_off_only_between_a_verified_stop_and_an_enable(CommandKind stop)
    {
        _cluster.Command("s", stop);
        Assert.Equal(ServiceHealth.Unknown, Health);

        _cluster.Ends("s", OperationOutcome.Succeeded, isRunning: false);
        _cluster.IsQuorate = false;
        Assert.Equal(ServiceHealth.Off, Health);

        _cluster.IsQuorate = true;
        _cluster.Command("s", CommandKind.Enable, request: "r2");
        Assert.Equal(ServiceHealth.Down, Health);
    }

    [Fact]
    public void A_disabled_service_that_may_still_run_is_unknown()
    {
        _cluster.With("s", record => record with { State = ServiceState.Disabled, Owner = null, Hold = new(new("a"), Cluster.Life("a")) });
        Assert.Equal(ServiceHealth.Unknown, Health);

        _cluster.With("s", record => record with { Hold = null, UnverifiedTarget = Cluster.N("b") });
        Assert.Equal(ServiceHealth.Unknown, Health);
    }

    [Fact]
    public void A_running_service_that_needs_attention_is_degraded()
    {
        ServiceRecord sound = _cluster["s"];
        ServiceRecord[] records =
        [
            sound with { IsPartial = true }, sound with { IsFrozen = true }, sound with { ShortRuns = 5 }, sound with { PrunedFor = "x" },
            sound with { IncompleteReason = "x" }, sound with { FailedMigration = new(null) { Rounds = 1 } },
        ];

        Assert.All(records, record => Assert.Equal(ServiceHealth.Degraded, HealthRules.OfRecord(record, isQuarantined: false).Health));
    }

    [Fact]
    public void A_quarantined_service_is_unknown()
    {
        _cluster.Park("s");

        Assert.Equal(ServiceHealth.Unknown, Health);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_failure_that_is_not_recovered_makes_it_down_until_the_check_passes(bool isFrozen)
    {
        _cluster.With("s", record => record with { IsFrozen = isFrozen }).IsMaintenance = !isFrozen;
        InventoryEntry failing =
            new() { Service = _cluster["s"].Name, Epoch = 5, IsRunning = true, IsBusy = false, FailedResource = "ip:x" };

        Decision decision = _cluster.Decide("s", new ServiceEvent.InventoryReported(new("a"), Cluster.Life("a"), failing));

        Assert.Empty(decision.Effects);
        Assert.Equal((ServiceState.Started, ServiceHealth.Down), (_cluster["s"].State, Health));
        _cluster.Inventory("s", "a");
        Assert.Equal(ServiceHealth.Degraded, Health);
    }

    [Fact]
    public void It_is_degraded_for_as_long_as_an_agent_says_so()
    {
        InventoryEntry entry = new() { Service = _cluster["s"].Name, Epoch = 5, IsRunning = true, IsBusy = false, Degradation = "slow" };

        _cluster.Decide("s", new ServiceEvent.InventoryReported(new("a"), Cluster.Life("a"), entry));
        Assert.Equal(new(ServiceHealth.Degraded, "on a, slow"), Verdict);

        _cluster.Inventory("s", "a");
        Assert.Equal(ServiceHealth.Ok, Health);
    }

    [Fact]
    public void A_crash_that_the_policy_disables_is_down_until_an_operator_accepts_that()
    {
        _cluster.Service("t", recovery: RecoveryPolicy.Disable).Running("t", "a").StatusFails("t");
        _cluster.Ends("t", OperationOutcome.Succeeded, isRunning: false);
        Assert.Equal((ServiceState.Disabled, ServiceHealth.Down), (_cluster["t"].State, HealthRules.OfRecord(_cluster["t"], false).Health));

        _cluster.Command("t", CommandKind.Disable);
        Assert.Equal(ServiceHealth.Off, HealthRules.OfRecord(_cluster["t"], false).Health);
    }

    [Fact]
    public void A_recovery_forgets_the_failure()
    {
        _cluster.With("s", record => record with { FailedResource = "ip:x" }).StatusFails("s");
        _cluster.Ends("s", OperationOutcome.Succeeded, isRunning: false);
        _cluster.Ends("s", OperationOutcome.Succeeded);

        Assert.Equal(ServiceHealth.Ok, Health);
    }

    [Theory]
    [InlineData(Freshness.Fresh, ServiceHealth.Ok)]
    [InlineData(Freshness.Stale, ServiceHealth.Unknown)]
    [InlineData(Freshness.Unknown, ServiceHealth.Unknown)]
    public void Only_fresh_data_has_a_known_health(Freshness freshness, ServiceHealth health)
    {
        ServiceView service = Samples.Web with { Health = ServiceHealth.Ok };

        Assert.Equal(health, HealthRules.WithFreshness(service, freshness).Health);
    }
}
