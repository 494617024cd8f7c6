using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Successors;

namespace Quorate.Tests.Unit.Scheduler;

/// <summary>The service runs on a at epoch 5. Its successor is b, for which epoch 6 is reserved.</summary>
[Trait("Rule", "S18")]
public sealed class When_a_service_has_a_successor
{
    private const long Session = 77;

    private readonly Cluster _cluster = new Cluster("a", "b", "c").Fenced("a", "b", "c").Service("s").Running("s", on: "a");

    public static TheoryData<string, string> Exclusions => new()
    {
        { "no device", "its owner has no fence device" },
        { "dependency", "tied to another service" },
        { "dependent", "tied to another service" },
        { "guest", "virtual machine" },
        { "exclusive", "exclusive service" },
        { "frozen", "frozen" },
        { "locked", "locked" },
        { "maintenance", "maintenance" },
        { "alone", "no other node" },
    };

    [Fact]
    public void Its_start_is_stored_before_it_is_sent_to_one_session()
    {
        Assert.Empty(_cluster.Decide("s", Choose(_cluster, "s")).Effects.OfType<Effect.Prepare>());

        Effect.Prepare sent = Assert.Single(Reports(StartState.Missing).Effects.OfType<Effect.Prepare>());

        Assert.Equal(("b", Session, 6, Cluster.Life("a")), (sent.Node.Value, sent.Session, sent.Start.Epoch, sent.Start.OwnerIncarnation));
        Assert.Null(SuccessorRules.Shown(_cluster["s"]).Successor);
        Reports(StartState.Prepared);
        Assert.Equal("b", SuccessorRules.Shown(_cluster["s"]).Successor?.Value);
    }

    [Theory]
    [MemberData(nameof(Exclusions))]
    public void A_service_that_needs_the_planner_is_told_why_it_has_none(string kind, string reason)
    {
        Cluster cluster = kind == "no device" ? new Cluster("a", "b").Service("s").Running("s", on: "a") : _cluster;
        _ = kind switch
        {
            "dependency" => cluster.Service("t").Ties("s", "t", Requirement.Always),
            "dependent" => cluster.Service("t", depend: "s"),
            "guest" => cluster.Migratory("s"),
            "exclusive" => cluster.Service("t", exclusive: 1),
            "frozen" => cluster.With("s", record => record with { IsFrozen = true }),
            "alone" => cluster.Node("b", NodeState.Left).Node("c", NodeState.Left),
            _ => cluster,
        };
        (cluster.IsLocked, cluster.IsMaintenance) = (kind == "locked", kind == "maintenance");

        Assert.Contains(reason, new SuccessorRules(cluster.Placement).ObjectionTo(cluster["s"]) ?? Choose(cluster, "s").Reason);
    }

    [Fact]
    public void The_services_of_an_owner_are_spread_over_the_other_nodes()
    {
        _cluster.Service("t").Running("t", on: "a");

        var choices = new SuccessorPlanner(_cluster.Placement).Plan(Cluster.N("a"), [.. _cluster.Records.Values]);

        Assert.Equal(["b", "c"], choices.Select(choice => choice.Choice.Node?.Value).Order());
    }

    [Fact]
    public void After_the_fence_it_is_ordered_the_start_that_it_may_have_taken()
    {
        Prepare();

        OperateService? order = OwnerIsFenced().Order();

        Assert.Equal((NodeAction.Start, "b", 6), (order?.Action, order?.Node.Value, order?.Epoch));
        Assert.Equal((ServiceState.Starting, "b", null), (_cluster["s"].State, _cluster["s"].Owner?.Value, _cluster["s"].Successor));
    }

    [Fact]
    public void A_stop_is_sent_at_once_and_counts_only_after_the_withdrawal()
    {
        Prepare();

        Decision command = _cluster.Command("s", CommandKind.Disable);
        Decision stopped = _cluster.Ends("s", OperationOutcome.Succeeded, isRunning: false);

        Assert.Equal((NodeAction.Stop, "a"), command.Ordered());
        Assert.Single(command.Effects.OfType<Effect.Withdraw>());
        Assert.Equal((null, "a"), (stopped.Answered(), _cluster["s"].Owner?.Value));
        Assert.Equal(ResultCode.Success, Reports(StartState.Withdrawn).Answered());
        Assert.Equal((ServiceState.Disabled, null), (_cluster["s"].State, _cluster["s"].Owner));
    }

