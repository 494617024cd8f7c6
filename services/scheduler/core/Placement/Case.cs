using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Model.Domains;

namespace Quorate.Scheduler.Core.Placement;

/// <summary>One concerned service on the board, with what can be asked about its candidates and said about it.</summary>
internal sealed record Case(Board Board, ServiceRecord Record, ServiceDefinition Definition, PlacementEvent Cause, ImmutableArray<NodeScore> Scores)
{
    /// <summary>What was found for services that are tied to each other.</summary>
    public Arrangements Arrangements { get; init; } = new();

    /// <summary>The service and its followers, which need room on one node; null without followers or capacities.</summary>
    public List<(ServiceDefinition Definition, ServiceRecord Record)>? Company { get; } =
        Board.Room is not null && Board.Situation.Configuration.FollowersOf(Record.Name).Any()
            ? [(Definition, Record), .. Followers.OfAny(Board, Definition)] : null;

    public MembershipView Membership => Board.Situation.Membership;

    /// <summary>What a newer configuration wants of it; null for nothing.</summary>
    public ServiceChange? Change => Board.Situation.Changes.GetValueOrDefault(Record.Name);

    /// <summary>What is known about its owner's incarnation; null without owner.</summary>
    public OwnerStanding? Standing => Record is { Owner: { } owner, OwnerIncarnation: { } incarnation }
        ? Membership.Of(owner, incarnation, Record.Generation)
        : null;

    /// <summary>True until a pause is over that grows with every failure (rule S13).</summary>
    public bool MustRest => Record.RetryAt is { } retry && !OperationTimeouts.IsRetryDue(retry, Board.Situation.Now) && !HasNewSupport(retry);

    /// <summary>True for a look at what was looked at before: nothing has happened to the nodes or to this service's definition.</summary>
    public bool IsAskedAgain => Cause is PlacementEvent.Sweep or PlacementEvent.ServicesNeedPlacement
        || (Cause is PlacementEvent.ConfigurationChanged && Change is null && Record.PlacedBy == Rules);

    /// <inheritdoc cref="Concern.HasNewRules"/>
    public bool HasNewRules => Concern.HasNewRules(Board.Situation, Record);

    private string? Rules => Board.Situation.Configuration.PlacementRulesOf(Record.Name);

    private ImmutableArray<NodeName> AvailableNodes => [.. Scores.Select(score => score.Node).Where(Membership.IsAvailable).Order()];

    /// <summary>True when something it needs has started since its last failure: that may have been the reason.</summary>
    private bool HasNewSupport(DateTimeOffset retry)
    {
        DateTimeOffset failed = retry - OperationTimeouts.Default.BackOff(Math.Max(1, Record.StartFailures));
        return Definition.Needs.Concat(Definition.Hosts.SelectMany(host => host.Hosts))
            .Any(needed => Board.Find(needed) is { State: ServiceState.Started, Since: var since } && since > failed);
    }

    public Score ScoreOf(NodeName node)
    {
        foreach (NodeScore score in Scores)
        {
            if (score.Node == node)
            {
                return score.Score;
            }
        }

        return Score.Illegal;
    }

    /// <summary>The best node above a score that can take the service, by the <see cref="NodeScorers"/>.</summary>
    /// <param name="above">Nodes with this score or a lower one are not considered.</param>
    /// <param name="isLastResort">False leaves out unhealthy nodes.</param>
    public NodeName? Choose(Score above, bool isLastResort = true)
    {
        int chosen = -1;
        for (int index = 0; index < Scores.Length; index++)
        {
            NodeScore candidate = Scores[index];
            if (candidate.Score > above && candidate.Objection is null && (isLastResort || Membership.IsAvailable(candidate.Node))
                && (chosen < 0 || NodeScorers.IsBetter(this, index, chosen)))
            {
                chosen = index;
            }
        }

        return chosen < 0 ? null : Scores[chosen].Node;
    }

    /// <summary>True if the failover domain and all filters but the placement constraints allow the node.</summary>
    public bool FitsWithoutConstraints(int index) =>
        Scores[index].Score > Score.Illegal && NodeFilters.WithoutConstraints.Objection(new(Board, Record, Definition, index)) is null;

    /// <summary>The case with further objections to the nodes that can take the service.</summary>
    public Case Excluding(Func<NodeName, string?> objection) => this with
    {
        Scores = [.. Scores.Select(score =>
            score is { Objection: null, Score: > Score.Illegal } ? score with { Objection = objection(score.Node) } : score)],
    };

    public bool CanTake(NodeName node) => Scores.Any(score => score.Node == node && score.Score > Score.Illegal && score.Objection is null);

    /// <summary>True for a node that could take it, were it not for where the services are that it is tied to.</summary>
    public bool IsBarredByBondsAlone(NodeName node)
    {
        int index = Scores.Select(score => score.Node).ToList().IndexOf(node);
        return index >= 0 && FitsWithoutConstraints(index);
    }

