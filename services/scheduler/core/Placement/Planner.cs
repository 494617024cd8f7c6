using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core.Placement.Layouts;

namespace Quorate.Scheduler.Core.Placement;

/// <summary>
/// Decides together where the services an event concerns shall run, by the <see cref="NodeFilters"/> and the
/// <see cref="NodeScorers"/>. Exclusive services are placed first, because they are hardest to place; then in the configured order.
/// </summary>
/// <remarks>Source: rgmanager.md 3.10, 3.11, 4.3, 4.4; DESIGN 5 and 9.</remarks>
public static class Planner
{
    private const string Disabled = "the resource manager is disabled in the configuration";

    /// <summary>Plans for exactly the services the event concerns; asks nothing of the others but load and rules.</summary>
    /// <returns>A plan for each, in name order. Apply each with <see cref="Lifecycle.Apply"/>.</returns>
    public static PlacementPlan Plan(PlacementSituation situation, PlacementEvent cause)
    {
        Board board = new(situation);
        IEnumerable<ServiceRecord> asked = Concern.Of(situation, cause, board);
        List<ServiceRecord> concerned =
            [.. new StopOrderPlanner(board).Widen(board.Held.WithRivals(board.Eviction?.Widen(asked, cause) ?? asked), cause)];
        Arrangements arrangements = Arrange(board, concerned, cause);
        List<ServicePlan> plans = PlanAll(board, concerned, cause, arrangements);
        Layout? layout = Lookahead.Find(board, plans, cause, arrangements);
        if (layout is not null && Lookahead.Corrects(layout, plans) && !FirstChoiceForecast.IsNoWorse(layout, plans))
        {
            board = board.Following(layout);
            plans = PlanAll(board, concerned, cause, arrangements.OnlyNotes());
        }

        return new PlacementPlan([.. plans.Select(new WaitReasons(board, layout).Complete).OrderBy(plan => plan.Service)]);
    }

    /// <summary>Plans one service after the other. Each counts for the next.</summary>
    private static List<ServicePlan> PlanAll(Board board, List<ServiceRecord> concerned, PlacementEvent cause, Arrangements arrangements)
    {
        (PlacementSituation situation, StopOrderPlanner stops) = (board.Situation, new(board));
        HashSet<ServiceName> named = [.. concerned.Select(record => record.Name)];
        Dictionary<ServiceName, ServicePlan> earlier = PlaceEarlierStarts(board);
        IEnumerable<ServiceRecord> inOrder = concerned
            .Concat((board.Layout?.Leaving ?? arrangements.Movers).Where(record => named.Add(record.Name)))
            .OrderBy(record => situation.Configuration.FindService(record.Name) is { Exclusive: > 0 and var rank } ? rank : int.MaxValue)
            .ThenBy(record => situation.Configuration.FindService(record.Name)?.InClone?.Node is null)
            .ThenBy(record => board.Room is null ? 0 : Followers.PriorityOf(board, record.Name))
            .ThenBy(record => situation.Configuration.PreferenceDepthOf(record.Name) ?? 0)
            .ThenBy(record => situation.Configuration.FindService(record.Name)?.Priority)
            .ThenBy(record => situation.Configuration.FindService(record.Name)?.HasDefaultPriority)
            .ThenBy(record => situation.Configuration.PositionOf(record.Name))
            .ThenBy(record => record.Name);
        List<ServicePlan> plans = [.. inOrder
            .Select(record => earlier.GetValueOrDefault(record.Name)
                ?? board.Renames.Plan(record) ?? PlanOne(board, record, cause, arrangements, stops))
            .Select(board.Held.MarkWait)];
        foreach ((ServiceRecord record, ServiceName by) in board.Displaced)
        {
            if (named.Add(record.Name)
                || plans.RemoveAll(plan => plan.Service == record.Name && plan.Action == PlacementAction.LeaveAlone) > 0)
            {
                plans.Add(Displaced(board, record, by, cause));
            }
        }

        Evict(board, plans, cause);
        return plans.ConvertAll(stops.WithTimeout);
    }

    /// <summary>The starts for another cause of the same evaluation are carried out, so the filters must count them.</summary>
    private static Dictionary<ServiceName, ServicePlan> PlaceEarlierStarts(Board board)
    {
        Dictionary<ServiceName, ServicePlan> starts = [];
        foreach ((ServiceName name, ServicePlan plan) in board.Situation.Earlier)
        {
            if (plan is { GivesNode: true, Interrupts: false, Rename: null, Node: { } node } && board.Find(name) is { } record
                && board.Situation.Configuration.FindService(name) is { } definition)
            {
                board.Place(node, definition, record);
                starts[name] = plan;
            }
        }

        return starts;
    }

