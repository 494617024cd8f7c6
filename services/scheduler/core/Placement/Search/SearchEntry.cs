using Quorate.Model.Configuration;
using Quorate.Scheduler.Core.Placement.Capacity;

namespace Quorate.Scheduler.Core.Placement.Search;

/// <summary>Decides between services of one priority. The first claim is the strongest.</summary>
internal enum Claim
{
    Running,

    /// <summary>It is in a planned stop, a recovery or a move.</summary>
    Returning,

    /// <summary>The first choice has given it a node.</summary>
    Chosen,
    Waiting,
}

/// <summary>A constraint between two services that holds whenever both run.</summary>
internal enum Relation
{
    SameNode,
    DifferentNodes,
    NotBoth,
}

/// <summary>One service in an <see cref="Assignment"/>. Nodes are indexes into the configured nodes.</summary>
internal sealed class SearchEntry(ServiceDefinition definition, ServiceRecord record, Demand[] demands)
{
    public const int Nowhere = -1;

    public ServiceDefinition Definition => definition;

    public ServiceRecord Record => record;

    public Demand[] Demands => demands;

    public int Priority { get; set; } = definition.Priority;

    public Claim Claim { get; set; } = Claim.Waiting;

    /// <summary>Priority and claim in one number. Lower is more important.</summary>
    public long Rank => (Priority * (1L + (long)Claim.Waiting)) + (long)Claim;

    /// <summary>The plan of the first choice; null if the event does not concern the service.</summary>
    public ServicePlan? Plan { get; init; }

    /// <summary>The node on which it runs and may stay.</summary>
    public int Home { get; set; } = Nowhere;

    /// <summary>The node on which the first choice would have it.</summary>
    public int First { get; set; } = Nowhere;

    /// <summary>Its node in the assignment. Only <see cref="Assignment.Put"/> sets it.</summary>
    public int Node { get; set; } = Nowhere;

    /// <summary>True if no search may change its node.</summary>
    public bool IsFixed { get; set; }

    /// <summary>True if it will not run. It can still occupy a node, on which its stop is not verified.</summary>
    public bool IsOff { get; set; }

    /// <summary>True if an operator has asked for the node <see cref="First"/>.</summary>
    public bool IsRequested { get; set; }

    /// <summary>True if the first choice moves or stops it only for the sake of another service.</summary>
    public bool IsGivingWay { get; set; }

    /// <summary>True if it runs, but is going to stop because a hard dependency has to leave its node.</summary>
    public bool RestartsAnyway { get; set; }

    /// <summary>True while the current branch of a search has decided its node.</summary>
    public bool IsDecided { get; set; }

    /// <summary>True if the first choice has left one of its direct or indirect dependencies without a node.</summary>
    public bool LacksSupport { get; set; }

    /// <summary>The longest chain of other services that have to start before it can.</summary>
    public int StartsAhead { get; set; }

    /// <summary>True if it has no node whatever the others do.</summary>
    public bool IsHopeless { get; set; }

    /// <summary>True if the search for its node ended at a bound.</summary>
    public bool IsUnproven { get; set; }

    /// <summary>The service for which a search has taken its node.</summary>
    public SearchEntry? GivesWayTo { get; set; }

    /// <summary>The cache of <see cref="EligibleNodes"/>.</summary>
    public int[]? Eligible { get; set; }

    /// <summary>What must run on any node. A soft dependency is needed only for a start.</summary>
    public (SearchEntry Entry, bool IsHard)[] Needs { get; set; } = [];

    /// <summary>One service of each array must run on its node.</summary>
    public SearchEntry[][] Hosts { get; set; } = [];

    public (SearchEntry Entry, Relation Relation)[] Relations { get; set; } = [];

    /// <summary>The services that have this one among their needs or hosts.</summary>
    public SearchEntry[] Dependents { get; set; } = [];

    public bool IsPlaced => Node != Nowhere;

    public bool IsLeftOut => !IsPlaced && !IsFixed && !IsHopeless;

    public bool IsRunning => Home != Nowhere;

    public bool IsAtHome => IsPlaced && Node == Home;

    public bool IsTied => Needs.Length + Hosts.Length + Relations.Length + Dependents.Length > 0;

    /// <summary>A service whose start has failed would otherwise interrupt others with each retry.</summary>
    public bool MayDisturb => record is { Journey: null or { Tried.IsEmpty: true } }
        and ({ StartFailures: 0 } or { Journey.RequestIds.IsEmpty: false });

    public bool Follows(SearchEntry host) => Array.Exists(Hosts, hosts => Array.IndexOf(hosts, host) >= 0);
}
