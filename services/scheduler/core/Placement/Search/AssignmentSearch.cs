using Quorate.Scheduler.Core.Placement.Capacity;
using static Quorate.Scheduler.Core.Placement.Search.SearchEntry;

namespace Quorate.Scheduler.Core.Placement.Search;

/// <summary>What one search may do to other services.</summary>
/// <param name="Depth">The longest chain of services of which each takes the node of the next.</param>
/// <param name="DropsFrom">Services of this rank or a less important one may be left without a node.</param>
/// <param name="Disturbances">How many running services of such a rank and of a lower priority may have to leave their nodes.</param>
/// <param name="MayStop">False if each of those must get another node.</param>
/// <param name="MayReturn">False if no relocation may end where it began.</param>
/// <param name="KeepsPlans">True if the starts and moves of the first choice must stand.</param>
/// <param name="Supplants">True if exclusive services that do not run yet may lose their nodes to one with a lower number.</param>
/// <param name="MovesRestarting">True if running services that restart anyway may get other nodes.</param>
internal readonly record struct SearchLimits(
    int Depth, long DropsFrom = long.MaxValue, int Disturbances = 0, bool MayStop = false, bool MayReturn = true, bool KeepsPlans = false,
    bool Supplants = false, bool MovesRestarting = false);

/// <summary>Finds a node for one service and for all that it needs, by backtracking.</summary>
/// <remarks>
/// The search puts a service on a node, takes off what is in the way, and places that in turn. It decides each service at most once in a
/// branch, and touches only those that a conflict leads to, so its cost does not follow the size of the cluster.
/// </remarks>
internal sealed class AssignmentSearch(Assignment assignment, SearchEntry seeker, SearchLimits limits, int stepsMax)
{
    /// <summary>The most decisions in one branch, which bounds the recursion.</summary>
    private const int DecisionsMax = 200;

    /// <summary>Testing a node is one step. Changing the assignment takes about as long as this many.</summary>
    private const int StepsPerDecision = 10;

    private readonly Stack<(SearchEntry Entry, int Node, bool IsDecided, int Disturbed)> _trail = [];
    private int _disturbed;
    private int _nesting;

    public int Steps { get; private set; }

    /// <summary>True if a bound ended the search, so that a failure proves nothing.</summary>
    public bool IsCutShort { get; private set; }

    /// <summary>True if a greater <see cref="SearchLimits.Depth"/> could find more.</summary>
    public bool ReachedDepth { get; private set; }

    /// <summary>The assignment changes only if the result is true and <paramref name="keepsResult"/> is.</summary>
    public bool Run(bool keepsResult = true)
    {
        bool isFound = Solve(new(seeker, 0, null));
        UndoTo(isFound && keepsResult ? _trail.Count : 0);
        foreach ((SearchEntry entry, int node, _, _) in _trail)
        {
            entry.IsDecided = false;
            entry.LacksSupport &= node == entry.Node;
            entry.GivesWayTo = node != Nowhere && node != entry.Node ? seeker : entry.GivesWayTo;
        }

        seeker.LacksSupport &= !(isFound && keepsResult);
        return isFound;
    }

    private bool Solve(Goal? goal)
    {
        if (goal is null)
        {
            return true;
        }

        Steps += StepsPerDecision;
        IsCutShort |= Steps > stepsMax || _nesting == DecisionsMax;
        if (IsCutShort || goal.Entry.IsOff)
        {
            return false;
        }

        int mark = _trail.Count;
        _nesting++;
        bool isSolved = !goal.Entry.IsPlaced ? Place(goal)
            : goal.Only != Nowhere && goal.Only != goal.Entry.Node ? Displace(goal.Entry, goal, goal)
            : goal.Entry.IsFixed ? Solve(goal.Next)
            : goal.IsArriving ? Clear(goal)
            : Support(goal);
        _nesting--;
        UndoTo(isSolved ? _trail.Count : mark);
        return isSolved;
    }

    /// <summary>Tries the nodes on which the service fits, and then those on which others are in the way.</summary>
    private bool Place(Goal goal)
    {
        SearchEntry entry = goal.Entry;
        if (limits.Disturbances > 0 && entry is { MayDisturb: false, First: Nowhere, IsRunning: false })
        {
            return false;
        }

        (int mark, int nodes) = (_trail.Count, assignment.State.Nodes.Length);
        Steps += nodes;
        ReachedDepth |= goal.Depth >= limits.Depth;
        if (goal.Depth >= limits.Depth && !FitsAnywhere(goal, nodes))
        {
            return false;
        }

        Steps += entry.Eligible is null ? nodes * StepsPerDecision : 0;
        int origin = assignment.State.IndexOf(entry.Record.Journey?.Origin);
        for (int pass = 0; pass < (entry.Hosts.Length > 0 ? 4 : 2); pass += goal.Depth < limits.Depth ? 1 : 2)
        {
            foreach (int node in EligibleNodes.Of(assignment, entry))
            {
                if (!IsCutShort && goal.Allows(node) && PassOf(entry, node) == pass && HonorsCommand(entry, node, origin))
                {
                    Set(entry, node, isDecided: true);
                    if (Solve(goal with { IsArriving = true }))
                    {
                        return true;
                    }

                    UndoTo(mark);
                }
            }
        }

        return false;
    }

