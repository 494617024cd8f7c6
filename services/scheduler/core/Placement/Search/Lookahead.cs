using Quorate.Contracts;
using Quorate.Scheduler.Core.Placement.Constraints;
using Quorate.Scheduler.Core.Placement.State;

namespace Quorate.Scheduler.Core.Placement.Search;

/// <summary>Checks where the planner's first choice leads, and finds a better assignment if that leaves a service down.</summary>
/// <remarks>See <c>docs/decisions/0049-looking-ahead.md</c>.</remarks>
internal static class Lookahead
{
    /// <summary>Null if the first choice cannot strand a service, or if the assignment cannot be known yet.</summary>
    public static Assignment? Find(PlacementState state, List<ServicePlan> first, PlacementEvent cause, GroupPlacement groups)
    {
        if (state.Situation is not
            {
                IsFirstChoiceOnly: false,
                Configuration: { HasCompetition: true, ResourceManager.IsDisabled: false },
                Membership: { IsQuorate: true, IsLocked: false, IsMaintenance: false },
            } situation)
        {
            return null;
        }

        // Without capacities and exclusive services, named services compete only with those to which they are tied.
        bool isLocal = cause is PlacementEvent.ServicesNeedPlacement && state is { Capacity: null, Index.Exclusives: [] };
        List<ServiceRecord> unsettled =
        [
            .. isLocal ? state.Index.Unsettled.IntersectBy(first.Select(plan => plan.Service), record => record.Name)
                : state.Index.Unsettled,
            .. first.Concat(situation.Earlier.Values).Where(plan => plan.Interrupts).Select(plan => state.Find(plan.Service))
                .OfType<ServiceRecord>(),
        ];
        if (situation.Earlier.Count == 0 ? unsettled.TrueForAll(IsStarting) : unsettled.Count == 0)
        {
            return null;
        }

        Dictionary<ServiceName, ServicePlan> plans = new(situation.Earlier);
        first.ForEach(plan => plans.TryAdd(plan.Service, plan));
        HashSet<ServiceName> premature = [];
        Assignment assignment = Repaired(allowsMovers: true);
        if (assignment.Entries.Values.Any(AwaitsGroupSearch))
        {
            return null;
        }

        if (state.Displacement.Displaced.Values.Any(name =>
            assignment.Entries[name] is var entry && (!entry.IsPlaced || entry.Node != entry.First)))
        {
            // The exclusive service does not get the node for which it would displace another.
            return Repaired(allowsMovers: false);
        }

        // Group searches and evictions know nothing of followers and exclusivity, so their moves may gain nothing.
        premature.UnionWith(Forestalling(assignment).Where(groups.LeavesOut));
        return (groups.Movers.Count > 0 || premature.Count > 0 || EvictsAmongFollowers(assignment)) && !groups.MendsConstraint
            && Repaired(allowsMovers: false) is var unmoved && IsBetter(unmoved, assignment) ? unmoved : assignment;

        Assignment Repaired(bool allowsMovers)
        {
            EntryStates states = new(state, cause, groups, allowsMovers) { Premature = premature };
            Assignment built = new AssignmentBuilder(state, states, plans).Build(unsettled);
            new AssignmentRepair(built).Run();
            return built;
        }

        bool IsStarting(ServiceRecord record) => state.PlannedNodeOf(record) is not null && !state.MayRun(record)
            && situation.Configuration.TiedTo(record.Name).IsEmpty && state.Renames.OldRecordOf(record) is null;
    }

    /// <summary>True if the first plans do not lead to the assignment.</summary>
    public static bool Corrects(Assignment assignment, List<ServicePlan> first)
    {
        bool isStalled = !first.Exists(plan => plan.GivesNode || plan.Interrupts);

        // A dependent that becomes ready can take the node of a service whose start is put off. The nodes of the others were not
        // chosen for that outcome, and can then keep a further service down.
        bool isContested = assignment.Entries.Values.Where(entry => entry.IsLeftOut).ToList() is { Count: > 1 } leftOut
            && leftOut.Exists(entry => entry.StartsAhead > 0);
        return assignment.Entries.Values.Any(entry => !entry.IsFixed && Corrects(assignment, entry, isStalled, isContested));
    }

    /// <summary>The services that exclude an equally important follower, which is always planned after them.</summary>
    private static IEnumerable<ServiceName> Forestalling(Assignment assignment) =>
        from follower in assignment.Entries.Values
        where follower is { IsLeftOut: true, Hosts.Length: > 0, Plan.AwaitedNode: not null }
        from other in follower.Relations
        where other.Entry is { IsPlaced: true, Claim: Claim.Chosen } && other.Entry.Priority == follower.Priority
        select other.Entry.Record.Name;

    /// <summary>True if a follower has no node after an eviction of its host, or after one for another follower.</summary>
    private static bool EvictsAmongFollowers(Assignment assignment) => assignment.State.Eviction is { Evicted: { Count: > 0 } evicted }
        && assignment.Entries.Values.Any(entry => entry is { IsLeftOut: true, Hosts.Length: > 0 })
        && evicted.Any(pair => assignment.State.Configuration.FollowersOf(pair.Key).Any()
            || assignment.Entries.GetValueOrDefault(pair.Value) is { Hosts.Length: > 0 });

    /// <summary>After its stop, a group search moves other services for it. An assignment without it would give its place away.</summary>
    private static bool AwaitsGroupSearch(SearchEntry entry) => entry is
    {
        IsPlaced: false, IsFixed: false, Relations.Length: > 0, Record: { State: ServiceState.Stopping, Journey.Intent: Intent.Relocate },
    };

    private static bool Corrects(Assignment assignment, SearchEntry entry, bool isStalled, bool isContested) => entry.Plan switch
    {
        { GivesNode: true } => entry.Node != assignment.State.IndexOf(entry.Plan.Node),
        { Action: PlacementAction.Stop, StoppedFor: null } => entry.IsPlaced,
        _ when entry.IsRunning => !entry.IsAtHome,
        { AwaitedNode: not null } => !entry.IsPlaced || isStalled
            || (entry.Node != entry.First && (entry.Claim == Claim.Returning || (isContested && assignment.IsReady(entry)))),
        { Action: PlacementAction.GiveUp } => entry.IsPlaced,
        { HasNoNode: true } => entry.IsPlaced && assignment.IsReady(entry),
        _ => false,
    };

    /// <summary>More services of the highest priority that differs run; or else more relocations succeed, or fewer services move.</summary>
    private static bool IsBetter(Assignment one, Assignment other)
    {
        int gain = one.Entries.Values.Select(entry => (entry, Sign: -1)).Concat(other.Entries.Values.Select(entry => (entry, Sign: 1)))
            .Where(each => !each.entry.IsPlaced).GroupBy(each => (each.entry.Priority, each.entry.Claim > Claim.Returning))
            .OrderBy(equals => equals.Key).Select(equals => equals.Sum(each => each.Sign)).FirstOrDefault(sum => sum != 0);
        return gain != 0 ? gain > 0 : Cost(one).CompareTo(Cost(other)) < 0;

        static (int, int) Cost(Assignment assignment) => (
            assignment.Entries.Values.Count(entry =>
                entry.Record.Journey is { Intent: Intent.Relocate } journey && entry.Node == assignment.State.IndexOf(journey.Origin)),
            assignment.Entries.Values.Count(entry => entry is { IsRunning: true, IsAtHome: false }));
    }
}
