using Quorate.Contracts;
using Quorate.Model.Configuration;
using static Quorate.Scheduler.Core.Placement.Layouts.LayoutEntry;

namespace Quorate.Scheduler.Core.Placement.Layouts;

/// <summary>Derives from a service's record and its first plan what a search may do with it.</summary>
/// <param name="allowsMovers">False to disregard the moves and stops that are planned for the sake of other services.</param>
internal sealed class EntryStates(Board board, PlacementEvent cause, Arrangements arrangements, bool allowsMovers)
{
    /// <summary>The services whose planned starts give them no claim to their nodes.</summary>
    public HashSet<ServiceName> Premature { get; init; } = [];

    private MembershipView Membership => board.Situation.Membership;

    private ILookup<NodeName?, ServiceDefinition> StuckPrimaries => field ??= board.Census.Unsettled
        .Where(record => record.NoSuccessor is not null)
        .ToLookup(record => record.Owner, record => board.Situation.Configuration.ServicesByName[record.Name]);

    public void Read(LayoutEntry entry)
    {
        ServiceRecord record = entry.Record;
        NodeName? place = board.PlaceOf(record);
        if (board.Renames.OldRecordOf(record) is { } old)
        {
            Fix(entry, board.PlaceOf(old));
        }
        else if (board.IsParked(record.Name) || record.IsFrozen || (place is not null && !IsManageable(record, place.Value)))
        {
            bool isPlanned = entry.Plan is { GivesNode: true };
            Fix(entry, isPlanned ? entry.Plan?.Node : record.Receiver?.Node ?? place);
            entry.IsOff |= !isPlanned && record.State is not (ServiceState.Started or ServiceState.Starting or ServiceState.Migrating);
        }
        else if (record.Journey is { Intent: Intent.Disable } or ({ Intent: Intent.Stop } and not { RequestIds: [], IsOperators: false }))
        {
            Fix(entry, null);
        }
        else if (entry.Plan is { GivesNode: true } && board.Situation.Earlier.ContainsKey(record.Name))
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

        entry.IsRequested = record.Journey is { RequestIds.IsEmpty: false, Target: { } target } && entry.First == board.IndexOf(target);
    }

    private bool IsManageable(ServiceRecord record, NodeName place) =>
        record is { Owner: not null, Receiver: null, FailedMigration: null, Pending: null or { AwaitsFencing: false, Refusals: 0 } }
        && record.Journey is not { Intent: Intent.Migrate } && board.IndexOf(place) != Nowhere
        && Membership.OnlineIncarnation(place) == record.OwnerIncarnation;

    private void Fix(LayoutEntry entry, NodeName? node)
    {
        entry.Home = entry.First = board.IndexOf(node);
        (entry.IsFixed, entry.IsOff, entry.Claim) = (true, !entry.IsRunning, Claim.Running);
    }

    private void ReadOwned(LayoutEntry entry, NodeName owner)
    {
        (ServiceRecord record, ServicePlan? plan) = (entry.Record, entry.Plan);
        if (record is { State: not (ServiceState.Started or ServiceState.Starting), Journey: { } journey }
            && (journey.Target != owner || journey.HasTried(owner)))
        {
            entry.Claim = journey.Intent == Intent.Stop && record.StoppedFor is null ? Claim.Waiting : Claim.Returning;
            entry.First = board.IndexOf(journey.Target);
            return;
        }

        bool mayStay = plan?.NoSuccessor is not null || ((!Membership.IsDrained(owner) || StaysWithPrimary(entry, owner))
            && plan?.StoppedFor is null
            && FailoverDomainScore.Allows(FailoverDomainScore.DomainOf(entry.Definition, board.Situation.Configuration), owner)
            && NodeRequirements.ObjectionToStay(board, record) is null);
        bool isMover = mayStay && arrangements.Movers.Contains(record);
        bool givesWay = isMover || board.Displaced.ContainsKey(record) || board.Eviction?.Evicted.ContainsKey(record.Name) == true;
        NodeName? first = givesWay && !allowsMovers ? owner
            : plan?.Action == PlacementAction.Stop ? (!givesWay && AwaitsDependency(entry) ? owner : null)
            : FirstOf(entry) ?? (isMover && arrangements.TryGet(record.Name, out NodeName? arranged) ? arranged : owner);
        if (!mayStay
            || (entry.Definition.InClone is not null && !isMover && plan is { MustLeave: true } or { Action: PlacementAction.Stop }))
        {
            (entry.Claim, entry.First) = (Claim.Returning, first == owner ? Nowhere : board.IndexOf(first));
        }
        else if (entry.Definition.InClone is not null && !isMover && first == owner)
        {
            Fix(entry, owner);
        }
        else
        {
            (entry.Claim, entry.Home, entry.First) = (Claim.Running, board.IndexOf(owner), board.IndexOf(first));
            entry.IsGivingWay = first != owner && givesWay;
        }
    }

    /// <summary>It keeps its node until the search has shown that the dependency gets none.</summary>
    private bool AwaitsDependency(LayoutEntry entry) =>
        !board.Situation.Earlier.ContainsKey(entry.Record.Name) && Concern.IsAboutMissingDependency(entry.Plan?.Reason);

    /// <summary>A primary without a successor remains on a drained node, with the instances there and with its followers.</summary>
    private bool StaysWithPrimary(LayoutEntry entry, NodeName owner) => entry.Plan is not { Interrupts: true }
        && StuckPrimaries[owner].Any(role => entry.Definition.InClone is not null
            || Followers.Of(board, role).Exists(follower => follower.Record.Name == entry.Record.Name));

    private void ReadResting(LayoutEntry entry)
    {
        ServiceRecord record = entry.Record;
        if (entry.Plan is not { GivesNode: true } && !IsMeantToStart(entry))
        {
            Fix(entry, null);
            return;
        }

        entry.First = board.IndexOf(FirstOf(entry) ?? record.Journey?.Target);
        entry.Claim = record is { StoppedFor.HasReleasedRoom: false }
            or { Journey: { Intent: not Intent.Start } or { Target: not null, RequestIds: [] } }
            ? Claim.Returning
            : entry.First == Nowhere || Premature.Contains(record.Name) ? Claim.Waiting : Claim.Chosen;
    }

    private bool IsMeantToStart(LayoutEntry entry)
    {
        Case @case = new(board, entry.Record with { Owner = null }, entry.Definition, cause, []);
        return RestingServicePlanner.Resting(@case) is null
            && (entry.Record.Journey is { Target: not null, RequestIds: [] } || board.StillHeld(entry.Record, entry.Definition) is null)
            && (entry.Record is not { State: ServiceState.Disabled, Journey: not null } || @case.WaitsFor() is null || @case.LendsPriority);
    }

    private static NodeName? FirstOf(LayoutEntry entry) => entry.Plan is { GivesNode: true } ? entry.Plan.Node : entry.Plan?.AwaitedNode;
}
