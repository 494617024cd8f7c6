using Quorate.Contracts;
using static Quorate.Scheduler.Core.Placement.Search.SearchEntry;

namespace Quorate.Scheduler.Core.Placement.Search;

/// <summary>Adds the services that an assignment lacks, the most important first, each at the least cost to the others.</summary>
/// <remarks>A service brings along all that it needs, which thereby has its rank, but only if the service itself can run.</remarks>
internal sealed class AssignmentRepair(Assignment assignment)
{
    /// <summary>The most steps of one search.</summary>
    private const int SearchStepsMax = 50_000;

    /// <summary>The most steps of all searches for one plan, beside <see cref="StepsPerCandidate"/>.</summary>
    private const int PlanStepsMax = 200_000;

    /// <summary>Further steps for each node and each service that does not run.</summary>
    private const int StepsPerCandidate = 4;

    /// <summary>The most steps of the first search for each service, which displaces nothing and is never skipped.</summary>
    private const int FitStepsMax = 5_000;

    private const int Unlimited = int.MaxValue;

    private readonly List<SearchEntry> _entries = [.. assignment.Entries.Values.Where(entry => !entry.IsFixed)];

    /// <summary>Services without ties for which nothing was found in the present assignment.</summary>
    private readonly List<SearchEntry> _failed = [];

    private readonly int _usableNodes = assignment.State.Nodes.Count(node => assignment.State.Membership.CanStartOn(node.Name));
    private long[] _ranks = [];
    private long _stepsLeft;

    public void Run()
    {
        _stepsLeft = PlanStepsMax + ((long)StepsPerCandidate * assignment.State.Nodes.Length * _entries.Count(entry => !entry.IsRunning));
        _ranks = [.. _entries.Select(entry => entry.Rank).Distinct().OrderDescending()];
        MarkHopeless();
        _entries.FindAll(entry => entry.IsHopeless).ForEach(Abandon);
        MarkUnsupported();
        foreach (IGrouping<long, SearchEntry> equals in _entries.GroupBy(entry => entry.Rank).OrderBy(group => group.Key))
        {
            List<SearchEntry> missing = [.. equals.Where(IsMissing)
                .OrderBy(entry => entry.StartsAhead)
                .ThenBy(entry => entry.Definition.Exclusive is > 0 and int number ? number : Unlimited)
                .ThenBy(entry => assignment.State.Configuration.PreferenceDepthOf(entry.Record.Name) ?? 0)
                .ThenBy(entry => assignment.State.Configuration.PositionOf(entry.Record.Name))];
            ILookup<bool, SearchEntry> byPlaced = missing.Where(entry => !entry.IsHopeless).ToLookup(entry => entry.IsPlaced);
            AdmitAll([.. byPlaced[true]]);
            AdmitAll([.. byPlaced[false]]);
            YieldToReady([.. byPlaced[false]]);
        }

        _entries.Where(entry => entry is { IsRunning: true, IsAtHome: false }).OrderBy(entry => entry.Rank).ToList().ForEach(Spare);
    }

    private static bool IsMissing(SearchEntry entry) => !entry.IsPlaced || entry.LacksSupport;

