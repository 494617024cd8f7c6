using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Placement;

namespace Quorate.Tests.Unit.Scheduler;

public sealed class When_a_node_is_unhealthy
{
    private static readonly NodeProblem Disk = new() { Check = "disk", Reason = "disk full", BlocksStarts = true, MovesServices = true };
    private static readonly NodeProblem Heuristics = Disk with { BlocksStarts = false };
    private static readonly PlacementEvent Sweep = new PlacementEvent.Sweep();

    private readonly Dictionary<string, NodeProblem> _problems = [];
    private readonly Cluster _cluster = new("a", "b");

    private MembershipView Membership => new(1, true, _cluster.Membership.Nodes.Select(
        node => _problems.TryGetValue(node.Name.Value, out NodeProblem? problem) ? node with { Problems = [problem] } : node));

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Its_services_move_and_the_plan_names_the_problem(bool blocksStarts)
    {
        _cluster.Domain("d", "a").Service("s", "d").Running("s", "a");
        _problems["a"] = Disk with { BlocksStarts = blocksStarts };

        ServicePlan plan = Plan("s", Cluster.Down("a"));

        Assert.Equal((PlacementAction.Relocate, "a is unhealthy (disk full); moving to b"), (plan.Action, plan.Reason));
    }

    [Fact]
    public void A_service_that_cannot_move_keeps_running()
    {
        _cluster.Domain("d", "a", restricted: true).Service("s", "d").Running("s", "a");
        _problems["a"] = Disk;

        Assert.Equal(PlacementAction.LeaveAlone, Plan("s", Cluster.Down("a")).Action);
    }

    [Fact]
    public void A_problem_that_only_blocks_starts_moves_nothing()
    {
        _cluster.Domain("d", "a(1) b(2)", ordered: true).Service("s", "d").Running("s", "a").Service("t", "d");
        _problems["a"] = Disk with { MovesServices = false };

        Assert.Equal(PlacementAction.LeaveAlone, Plan("s", Cluster.Down("a")).Action);
        Assert.Equal("b", Plan("t", Sweep).Node?.Value);
    }

    [Theory]
    [InlineData(true, "no node can take it: a is unhealthy (disk full)")]
    [InlineData(false, "starting on a (good)")]
    public void It_is_the_last_resort_unless_starts_are_blocked(bool blocksStarts, string reason)
    {
        _cluster.Domain("d", "a", restricted: true).Service("s", "d");
        _problems["a"] = Disk with { BlocksStarts = blocksStarts };

        Assert.Equal(reason, Plan("s", Sweep).Reason);
    }

    [Fact]
    public void Heuristics_that_fail_everywhere_do_not_change_placement()
    {
        _cluster.Domain("d", "b(1) a(2)", ordered: true).Service("s", "d").Running("s", "b").Service("t", "d");
        _problems["a"] = _problems["b"] = Heuristics;

        Assert.Equal(PlacementAction.LeaveAlone, Plan("s", Cluster.Down("b")).Action);
        Assert.Equal("b", Plan("t", Sweep).Node?.Value);
    }

    [Fact]
    public void A_service_that_fails_elsewhere_comes_back_and_stays()
    {
        _cluster.Service("s").Running("s", "a");
        _problems["a"] = Heuristics;
        Apply(Plan("s", Cluster.Down("a")));
        _cluster.Ends("s", OperationOutcome.Succeeded, isRunning: false);
        Assert.Equal((NodeAction.Start, "b"), Apply(Plan("s", Sweep)).Ordered());
        _cluster.Ends("s", OperationOutcome.Failed);
        _cluster.Ends("s", OperationOutcome.Succeeded, isRunning: false);

        Assert.Equal((NodeAction.Start, "a"), Apply(Plan("s", Sweep)).Ordered());
        _cluster.Ends("s", OperationOutcome.Succeeded, isRunning: true);

        Assert.Equal(PlacementAction.LeaveAlone, Plan("s", Sweep).Action);
    }

    [Fact]
    public void A_frozen_service_moves_after_it_is_unfrozen()
    {
        _cluster.Service("s").Running("s", "a").With("s", record => record with { IsFrozen = true });
        _problems["a"] = Heuristics;
        Assert.Null(Apply(Plan("s", Cluster.Down("a"))).Order());

        _cluster.With("s", record => record with { IsFrozen = false });

        Assert.Equal(PlacementAction.Relocate, Plan("s", Sweep).Action);
    }

    [Theory]
    [InlineData("a b", "b")]
    [InlineData("a", "a")]
    public void Colocated_services_move_together_or_not_at_all(string allowed, string expected)
    {
        _cluster.Domain("d", allowed, restricted: true).Service("s").Service("t", "d").Ties("s", "t", colocate: Colocation.Always)
            .Running("s", "a").Running("t", "a");
        _problems["a"] = Disk;

        Assert.Equal((expected, expected), (Plan("s", Sweep).Node?.Value, Plan("t", Sweep).Node?.Value));
    }

    private ServicePlan Plan(string service, PlacementEvent cause) =>
        Planner.Plan(_cluster.Placement with { Membership = Membership }, cause).Services
            .Single(plan => plan.Service == ServiceName.Parse(service));

    private Decision Apply(ServicePlan plan) =>
        _cluster.Keep("s", Lifecycle.Apply(_cluster.Situation("s") with { Membership = Membership }, plan));
}