    /// <summary>Replaces the plans that would leave a service where another needs its room.</summary>
    private static void Evict(Board board, List<ServicePlan> plans, PlacementEvent cause)
    {
        if (board.Eviction is not { Evicted.Count: > 0 } eviction)
        {
            return;
        }

        plans.RemoveAll(plan => plan.Action == PlacementAction.LeaveAlone && eviction.Evicted.ContainsKey(plan.Service));
        ServicePlan[] evictions =
        [
            .. from name in eviction.Evicted.Keys.Except(plans.Select(plan => plan.Service))
               let definition = board.Situation.Configuration.ServicesByName[name]
               let record = board.Find(name) ?? throw new InvariantViolation($"{name} is evicted and has no record")
               orderby definition.Priority
               select eviction.Plan(new(board, record, definition, cause, Scores(board, record, definition))),
        ];
        plans.AddRange(evictions);
    }

    /// <summary>An exclusive service gives its node to one of a better priority.</summary>
    /// <remarks>Source: rgmanager.md 4.6, exclusive priority.</remarks>
    private static ServicePlan Displaced(Board board, ServiceRecord record, ServiceName by, PlacementEvent cause)
    {
        ServiceDefinition definition = board.Situation.Configuration.FindService(record.Name)
            ?? throw new InvariantViolation($"{record.Name} is displaced and not configured");
        Case @case = new(board, record, definition, cause, Scores(board, record, definition));
        return @case.Choose(above: Score.Illegal) is { } node && node != record.Owner
            ? @case.Moved(node, $"{by} is exclusive with a higher priority and needs {record.Owner}; moving to {node}")
            : @case.Stopped($"{by} is exclusive with a higher priority and needs {record.Owner}; no other node can take this one");
    }

    /// <summary>Looks for places for those together that are tied to each other. Nothing is done where no service names another.</summary>
    private static Arrangements Arrange(Board board, List<ServiceRecord> concerned, PlacementEvent cause)
    {
        Dictionary<ServiceName, Case?> cases = [];
        List<ServiceRecord> seekers = [.. concerned.Where(record => board.BondsOf(record.Name).Count > 0 && CaseOf(record) is { } @case && Seeks(@case))];
        return Arrangements.For(board, seekers, CaseOf);

        Case? CaseOf(ServiceRecord record)
        {
            if (!cases.TryGetValue(record.Name, out Case? @case))
            {
                @case = board.Situation.Configuration.FindService(record.Name) is { } definition
                    ? new Case(board, record, definition, cause, Scores(board, record, definition))
                    : null;
                cases[record.Name] = @case;
            }

            return @case;
        }
    }

    /// <summary>True for what runs nowhere and may start, now or once what it needs has started, and for what runs where another it is tied to must not be.</summary>
    private static bool Seeks(Case @case)
    {
        ServiceRecord record = @case.Record;
        if (ReasonToLeaveAlone(@case) is not null || @case.Membership.IsLocked || (@case.Membership.IsMaintenance && record.Journey is null or { RequestIds.IsEmpty: true }))
        {
            return false;
        }

        return @case.Standing switch
        {
            null => record.IsIdle && RestingServicePlanner.Resting(@case) is null,
            OwnerStanding.Ended => record.Journey is not { Intent: Intent.Stop or Intent.Disable },
            OwnerStanding.Online => record is { State: ServiceState.Started, Journey: null, Pending: null, Owner: { } owner }
                && @case.Board.BrokenBond(record.Name, owner) is not null,
            _ => false,
        };
    }

