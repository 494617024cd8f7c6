using Quorate.Contracts;
using Quorate.Scheduler.Core.Placement.State;

namespace Quorate.Scheduler.Core.Placement.Search;

/// <summary>Plans the next step of each service toward its node in an assignment.</summary>
internal sealed class AssignmentPlanner(Assignment assignment)
{
    private readonly HardDependencies _graph = new(assignment.State.Configuration);

    /// <summary>The running services that have to leave their nodes.</summary>
    public IEnumerable<ServiceRecord> Leaving =>
        assignment.Entries.Values.Where(entry => entry is { IsRunning: true, IsAtHome: false }).Select(entry => entry.Record);

    private bool IsAnyStarting { get; } = assignment.Entries.Values.Any(entry => entry is { IsFixed: false, IsPlaced: true }
        && (entry.Record.State == ServiceState.Starting
            || (entry.Node == entry.First && entry.Plan is { GivesNode: true, Interrupts: false })));

    /// <summary>The services that wait only for their nodes to be cleared.</summary>
    private List<SearchEntry> Ready =>
        field ??= [.. assignment.Entries.Values.Where(entry => entry is { IsPlaced: true, IsRunning: false } && assignment.IsReady(entry))];

    /// <summary>False for a service that the assignment leaves to the usual rules.</summary>
    public bool TryGetNode(ServiceName service, out NodeName? node)
    {
        SearchEntry? entry = EntryOf(service);
        node = NodeOf(entry);
        return entry is not null;
    }

    /// <summary>Null also for a service that the assignment leaves down.</summary>
    public NodeName? NodeOf(ServiceName service) => NodeOf(EntryOf(service));

    public bool IsDiverted(ServiceName service) => EntryOf(service) is { Plan.GivesNode: true } entry && entry.Node != entry.First;

    /// <summary>The objections to the nodes that pass all filters, but are not the service's node in the assignment.</summary>
    public Func<int, string?>? ObjectionsTo(ServiceName service)
    {
        if (EntryOf(service) is not { } entry || entry is { IsAtHome: true, Plan: null })
        {
            return null;
        }

        string? placed = !entry.IsPlaced ? null : $"it is going to run on {NodeOf(entry)}";
        return node => node == entry.Node || node == entry.Home ? null
            : node == entry.First && entry.GivesWayTo is { } other ? $"{other.Record.Name} would be left without a node"
            : placed ?? (RivalOf(entry, node) is { } rival ? $"its place is kept for {rival.Record.Name}"
                : "a service that it needs is about to stop or move");
    }

    /// <summary>The reason for a start on another node than the first choice; null if that choice stands.</summary>
    public string? ReasonToStart(ServiceName service, NodeName node) => EntryOf(service) switch
    {
        { Plan: { GivesNode: true } first } when first.Node == node => first.Reason,
        { GivesWayTo: { } other } => $"starting on {node}, so that {other.Record.Name} can run too",
        _ => null,
    };

    /// <summary>The plan for a service that runs; null if the usual rules apply.</summary>
    public ServicePlan? PlanRunning(ServiceContext context, NodeName owner)
    {
        if (EntryOf(context.Record.Name) is not { } entry)
        {
            return null;
        }

        if (!entry.IsRunning)
        {
            // It cannot wait for its own dependents to make room, because they leave only ahead of its stop.
            return NodeOf(entry) is { } refuge && !context.CanTake(refuge) && _graph.Dependents(entry.Record.Name).Any(name =>
                EntryOf(name) is { IsRunning: true, IsAtHome: false } dependent
                && (IsStopping(entry) || (dependent.RestartsAnyway && entry.Plan?.AwaitedNode is not null)))
                ? context.PlaceOn(refuge, PlacementAction.Relocate, $"it has to leave {owner}; moving to {refuge}") : null;
        }

        if (entry.IsAtHome)
        {
            return entry.Plan is not { Interrupts: true } ? null : context.Postpone(
                entry.GivesWayTo is { } other ? $"it stays on {owner}, so that {other.Record.Name} can run" : $"it runs on {owner}");
        }

        NodeName? target = NodeOf(entry);
        if (entry.Plan is { Interrupts: true } first && first.Node == target)
        {
            return Leave(context, target, first.Reason, first.MustLeave);
        }

        // The stop of its host or dependency takes it along, in the right order.
        if (entry.RestartsAnyway || !assignment.Supports(entry, entry.Home)
            || _graph.Dependencies(entry.Record.Name).Select(EntryOf).Any(IsStopping)
            || (entry.GivesWayTo ?? RivalOf(entry, entry.Home)) is not { } winner)
        {
            return entry.Plan is { Action: PlacementAction.Stop } ? null : context.Postpone($"it runs on {owner}");
        }

        string reason = winner.Priority < entry.Priority
            ? $"{winner.Record.Name} has a higher priority, and can run if this service leaves {owner}"
            : $"{winner.Record.Name} can run if this service leaves {owner}";
        return IsEarly(entry) ? context.Postpone($"it runs on {owner} until {winner.Record.Name} is ready to start")
            : Leave(context, target, target is null ? reason : $"{reason}; moving to {target}", mustLeave: false);
    }

    private static bool IsStopping(SearchEntry? entry) =>
        entry is { IsRunning: false, Definition.InClone: null, Plan.Interrupts: true } && !Lifecycle.IsMigratory(entry.Definition);

    /// <summary>Services that change places cannot wait for each other, so one that finds its target occupied stops first.</summary>
    private static ServicePlan Leave(ServiceContext context, NodeName? target, string reason, bool mustLeave) =>
        target is not { } node ? context.Stop(reason)
        : context.CanTake(node) && (mustLeave || context.Record.StartFailures == 0) ? context.MoveTo(node, reason, mustLeave)
        : context.PlaceOn(node, PlacementAction.Relocate, reason);

    /// <summary>The start of a dependency can fail, and a search for running copies can find a service on another node.</summary>
    private bool IsEarly(SearchEntry entry) => assignment.State.Eviction is { IsSearching: true }
        || (IsAnyStarting && !entry.Dependents.Any(dependent => dependent.IsPlaced)
            && !Ready.Exists(other => other.Node == entry.Home || other.Relations.Any(each => each.Entry == entry)));

    private SearchEntry? RivalOf(SearchEntry entry, int node) => assignment.Fits(entry, node) ? null
        : Assignment.Opponent(entry, node)
            ?? assignment.ResidentsOf(node).Where(other => other != entry && other.Record.Owner != NodeOf(other))
                .MinBy(other => (other.Rank, other.Record.Name))
            ?? assignment.ResidentsOf(node).Find(other => other != entry && !other.IsAtHome);

    private SearchEntry? EntryOf(ServiceName service) =>
        assignment.Entries.GetValueOrDefault(service) is { IsFixed: false } entry ? entry : null;

    private NodeName? NodeOf(SearchEntry? entry) => entry is { IsPlaced: true } ? assignment.State.Nodes[entry.Node].Name : null;
}