    /// <summary>Marks the services that have no node whatever the others do, or need such a service, or need each other.</summary>
    private void MarkHopeless()
    {
        foreach (SearchEntry entry in assignment.Entries.Values)
        {
            entry.IsHopeless = entry.IsOff || entry is { IsTied: true, IsFixed: false };
        }

        Queue<SearchEntry> next = new(_entries.Where(entry => entry.IsHopeless));
        while (next.TryDequeue(out SearchEntry? entry))
        {
            if (entry is { IsOff: false, IsHopeless: true }
                && entry.Needs.All(need => !need.Entry.IsHopeless || (entry.IsRunning && !need.IsHard))
                && entry.Hosts.All(hosts => !hosts.All(host => host.IsHopeless || CannotJoin(entry, host)))
                && (entry.IsPlaced || EligibleNodes.Of(assignment, entry).Length > 0))
            {
                entry.IsHopeless = false;
                entry.StartsAhead = entry.Needs.Select(need => StartsUntil(need.Entry))
                    .Concat(entry.Hosts.Select(hosts => StartsUntilHosted(entry, hosts))).DefaultIfEmpty().Max();
                Array.ForEach(entry.Dependents, next.Enqueue);
            }
        }

        static bool CannotJoin(SearchEntry follower, SearchEntry host) =>
            follower is { IsPlaced: false, IsRunning: false, Definition: { Exclusive: > 0, InClone: null } }
            && host.Definition.InClone is null;

        // A follower without a node has not fitted beside the instances that have started, so it waits for the others.
        static int StartsUntilHosted(SearchEntry follower, SearchEntry[] hosts) =>
            follower is { IsPlaced: false, Plan.HasNoNode: true } && hosts.Any(host => host.Record.State == ServiceState.Starting)
                ? 1 : hosts.Min(StartsUntil);

        static int StartsUntil(SearchEntry needed) =>
            needed is { IsRunning: true, Record.State: ServiceState.Started } ? 0 : needed.StartsAhead + 1;
    }

    /// <summary>Marks the placed services for which a dependency, or a dependency of that, has no node yet.</summary>
    private void MarkUnsupported()
    {
        Queue<SearchEntry> next = new(_entries.Where(entry => entry.IsPlaced && !assignment.Supports(entry, entry.Node)));
        while (next.TryDequeue(out SearchEntry? entry))
        {
            if (entry is { LacksSupport: false, IsFixed: false })
            {
                entry.LacksSupport = true;
                Array.ForEach(entry.Dependents, next.Enqueue);
            }
        }
    }

    /// <summary>A service whose dependency stays down is going to stop, so others may count on its node.</summary>
    private void Abandon(SearchEntry entry)
    {
        assignment.Put(entry, Nowhere);
        _failed.Clear();
    }

    private void AdmitAll(List<SearchEntry> missing)
    {
        // Those that fit as things stand go first, so that a first choice is changed only if that lets one more service run.
        missing.RemoveAll(Fit);
        missing.RemoveAll(entry => entry.IsTied && Deepen(entry, new(Unlimited, MayReturn: false, KeepsPlans: true), keepsResult: true));
        missing.RemoveAll(Admit);
        if (missing.RemoveAll(Supplant) > 0)
        {
            _failed.Clear();
            missing.RemoveAll(Admit);
        }

        while (missing.FindLast(entry => entry is { IsPlaced: true, IsUnproven: false }) is { } unsupported)
        {
            Abandon(unsupported);
            missing.RemoveAll(Admit);
        }
    }

    /// <summary>The next evaluation would give the room that was made for a waiting service to an equal one that is ready.</summary>
    private void YieldToReady(List<SearchEntry> equals)
    {
        List<SearchEntry> later = equals.FindAll(entry => entry is { IsPlaced: true, Claim: Claim.Waiting, StartsAhead: > 0 });
        if (later.Count == 0 || later.Exists(entry => entry.Dependents.Any(other => other.IsPlaced)))
        {
            return;
        }

        Dictionary<SearchEntry, int> nodes = later.ToDictionary(entry => entry, entry => entry.Node);
        later.ForEach(Abandon);
        if (equals.Exists(entry => entry is { IsPlaced: false, StartsAhead: 0 } && Fit(entry)))
        {
            AdmitAll(equals.FindAll(entry => !entry.IsPlaced));
        }
        else
        {
            later.ForEach(entry => assignment.Put(entry, nodes[entry]));
        }
    }

    private bool Fit(SearchEntry entry) => new AssignmentSearch(assignment, entry, new(Depth: 0, MayReturn: false), FitStepsMax).Run();

    /// <summary>Once its dependencies run, an exclusive service displaces one with a higher number, so that one need not start.</summary>
    private bool Supplant(SearchEntry entry) =>
        entry is { Definition.Exclusive: > 0, StartsAhead: > 0, IsPlaced: false, IsUnproven: false, MayDisturb: true }
        && Deepen(entry, new(Unlimited, entry.Rank + 1, Supplants: true), keepsResult: true);