    [Fact]
    public void A_restart_on_the_owner_does_not_wait_for_it()
    {
        Prepare();
        _cluster.StatusFails("s");

        Decision stopped = _cluster.Ends("s", OperationOutcome.Succeeded, isRunning: false);

        Assert.Equal((NodeAction.Start, "a"), stopped.Ordered() ?? _cluster.Place("s").Ordered());
        _cluster.Ends("s", OperationOutcome.Succeeded);
        Assert.Equal(ServiceState.Started, _cluster["s"].State);
        Assert.NotNull(_cluster["s"].Successor?.Withdrawal);
    }

    [Fact]
    public void A_command_that_waits_for_a_lost_successor_is_told_how_to_continue()
    {
        Prepare();
        _cluster.Node("b", NodeState.Lost).Command("s", CommandKind.Disable);
        _cluster.Ends("s", OperationOutcome.Succeeded, isRunning: false);

        Effect.Answer answer = Assert.Single(Enumerable.Range(0, 6).SelectMany(_ =>
        {
            _cluster.Now = _cluster["s"].Pending!.Deadline;
            return _cluster.Decide("s", new ServiceEvent.DeadlineDue()).Effects.OfType<Effect.Answer>();
        }));

        Assert.Equal(ResultCode.FencePending, answer.Result);
        Assert.Contains("quorate fence ack b", answer.Reasons[0]);
    }

    [Fact]
    public void A_start_that_was_taken_during_a_disable_is_stopped_on_the_successor()
    {
        Prepare();
        _cluster.Command("s", CommandKind.Disable);

        Assert.Null(OwnerIsFenced().Order());
        Assert.Equal((NodeAction.Stop, "b"), Reports(StartState.Taken).Ordered());
        Assert.Equal(ResultCode.Success, _cluster.Ends("s", OperationOutcome.Succeeded, isRunning: false).Answered());
        Assert.Equal(ServiceState.Disabled, _cluster["s"].State);
    }

    [Fact]
    public void A_freeze_succeeds_only_after_the_withdrawal()
    {
        Prepare();

        Assert.Null(_cluster.Command("s", CommandKind.Freeze).Answered());
        Assert.Equal(ResultCode.Success, Reports(StartState.Withdrawn).Answered());
    }

    [Fact]
    public void A_freeze_that_a_lost_successor_never_confirms_gets_one_response_after_a_minute()
    {
        Prepare();
        _cluster.Node("b", NodeState.Lost).Command("s", CommandKind.Freeze);
        Decision After(int seconds)
        {
            _cluster.Now += TimeSpan.FromSeconds(seconds);
            return _cluster.Decide("s", new ServiceEvent.InventoryReported(Cluster.N("a"), Cluster.Life("a"), null, Sequence: 9));
        }

        Assert.Null(After(59).Answered());
        Assert.Equal(ResultCode.FencePending, After(1).Answered());
        Assert.Null(Reports(StartState.Withdrawn).Answered());
        Assert.True(_cluster["s"].IsFrozen);
    }

    [Fact]
    public void A_silent_successor_keeps_every_other_node_from_starting_the_service_until_it_is_fenced()
    {
        Prepare();
        _cluster.Node("b", NodeState.Lost);
        OwnerIsFenced();

        Assert.Null(_cluster.Place("s").Order());

        _cluster.Node("b", NodeState.Fenced).Decide("s", new ServiceEvent.OwnerEnded(Cluster.N("b"), Cluster.Life("b")));
        Assert.Equal((NodeAction.Start, "c"), _cluster.Place("s").Ordered());
    }

    [Fact]
    public void A_takeover_whose_fence_is_never_stored_has_the_owner_fenced()
    {
        Prepare();
        Assert.Null(Reports(StartState.Taken).Fences());

        _cluster.Now += TimeSpan.FromSeconds(30);

        Assert.Equal(Cluster.Life("a"), Reports(StartState.Missing).Fences()?.Incarnation);
    }

    private static ServiceEvent.SuccessorChosen Choose(Cluster cluster, string name) =>
        new SuccessorPlanner(cluster.Placement).Plan(Cluster.N("a"), [cluster[name]]).Single().Choice;

    private void Prepare()
    {
        _cluster.Decide("s", Choose(_cluster, "s"));
        Reports(StartState.Missing);
        Reports(StartState.Prepared);
    }

    private Decision Reports(StartState state) =>
        _cluster.Decide("s", new ServiceEvent.StartReported(Cluster.Life("b"), Session, Epoch: 6, state));

    private Decision OwnerIsFenced() =>
        _cluster.Node("a", NodeState.Fenced).Decide("s", new ServiceEvent.OwnerEnded(Cluster.N("a"), Cluster.Life("a")));
}