    /// <summary>The way back asks no failover domain, as in the original; only that the node is there and nothing stands beside it.</summary>
    public bool CanReturnTo(NodeName origin)
    {
        int index = Scores.Select(score => score.Node).ToList().IndexOf(origin);
        return index >= 0 && Membership.CanStartOn(origin) && Board.Layout?.ObjectionsTo(Record.Name)?.Invoke(index) is null
            && NodeFilters.ForReturn.Objection(new(Board, Record, Definition, index)) is null;
    }

    /// <summary>The nodes that were not weighed when it was placed, in name order. Under new rules these are all nodes.</summary>
    public ImmutableArray<NodeName> Newcomers => HasNewRules ? AvailableNodes
        : Definition.InClone is null ? Arrivals : [.. Arrivals.Union(ClonePlanner.Returned(this)).Order()];

    /// <summary>The nodes that came up since it was placed, in name order: now, or while it was busy.</summary>
    private ImmutableArray<NodeName> Arrivals => Cause switch
    {
        // When the owner becomes unhealthy, every healthy node is a new candidate.
        PlacementEvent.NodeChanged change when Record.Owner is { } owner && change.Down.Contains(owner) && Membership.IsEvacuating(owner) =>
            AvailableNodes,
        PlacementEvent.NodeChanged change => [.. Record.Newcomers.Union(change.Up).Order()],
        PlacementEvent.QuorumFormed => AvailableNodes,
        // A row that an older scheduler has just written does not say which rules placed it.
        PlacementEvent.ConfigurationChanged when Record.PlacedBy is null => AvailableNodes,
        _ => Record.Newcomers,
    };

    /// <summary>True when a node that came up suits it better than where it runs.</summary>
    public bool HasBetterNewcomer(Score present) => Newcomers is var newcomers && Scores.Any(score => score.Score > present && newcomers.Contains(score.Node));

    /// <summary>The service it depends on that does not run; null when nothing is missing. An unknown one counts as met.</summary>
    public ServiceName? WaitsFor() =>
        Definition.Needs.Cast<ServiceName?>().FirstOrDefault(needed => Board.Find(needed!.Value) is { } other && (other.State != ServiceState.Started || (Board.IsParked(other.Name) && !Board.MayRun(other))));

    /// <summary>True if a dependency that does not run has a lower priority, and may get a node only for this service's sake.</summary>
    public bool LendsPriority => HardDependencies
        .Reach(Record.Name, name => Board.Situation.Configuration.FindService(name)?.Needs ?? [], passes: null)
        .Any(needed => Board.Find(needed) is { State: not ServiceState.Started }
            && Board.Situation.Configuration.FindService(needed)?.Priority > Definition.Priority);

    /// <summary>Its node in the layout that corrects the first choice; null if it has none there, or if that choice stands.</summary>
    public NodeName? LayoutNode => Board.Layout is { } layout && layout.TryGetNode(Record.Name, out NodeName? node) ? node : null;

    /// <summary>The plan to wait for a node that other services are going to leave; null if there is no such node.</summary>
    public ServicePlan? AwaitRoom(Func<string, ServicePlan> wait)
    {
        if ((Board.Layout?.TryGetNode(Record.Name, out _) == true ? LayoutNode : Board.Eviction?.MakeRoom(this)) is not { } node)
        {
            return null;
        }

        string? objection = Scores[Board.IndexOf(node)].Objection;
        string reason = Room.IsLacking(objection)
            ? $"it waits until other services have left {node} to make room" : $"waiting to start on {node}: {objection}";
        return wait(reason) with { AwaitedNode = node };
    }

    public (ResultCode Result, string Reason) WhyNobody()
    {
        bool anyLegal = Scores.Any(score => score.Score > Score.Illegal);
        if (!anyLegal && Definition.InClone?.Node is { } own)
        {
            string state = Membership.IsDrained(own) ? Membership.WhyDrained(own) : Membership.WhyUnhealthy(own) ?? "is not online";
            return (ResultCode.Domain, $"{own} {state}");
        }

        FailoverDomain? domain = FailoverDomainScore.DomainOf(Definition, Board.Situation.Configuration);
        string[] unhealthy = [.. Scores.Select(score => score.Node)
            .Where(node => Membership.WhyUnhealthy(node) is not null && FailoverDomainScore.Allows(domain, node))
            .Select(node => $"{node} {Membership.WhyUnhealthy(node)}")];
        if (!anyLegal && unhealthy.Length > 0)
        {
            return (ResultCode.Domain, $"no node can take it: {string.Join("; ", unhealthy)}");
        }

        if (!anyLegal)
        {
            return (ResultCode.Domain, domain is { IsRestricted: true }
                ? domain.Members.Any(member => Membership.IsOnline(member.Node))
                    ? "restricted domain unavailable: its online nodes are drained or shutting down"
                    : "restricted domain unavailable: no node that may run it is online"
                : Scores.Any(score => Membership.IsDrained(score.Node)) ? "all online nodes are drained or shutting down"
                : "no node is online");
        }

        if (Arrangements.NoteOf(Record.Name) is { Length: > 0 } note)
        {
            bool lacksOnlyRoom = Scores.All(score => score.Score == Score.Illegal || Room.IsLacking(score.Objection));
            return (ResultCode.Depend, $"no node can take it: {(lacksOnlyRoom ? "" : $"{note}; ")}{Objections()}");
        }

        if (Record.Hold is { } hold)
        {
            return (ResultCode.Fail, $"no node can take it: {Objections()}; disable it to retry the stop, "
                + $"or check {hold.Node} and confirm (quorate disable {Record.Name} --confirm-stopped {hold.Node})");
        }

        if (NodeRequirements.AppliesTo(Definition) && Record.Journey?.Tried is null or [])
        {
            return (ResultCode.Depend, WhyRequirementsAreUnmet());
        }

        if (LacksRoom && Record.Journey?.Tried is null or [])
        {
            return (ResultCode.Depend, $"no node can take it: {Objections()}");
        }

        bool allExclusive = Scores.All(score => score.Score == Score.Illegal || NodeFilters.IsAboutExclusivity(score.Objection));
        return (allExclusive ? ResultCode.Exclusive : ResultCode.Fail, $"no node can take it: {Objections()}");
    }