    private bool Admit(SearchEntry entry)
    {
        if (!IsMissing(entry))
        {
            return true;
        }

        if (!entry.IsTied && _failed.Find(failed => IsNoEasier(entry, failed)) is { } same)
        {
            entry.IsUnproven = same.IsUnproven;
            return false;
        }

        // Most services that wait cannot run at all, which one search with every freedom shows.
        SearchLimits widest = new(Unlimited, entry.Rank + 1, entry.MayDisturb ? Unlimited : 0, MayStop: true);
        bool isAdded = (Deepen(entry, widest, keepsResult: false) || (entry.IsUnproven && _stepsLeft > 0 && _ranks[0] > entry.Rank))
            && (Escalation(entry).Any(limits => Deepen(entry, limits, keepsResult: true)) || Deepen(entry, widest, keepsResult: true));
        if (isAdded)
        {
            _failed.Clear();
        }
        else if (!entry.IsTied)
        {
            _failed.Add(entry);
        }

        return isAdded;
    }

    private bool IsNoEasier(SearchEntry entry, SearchEntry failed) =>
        failed is { MayDisturb: true, IsRunning: false } && failed.Eligible?.Length == _usableNodes
        && entry is { IsRunning: false, Definition.InClone: null } && (entry.Definition.Exclusive > 0 || failed.Definition.Exclusive == 0)
        && failed.Demands.All(own => entry.Demands.Any(other => other.Supply.Index == own.Supply.Index && other.Value >= own.Value));

    /// <summary>Other nodes for services that start anyway come first. Then the least important wait, move, and finally stop.</summary>
    private IEnumerable<SearchLimits> Escalation(SearchEntry entry)
    {
        yield return new(Unlimited, MayReturn: false);
        long[] lower = [.. _ranks.TakeWhile(rank => rank > entry.Rank)];
        foreach (long rank in lower)
        {
            yield return new(Unlimited, rank, MayReturn: false);
        }

        if (_entries.Exists(other => other.RestartsAnyway))
        {
            yield return new(Unlimited, entry.Rank + 1, MayReturn: false, MovesRestarting: true);
        }

        yield return new(Unlimited, entry.Rank + 1);
        foreach (long rank in lower.Where(rank => entry.MayDisturb && _entries.Exists(other => other.IsRunning && other.Rank == rank)))
        {
            foreach (bool mayStop in (bool[])[false, true])
            {
                foreach (int disturbances in (int[])[1, 2, Unlimited])
                {
                    yield return new(Unlimited, rank, disturbances, mayStop);
                }
            }
        }
    }

    private bool Deepen(SearchEntry entry, SearchLimits limits, bool keepsResult)
    {
        if (_stepsLeft <= 0)
        {
            entry.IsUnproven = true;
            return false;
        }

        foreach (int depth in (ReadOnlySpan<int>)[1, 2, Unlimited])
        {
            AssignmentSearch search = new(assignment, entry, limits with { Depth = depth }, (int)Math.Min(SearchStepsMax, _stepsLeft));
            bool isFound = search.Run(keepsResult);
            (_stepsLeft, entry.IsUnproven) = (_stepsLeft - search.Steps, search.IsCutShort);
            if (isFound || search.IsCutShort || !search.ReachedDepth)
            {
                return isFound;
            }
        }

        return false;
    }

    /// <summary>Leaves a service where it runs if, in the end, no other needs that node.</summary>
    private void Spare(SearchEntry entry)
    {
        if ((entry.IsGivingWay || entry.Node != entry.First || !entry.IsPlaced) && assignment.Fits(entry, entry.Home)
            && assignment.Supports(entry, entry.Home) && !entry.Dependents.Any(other => other.IsPlaced && other.Follows(entry)))
        {
            assignment.Put(entry, entry.Home);
        }
    }
}