    private static ServicePlan PlanOne(
        Board board, ServiceRecord record, PlacementEvent cause, Arrangements arrangements, StopOrderPlanner stops)
    {
        ClusterConfiguration configuration = board.Situation.Configuration;
        if (configuration.FindService(record.Name) is not { } definition)
        {
            return stops.Continue(record, null) ?? RemovedServicePlanner.Unconfigured(board, record);
        }

        Case @case = new(board, record, definition, cause, Scores(board, record, definition)) { Arrangements = arrangements };
        if ((stops.Continue(record, @case) ?? stops.Plan(@case)) is { } ordered)
        {
            return ordered;
        }

        if (configuration.ResourceManager.IsDisabled && MustEnd(@case))
        {
            return @case.Stopped(Disabled);
        }

        if (ReasonToLeaveAlone(@case) is { } reason)
        {
            // Nobody knows whether it will ever be enabled again: whoever waits is told.
            return configuration.ResourceManager.IsDisabled && Refused(@case, ResultCode.Invalid, reason) is { } answer ? answer : Evacuation.Defer(@case, reason);
        }

        // What came up meanwhile is remembered: the sweep after the end of maintenance goes on from there.
        if (board.Situation.Membership.IsMaintenance && record.Journey is null or { RequestIds.IsEmpty: true })
        {
            return @case.LeaveBusy("the cluster is in maintenance");
        }

        // A lock is not in the way of stops; what came up meanwhile is remembered here too.
        if (board.Situation.Membership.IsLocked)
        {
            const string Locked = "the cluster is locked by an operator";
            return Refused(@case, ResultCode.Again, Locked) ?? @case.LeaveBusy(Locked);
        }

        if (!record.IsIdle && @case.Standing is OwnerStanding.Online or null)
        {
            return @case.LeaveBusy($"an operation is in progress on {record.Pending?.Node}");
        }

        return @case.Standing switch
        {
            OwnerStanding.Lost => @case.With(PlacementAction.AwaitFencing, null, $"its owner {record.Owner} is lost and not fenced yet"),
            OwnerStanding.Online => RunningServicePlanner.Running(@case),
            OwnerStanding.Ended when record.Journey is { Intent: Intent.Stop or Intent.Disable } =>
                @case.LeaveAlone($"it was being stopped when {record.Owner} went down", null),
            OwnerStanding.Ended => RestingServicePlanner.Placed(@case, PlacementAction.TakeOver),
            OwnerStanding.Unknown => @case.LeaveAlone($"the state of its owner {record.Owner} is unknown"),
            _ => RestingServicePlanner.AtRest(@case),
        };
    }

    /// <summary>The answer to a command that waits for the planner's word; null where none waits.</summary>
    private static ServicePlan? Refused(Case @case, ResultCode result, string reason) => @case.Record switch
    {
        { State: ServiceState.Started, Pending: null, Journey.Intent: Intent.Migrate } record =>
            @case.With(PlacementAction.Stay, record.Owner, reason) with { Result = result },
        { AwaitsPlacement: true, Journey.RequestIds.IsEmpty: false } => @case.GaveUp(result, reason),
        _ => null,
    };

    /// <summary>True for what runs although the configuration wants nothing to run. Source: rgmanager.md 1.1, <c>rm/@disabled</c>.</summary>
    private static bool MustEnd(Case @case) => @case is
    {
        Standing: OwnerStanding.Online,
        Membership: { IsQuorate: true, IsMaintenance: false },
        Record: { State: ServiceState.Started, IsFrozen: false, Journey: null, Pending: null },
    };

    private static string? ReasonToLeaveAlone(Case @case)
    {
        ServiceRecord record = @case.Record;
        return @case switch
        {
            { Board.Situation.Membership.IsQuorate: false } => "the cluster is not quorate",
            { Board.Situation.Configuration.ResourceManager.IsDisabled: true } => Disabled,
            _ when record.IsFrozen => "frozen by an operator",
            _ => null,
        };
    }

    private static ImmutableArray<NodeScore> Scores(Board board, ServiceRecord record, ServiceDefinition definition)
    {
        ImmutableArray<Score> scores = board.Census.DomainScoresOf(definition, record);
        ImmutableArray<NodeFilter> filters = NodeFilters.For(board, record, definition);
        Func<int, string?>? kept = board.Layout?.ObjectionsTo(record.Name);
        ImmutableArray<NodeScore>.Builder all = ImmutableArray.CreateBuilder<NodeScore>(scores.Length);
        for (int index = 0; index < scores.Length; index++)
        {
            NodeName node = board.Nodes[index].Name;
            string? objection = scores[index] == Score.Illegal ? null
                : filters.Objection(new(board, record, definition, index)) ?? kept?.Invoke(index);
            all.Add(new NodeScore(node, scores[index], objection));
        }

        return all.MoveToImmutable();
    }

    internal static string Text(Score score) => score switch
    {
        Score.Best => "best",
        Score.Better => "better",
        Score.Good => "good",
        _ => "illegal",
    };
}
