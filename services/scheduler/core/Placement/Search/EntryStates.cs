using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core.Placement.Clones;
using Quorate.Scheduler.Core.Placement.Constraints;
using Quorate.Scheduler.Core.Placement.Planners;
using Quorate.Scheduler.Core.Placement.Rules;
using Quorate.Scheduler.Core.Placement.State;
using static Quorate.Scheduler.Core.Placement.Search.SearchEntry;

namespace Quorate.Scheduler.Core.Placement.Search;

/// <summary>Derives from a service's record and its first plan what a search may do with it.</summary>
/// <param name="allowsMovers">False to disregard the moves and stops that are planned for the sake of other services.</param>
internal sealed class EntryStates(PlacementState state, PlacementEvent cause, GroupPlacement groups, bool allowsMovers)
{
    /// <summary>The services whose planned starts give them no claim to their nodes.</summary>
    public HashSet<ServiceName> Premature { get; init; } = [];

    private MembershipView Membership => state.Membership;

    private ILookup<NodeName?, ServiceDefinition> StuckPrimaries => field ??= state.Index.Unsettled
        .Where(record => record.NoSuccessor is not null)
        .ToLookup(record => record.Owner, record => state.Configuration.ServicesByName[record.Name]);

    public void Read(SearchEntry entry)
    {
        ServiceRecord record = entry.Record;
        NodeName? place = state.PresentNodeOf(record);
        if (state.Renames.OldRecordOf(record) is { } old)
        {
            Fix(entry, state.PresentNodeOf(old));
        }
        else if (!state.IsManaged(record) || (place is not null && !IsManageable(record, place.Value)))
        {
            bool isPlanned = entry.Plan is { GivesNode: true };
            Fix(entry, isPlanned ? entry.Plan?.Node : record.Receiver?.Node ?? place);
            entry.IsOff |= !isPlanned && record.State is not (ServiceState.Started or ServiceState.Starting or ServiceState.Migrating);
        }
        else if (record.Journey is { Intent: Intent.Disable } or ({ Intent: Intent.Stop } and not { RequestIds: [], IsOperators: false }))
        {
            Fix(entry, null);
        }
        else if (entry.Plan is { GivesNode: true } && state.Situation.Earlier.ContainsKey(record.Name))
        {
            Fix(entry, entry.Plan.Node);
        }
        else if (place is { } owner)
        {
            ReadOwned(entry, owner);
        }
        else
        {
            ReadResting(entry);
        }

        entry.IsRequested = record.Journey is { RequestIds.IsEmpty: false, Target: { } target } && entry.First == state.IndexOf(target);
    }

    private bool IsManageable(ServiceRecord record, NodeName place) =>
        record is { Owner: not null, Receiver: null, FailedMigration: null, Pending: null or { AwaitsFencing: false, Refusals: 0 } }
        && record.Journey is not { Intent: Intent.Migrate } && state.IndexOf(place) != Nowhere
        && Membership.OnlineIncarnation(place) == record.OwnerIncarnation;

    private void Fix(SearchEntry entry, NodeName? node)
    {
        entry.Home = entry.First = state.IndexOf(node);
        (entry.IsFixed, entry.IsOff, entry.Claim) = (true, !entry.IsRunning, Claim.Running);
    }

    private void ReadOwned(SearchEntry entry, NodeName owner)
    {
        (ServiceRecord record, ServicePlan? plan) = (entry.Record, entry.Plan);
        if (record is { State: not (ServiceState.Started or ServiceState.Starting), Journey: { } journey }
            && (journey.Target != owner || journey.HasTried(owner)))
        {
            entry.Claim = journey.Intent == Intent.Stop && record.StoppedFor is null ? Claim.Waiting : Claim.Returning;
            entry.First = state.IndexOf(journey.Target);
            return;
        }

        bool mayStay = plan?.NoSuccessor is not null || ((!Membership.IsDrained(owner) || StaysWithPrimary(entry, owner))
            && plan?.StoppedFor is null
            && FailoverDomainScore.Allows(state.Configuration, entry.Definition, owner)
            && NodeRequirements.ObjectionToStay(state, record) is null);
        bool isMover = mayStay && groups.Movers.Contains(record);
        bool givesWay = isMover || state.Displacement.Displaced.ContainsKey(record)
            || state.Eviction?.Evicted.ContainsKey(record.Name) == true;
        NodeName? first = givesWay && !allowsMovers ? owner
            : plan?.Action == PlacementAction.Stop ? (!givesWay && AwaitsDependency(entry) ? owner : null)
            : FirstOf(entry) ?? (isMover ? groups.NodeOf(record.Name) : owner);
        if (!mayStay
            || (entry.Definition.InClone is not null && !isMover && plan is { MustLeave: true } or { Action: PlacementAction.Stop }))
        {
            (entry.Claim, entry.First) = (Claim.Returning, first == owner ? Nowhere : state.IndexOf(first));
        }
        else if (entry.Definition.InClone is not null && !isMover && first == owner)
        {
            Fix(entry, owner);
        }
        else
        {
            (entry.Claim, entry.Home, entry.First) = (Claim.Running, state.IndexOf(owner), state.IndexOf(first));
            entry.IsGivingWay = first != owner && givesWay;
        }
    }

    /// <summary>It keeps its node until the search has shown that the dependency gets none.</summary>
    private bool AwaitsDependency(SearchEntry entry) =>
        !state.Situation.Earlier.ContainsKey(entry.Record.Name) && DependencyRules.IsAboutMissingDependency(entry.Plan?.Reason);

    /// <summary>A primary without a successor remains on a drained node, with the instances there and with its followers.</summary>
    private bool StaysWithPrimary(SearchEntry entry, NodeName owner) => entry.Plan is not { Interrupts: true }
        && StuckPrimaries[owner].Any(role => entry.Definition.InClone is not null
            || Followers.Of(state, role).Exists(follower => follower.Record.Name == entry.Record.Name));

    private void ReadResting(SearchEntry entry)
    {
        ServiceRecord record = entry.Record;
        if (entry.Plan is not { GivesNode: true } && !IsMeantToStart(entry))
        {
            Fix(entry, null);
            return;
        }

        entry.First = state.IndexOf(FirstOf(entry) ?? record.Journey?.Target);
        entry.Claim = record is { StoppedFor.HasReleasedRoom: false }
            or { Journey: { Intent: not Intent.Start } or { Target: not null, RequestIds: [] } }
            ? Claim.Returning
            : entry.First == Nowhere || Premature.Contains(record.Name) ? Claim.Waiting : Claim.Chosen;
    }

    private bool IsMeantToStart(SearchEntry entry)
    {
        ServiceContext context = new(state, entry.Record with { Owner = null }, entry.Definition, cause, []);
        return StartPlanner.PlanToStayDown(context) is null
            && (entry.Record.Journey is { Target: not null, RequestIds: [] } || state.Held.WaitOf(entry.Record, entry.Definition) is null)
            && (entry.Record is not { State: ServiceState.Disabled, Journey: not null }
                || DependencyRules.Awaited(context) is null || DependencyRules.LendsPriority(context));
    }

    private static NodeName? FirstOf(SearchEntry entry) => entry.Plan is { GivesNode: true } ? entry.Plan.Node : entry.Plan?.AwaitedNode;
}