    /// <summary>A follower goes to its hosts before it makes them take another node.</summary>
    private int PassOf(SearchEntry entry, int node) => (assignment.HasHosts(entry, node) ? 0 : 2) + (assignment.Fits(entry, node) ? 0 : 1);

    private bool FitsAnywhere(Goal goal, int nodes)
    {
        for (int node = 0; node < nodes; node++)
        {
            if (goal.Allows(node) && assignment.Fits(goal.Entry, node))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>A relocation turns back for a service that it would stop. A requested node yields only to a higher priority.</summary>
    private bool HonorsCommand(SearchEntry entry, int node, int origin) => node == entry.First
        || (node == origin && !limits.MayReturn ? false
            : !entry.IsRequested || entry == seeker || entry.Priority > seeker.Priority || seeker.Claim <= Claim.Returning);

    /// <summary>Takes off the services that are in the way of one that has just been placed.</summary>
    private bool Clear(Goal goal)
    {
        (SearchEntry entry, int node) = (goal.Entry, goal.Entry.Node);
        if (Assignment.Opponent(entry, node) is { } opponent)
        {
            return Displace(opponent, goal, goal);
        }

        if (assignment.BreaksExclusivity(entry, node))
        {
            return assignment.ResidentsOf(node).Find(other => other != entry && other.Definition.InClone is null
                && other.Definition.Exclusive + (long)entry.Definition.Exclusive > 0) is { } other && Displace(other, goal, goal);
        }

        return assignment.Shortage(entry, node) is { } lack ? MakeRoom(goal, lack) : Support(goal);
    }

    private bool MakeRoom(Goal goal, Demand lack)
    {
        List<(SearchEntry Entry, long Amount)> users = [];
        long available = 0;
        foreach (SearchEntry resident in assignment.ResidentsOf(goal.Entry.Node))
        {
            Steps++;
            foreach (Demand demand in resident.Demands)
            {
                if (demand.Supply.Index == lack.Supply.Index && MayLeave(resident))
                {
                    users.Add((resident, demand.Value));
                    available += demand.Value;
                }
            }
        }

        if (available < lack.Value)
        {
            return false;
        }

        Steps += users.Count * StepsPerDecision;
        foreach ((SearchEntry user, long amount) in users.OrderBy(user =>
            (user.Entry.IsAtHome, -user.Entry.Rank, limits.MayStop && user.Amount < lack.Value, user.Amount, user.Entry.Record.Name)))
        {
            if (IsCutShort || available < lack.Value)
            {
                return false;
            }

            if (Displace(user, goal, goal))
            {
                return true;
            }

            // All assignments in which this service leaves have been tried.
            Set(user, user.Node, isDecided: true);
            available -= amount;
        }

        return false;
    }

    /// <summary>Goes on with the hosts and dependencies of a placed service.</summary>
    private bool Support(Goal goal)
    {
        (SearchEntry entry, Goal? next) = (goal.Entry, goal.Next);
        foreach ((SearchEntry needed, bool isHard) in entry.Needs)
        {
            next = (isHard || !entry.IsAtHome) && !IsProvided(needed) ? new(needed, goal.Depth, next) : next;
        }

        foreach (SearchEntry[] hosts in entry.Hosts)
        {
            if (assignment.HostFor(hosts, entry.Node) is not { } host)
            {
                return false;
            }

            next = host.Node == entry.Node && IsProvided(host) ? next : new(host, goal.Depth, next) { Only = entry.Node };
        }

        return Solve(next);
    }

    private static bool IsProvided(SearchEntry needed) => needed is { IsPlaced: true, IsOff: false, LacksSupport: false };

    /// <summary>Takes a service off its node for a goal, and goes on with the search.</summary>
    private bool Displace(SearchEntry entry, Goal cause, Goal? next)
    {
        int mark = _trail.Count;
        ReachedDepth |= cause.Depth >= limits.Depth;
        if (cause.Depth < limits.Depth && TakeOff(entry, cause, ref next) && Solve(next))
        {
            return true;
        }

        UndoTo(mark);
        return false;
    }

    /// <summary>Its followers leave with it. Those that may not be left without a node become goals.</summary>
    private bool TakeOff(SearchEntry entry, Goal cause, ref Goal? next)
    {
        if (!MayLeave(entry))
        {
            return false;
        }

        int node = entry.Node;
        List<SearchEntry> affected = WithDependents(entry, onlyStopping: false);
        if (IsSettled(entry) && affected.Exists(other => IsSettled(other) && !MayDisturb(other)))
        {
            return false;
        }

        if (affected.TrueForAll(other => other == seeker || Yields(other))
            && WithDependents(entry, onlyStopping: true) is var stopping && stopping.TrueForAll(MayDrop))
        {
            stopping.ForEach(other => Set(other, Nowhere, isDecided: false));
            return _disturbed <= limits.Disturbances;
        }

        foreach (SearchEntry follower in entry.Dependents)
        {
            if (follower.Node == node && follower.Follows(entry) && !TakeOff(follower, cause, ref next))
            {
                return false;
            }
        }

        Set(entry, Nowhere, isDecided: false);

        // The followers of an instance can use another one.
        next = entry.Definition.InClone is { IsRole: false } && MayDrop(entry) ? next
            : new(entry, cause.Depth + 1, next) { Not = node, Only = cause.Entry == entry ? cause.Only : Nowhere };
        return _disturbed <= limits.Disturbances;
    }

    /// <summary>A soft dependent that runs protects a dependency only if that has not been down.</summary>
    /// <param name="onlyStopping">True leaves out the soft dependents that run, because they can keep running.</param>
    private List<SearchEntry> WithDependents(SearchEntry entry, bool onlyStopping)
    {
        List<SearchEntry> all = [entry];
        HashSet<SearchEntry>? seen = null;
        for (int index = 0; index < all.Count; index++)
        {
            foreach (SearchEntry dependent in all[index].Dependents)
            {
                Steps++;
                if (dependent.IsPlaced && (all[index].Definition.InClone?.Node is null || dependent.Node == all[index].Node)
                    && !((onlyStopping || all[index].Claim > Claim.Returning) && dependent.IsAtHome
                        && dependent.Needs.Contains((all[index], false)) && !dependent.Follows(all[index]))
                    && (seen ??= [entry]).Add(dependent))
                {
                    all.Add(dependent);
                }
            }
        }

        return all;
    }

    private bool IsSettled(SearchEntry entry) => entry.IsAtHome && !(limits.MovesRestarting && entry.RestartsAnyway);

    private bool MayLeave(SearchEntry entry) => entry is { IsFixed: false, IsDecided: false } && (!IsSettled(entry) || MayDisturb(entry))
        && !(limits.KeepsPlans && entry.Plan is { GivesNode: true });

    private bool MayDisturb(SearchEntry entry) => limits.Disturbances > 0 && entry is { IsFixed: false, Definition.InClone: null }
        && entry.Priority > seeker.Priority && Outranks(entry);

    private bool MayDrop(SearchEntry entry) => entry is { IsFixed: false, IsDecided: false } && Yields(entry)
        && (!entry.IsRunning || (limits.MayStop && MayDisturb(entry)));

    /// <summary>A service without a priority does not lose a node that it has, or is returning to, to a higher priority.</summary>
    private bool Outranks(SearchEntry entry) => entry.Rank >= limits.DropsFrom
        && !(entry is { Definition.HasDefaultPriority: true, Claim: <= Claim.Returning } && entry.Priority > seeker.Priority);

    private bool Yields(SearchEntry entry) => Outranks(entry)
        || (limits.Supplants && entry.Claim >= Claim.Chosen && entry.Node == seeker.Node
            && entry.Definition.Exclusive > seeker.Definition.Exclusive);

    private void Set(SearchEntry entry, int node, bool isDecided)
    {
        _trail.Push((entry, entry.Node, entry.IsDecided, _disturbed));
        _disturbed += IsSettled(entry) && node != entry.Home ? 1 : 0;
        entry.IsDecided = isDecided;
        assignment.Put(entry, node);
    }

    private void UndoTo(int mark)
    {
        while (_trail.Count > mark)
        {
            (SearchEntry entry, int node, bool isDecided, _disturbed) = _trail.Pop();
            entry.IsDecided = isDecided;
            assignment.Put(entry, node);
        }
    }

    /// <summary>A service that must run, in a list of such.</summary>
    private sealed record Goal(SearchEntry Entry, int Depth, Goal? Next)
    {
        public int Only { get; init; } = Nowhere;

        public int Not { get; init; } = Nowhere;

        /// <summary>True if it has just been placed, and others may still be in its way.</summary>
        public bool IsArriving { get; init; }

        public bool Allows(int node) => node != Not && (Only == Nowhere || node == Only);
    }
}