    /// <summary>A service that is followed and runs nowhere is named once, and not for each node.</summary>
    private string WhyRequirementsAreUnmet() =>
        Definition.Hosts.FirstOrDefault(needed => needed.Hosts.All(host => Board.Find(host) is not { Owner: not null })) is { } missing
            ? $"it needs {missing.Target}, which is not started"
            : $"{(Definition.InClone is { IsRole: true } ? "no instance can be promoted" : "no node can take it")}: {Objections()}";

    public bool LacksRoom => Scores.Any(score => Room.IsLacking(score.Objection));

    public string Objections() =>
        string.Join("; ", Scores.Where(score => score.Objection is not null).Select(score => $"{score.Node}: {score.Objection}"));

    /// <summary>It is busy on its owner: what came up meanwhile is remembered, or a failback would be lost for good.</summary>
    public ServicePlan LeaveBusy(string reason) => LeaveAlone(reason) with { Newcomers = Arrivals };

    /// <summary>All nodes were weighed under the active rules, and it stays on its owner.</summary>
    public ServicePlan Settled(string reason) => LeaveAlone(reason) with { Newcomers = [], PlacedBy = Rules };

    public ServicePlan With(PlacementAction action, NodeName? node, string reason) => new()
    {
        Service = Record.Name,
        Action = action,
        Node = node,
        Scores = Scores,
        Reason = reason,
        PlacedBy = Record is { State: ServiceState.Started, PlacedBy: null } ? Rules : null,
    };

    public ServicePlan LeaveAlone(string reason) => LeaveAlone(reason, Record.Owner);

    public ServicePlan LeaveAlone(string reason, NodeName? node) => With(PlacementAction.LeaveAlone, node, reason);

    public ServicePlan GaveUp(ResultCode result, string reason) => With(PlacementAction.GiveUp, null, reason) with { Result = result };

    public ServicePlan PutOn(NodeName node, PlacementAction action, string reason)
    {
        Board.Place(node, Definition, Record);
        reason = Standing == OwnerStanding.Online ? reason : Board.Layout?.ReasonToStart(Record.Name, node) ?? reason;
        ServicePlan plan = With(action, node, reason) with { StopsFirst = Record.Hold is not null && Change is { Down.IsEmpty: false } };
        return Record.Journey switch
        {
            // The node was chosen earlier. A later edit is weighed once the service runs.
            { Intent: Intent.Failback } => plan,
            { Intent: Intent.Restart or Intent.Recover } journey when journey.Target == node => plan,
            null when Record.StoppedFor?.Node == node => plan,
            // The newcomers are kept for another attempt, should a migration fail.
            null when Standing == OwnerStanding.Online => plan with { PlacedBy = Rules },
            _ => plan with { Newcomers = [], PlacedBy = Rules },
        };
    }

    /// <summary>It moves to a node.</summary>
    /// <param name="node">Where to.</param>
    /// <param name="reason">Why.</param>
    /// <param name="mustLeave">False for one that only would be better off there.</param>
    /// <remarks>Source: rgmanager.md 4.3, what can be migrated is.</remarks>
    public ServicePlan Moved(NodeName node, string reason, bool mustLeave = true)
    {
        bool isMigratory = Lifecycle.IsMigratory(Definition);
        return isMigratory && MustRest && IsAskedAgain
            ? LeaveBusy($"the last migration failed and will be retried: {reason}")
            : PutOn(node, isMigratory ? PlacementAction.Migrate : PlacementAction.Relocate, reason) with { MustLeave = mustLeave };
    }

    public ServicePlan Stopped(string reason)
    {
        Board.Remove(Definition, Record);
        return With(PlacementAction.Stop, null, reason);
    }
}
