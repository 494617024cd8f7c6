using Quorate.Contracts;

namespace Quorate.Scheduler.Core.Placement.Layouts;

/// <summary>Checks where the planner's first choice leads, and finds a better layout if that leaves a service down.</summary>
/// <remarks>See <c>docs/decisions/0049-looking-ahead.md</c>.</remarks>
internal static class Lookahead
{
    /// <summary>Null if the first choice cannot strand a service, or if the layout cannot be known yet.</summary>
    public static Layout? Find(Board board, List<ServicePlan> first, PlacementEvent cause, Arrangements arrangements)
    {
        if (board.Situation is not
            {
                IsFirstChoiceOnly: false,
                Configuration: { HasCompetition: true, ResourceManager.IsDisabled: false },
                Membership: { IsQuorate: true, IsLocked: false, IsMaintenance: false },
            } situation)
        {
            return null;
        }

        // Without capacities and exclusive services, named services compete only with those to which they are tied.
        bool isLocal = cause is PlacementEvent.ServicesNeedPlacement && board is { Room: null, Census.Exclusives: [] };
        List<ServiceRecord> unsettled =
        [
            .. isLocal ? board.Census.Unsettled.IntersectBy(first.Select(plan => plan.Service), record => record.Name)
                : board.Census.Unsettled,
            .. first.Concat(situation.Earlier.Values).Where(plan => plan.Interrupts).Select(plan => board.Find(plan.Service))
                .OfType<ServiceRecord>(),
        ];
        if (situation.Earlier.Count == 0 ? unsettled.TrueForAll(IsStarting) : unsettled.Count == 0)
        {
            return null;
        }

        Dictionary<ServiceName, ServicePlan> plans = new(situation.Earlier);
        first.ForEach(plan => plans.TryAdd(plan.Service, plan));
        HashSet<ServiceName> premature = [];
        Layout layout = Repaired(allowsMovers: true);
        if (layout.Entries.Values.Any(AwaitsArrangement))
        {
            return null;
        }

        if (board.Displaced.Values.Any(name => layout.Entries[name] is var entry && (!entry.IsPlaced || entry.Node != entry.First)))
        {
            // The exclusive service does not get the node for which it would displace another.
            return Repaired(allowsMovers: false);
        }

        // Arrangements and evictions know nothing of followers and exclusivity, so their moves may gain nothing.
        premature.UnionWith(Forestalling(layout).Where(arrangements.LeavesOut));
        return (arrangements.Movers.Count > 0 || premature.Count > 0 || EvictsAmongFollowers(layout)) && !arrangements.MendsConstraint
            && Repaired(allowsMovers: false) is var unmoved && IsBetter(unmoved, layout) ? unmoved : layout;

        Layout Repaired(bool allowsMovers)
        {
            EntryStates states = new(board, cause, arrangements, allowsMovers) { Premature = premature };
            Layout read = new LayoutReader(board, states, plans).Read(unsettled);
            new LayoutRepair(read).Run();
            return read;
        }

        bool IsStarting(ServiceRecord record) => board.PlannedNodeOf(record) is not null && !board.MayRun(record)
            && situation.Configuration.TiedTo(record.Name).IsEmpty && board.Renames.OldRecordOf(record) is null;
    }

    /// <summary>True if the first plans do not lead to the layout.</summary>
    public static bool Corrects(Layout layout, List<ServicePlan> first)
    {
        bool isStalled = !first.Exists(plan => plan.GivesNode || plan.Interrupts);

        // A dependent that becomes ready can take the node of a service whose start is put off. The nodes of the others were not
        // chosen for that outcome, and can then keep a further service down.
        bool isContested = layout.Entries.Values.Where(entry => entry.IsLeftOut).ToList() is { Count: > 1 } leftOut
            && leftOut.Exists(entry => entry.StartsAhead > 0);
        return layout.Entries.Values.Any(entry => !entry.IsFixed && Corrects(layout, entry, isStalled, isContested));
    }

    /// <summary>The services that exclude an equally important follower, which is always planned after them.</summary>
    private static IEnumerable<ServiceName> Forestalling(Layout layout) =>
        from follower in layout.Entries.Values
        where follower is { IsLeftOut: true, Hosts.Length: > 0, Plan.AwaitedNode: not null }
        from other in follower.Relations
        where other.Entry is { IsPlaced: true, Claim: Claim.Chosen } && other.Entry.Priority == follower.Priority
        select other.Entry.Record.Name;

    /// <summary>True if a follower has no node after an eviction of its host, or after one for another follower.</summary>
    private static bool EvictsAmongFollowers(Layout layout) => layout.Board.Eviction is { Evicted: { Count: > 0 } evicted }
        && layout.Entries.Values.Any(entry => entry is { IsLeftOut: true, Hosts.Length: > 0 })
        && evicted.Any(pair => layout.Board.Situation.Configuration.FollowersOf(pair.Key).Any()
            || layout.Entries.GetValueOrDefault(pair.Value) is { Hosts.Length: > 0 });

    /// <summary>After its stop, an arrangement moves other services for it. A layout without it would give its place away.</summary>
    private static bool AwaitsArrangement(LayoutEntry entry) => entry is
    {
        IsPlaced: false, IsFixed: false, Relations.Length: > 0, Record: { State: ServiceState.Stopping, Journey.Intent: Intent.Relocate },
    };

    private static bool Corrects(Layout layout, LayoutEntry entry, bool isStalled, bool isContested) => entry.Plan switch
    {
        { GivesNode: true } => entry.Node != layout.Board.IndexOf(entry.Plan.Node),
        { Action: PlacementAction.Stop, StoppedFor: null } => entry.IsPlaced,
        _ when entry.IsRunning => !entry.IsAtHome,
        { AwaitedNode: not null } => !entry.IsPlaced || isStalled
            || (entry.Node != entry.First && (entry.Claim == Claim.Returning || (isContested && layout.IsReady(entry)))),
        { Action: PlacementAction.GiveUp } => entry.IsPlaced,
        { HasNoNode: true } => entry.IsPlaced && layout.IsReady(entry),
        _ => false,
    };

    /// <summary>More services of the highest priority that differs run; or else more relocations succeed, or fewer services move.</summary>
    private static bool IsBetter(Layout one, Layout other)
    {
        int gain = one.Entries.Values.Select(entry => (entry, Sign: -1)).Concat(other.Entries.Values.Select(entry => (entry, Sign: 1)))
            .Where(each => !each.entry.IsPlaced).GroupBy(each => (each.entry.Priority, each.entry.Claim > Claim.Returning))
            .OrderBy(equals => equals.Key).Select(equals => equals.Sum(each => each.Sign)).FirstOrDefault(sum => sum != 0);
        return gain != 0 ? gain > 0 : Cost(one).CompareTo(Cost(other)) < 0;

        static (int, int) Cost(Layout layout) => (
            layout.Entries.Values.Count(entry =>
                entry.Record.Journey is { Intent: Intent.Relocate } journey && entry.Node == layout.Board.IndexOf(journey.Origin)),
            layout.Entries.Values.Count(entry => entry is { IsRunning: true, IsAtHome: false }));
    }
}
