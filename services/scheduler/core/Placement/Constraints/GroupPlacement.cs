using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Scheduler.Core.Placement.Clones;
using Quorate.Scheduler.Core.Placement.Planners;
using Quorate.Scheduler.Core.Placement.Rules;
using Quorate.Scheduler.Core.Placement.State;

namespace Quorate.Scheduler.Core.Placement.Constraints;

/// <summary>
/// The nodes for services that are connected by constraints. Each such group gets one <see cref="GroupSearch"/> if a member needs a node.
/// </summary>
internal sealed class GroupPlacement
{
    /// <summary>The cost of leaving a service of the highest priority down.</summary>
    private const int IdleCost = 10_000;

    /// <summary>The cost of missing a requested node. It exceeds every preference of a failover domain.</summary>
    private const int MissedCost = 1_000;

    /// <summary>The cost of a dependent not returning to its node: above a domain's preference, below a request.</summary>
    private const int ResumeCost = 10;

    /// <summary>The promotion of a replica that is behind counts as this many moves.</summary>
    private const int BehindCost = 10_000;

    private readonly Dictionary<ServiceName, NodeName?> _nodes = [];
    private Dictionary<ServiceName, string> _notes = [];

    /// <summary>The running services that must move, so that others can run.</summary>
    public List<ServiceRecord> Movers { get; } = [];

    /// <summary>True if a running service violates a constraint on its present node.</summary>
    public bool MendsConstraint { get; private init; }

    /// <summary>Null for a service that stays down, or was part of no search.</summary>
    public NodeName? NodeOf(ServiceName service) => _nodes.GetValueOrDefault(service);

    public bool LeavesOut(ServiceName service) => _nodes.TryGetValue(service, out NodeName? node) && node is null;

    /// <summary>Why the service has no node, or perhaps not the best one; otherwise null.</summary>
    public string? NoteOf(ServiceName service) => _notes.GetValueOrDefault(service);

    /// <summary>For a pass whose nodes come from an assignment.</summary>
    public GroupPlacement OnlyNotes() => new() { _notes = _notes };

    /// <summary>Searches the groups of those affected services that need a node.</summary>
    public static GroupPlacement For(PlacementState state, IEnumerable<ServiceRecord> affected, PlacementEvent cause)
    {
        Dictionary<ServiceName, ServiceContext> seekers = affected.Where(record => state.Constraints.ApplyTo(record.Name))
            .Select(ContextOf).OfType<ServiceContext>().Where(ServicePlanner.NeedsNode).ToDictionary(context => context.Record.Name);
        GroupPlacement placement = new()
        {
            MendsConstraint = seekers.Values.Any(seeker => seeker.Record.State == ServiceState.Started && state.MayRun(seeker.Record)),
        };
        foreach (ServiceName seeker in seekers.Keys.Where(name => !placement._nodes.ContainsKey(name)))
        {
            List<ServiceContext> free = [];
            Dictionary<ServiceName, NodeName?> fixedNodes = [];
            foreach (ServiceRecord record in ServiceGraph.Closure([seeker], Neighbors).Select(state.Find).OfType<ServiceRecord>())
            {
                if (!state.IsParked(record.Name) && (seekers.GetValueOrDefault(record.Name) ?? ContextOf(record)) is { } context
                    && (seekers.ContainsKey(record.Name) || IsMovable(context)))
                {
                    free.Add(context);
                }
                else
                {
                    fixedNodes[record.Name] = state.FutureNodeOf(record);
                }
            }

            placement.Search(state, free, fixedNodes);
        }

        return placement;

        ServiceContext? ContextOf(ServiceRecord record) =>
            state.Configuration.FindService(record.Name) is { } definition ? new(state, record, definition, cause) : null;

        IEnumerable<ServiceName> Neighbors(ServiceName name) =>
            state.Find(name) is null ? [] : state.Constraints.Of(name).Select(constraint => constraint.Other);
    }

    private void Search(PlacementState state, List<ServiceContext> free, Dictionary<ServiceName, NodeName?> fixedNodes)
    {
        ImmutableArray<GroupMember> members = [.. free
            .OrderBy(context => context.Definition.Priority).ThenBy(context => state.Configuration.PositionOf(context.Record.Name))
            .Select(context => new GroupMember(context.Record.Name, state.Constraints.Of(context.Record.Name), Options(context)))];
        var users = free.Where(context => context.Definition.Uses is not null)
            .ToDictionary(context => context.Record.Name, context => (context.Definition, context.Record));
        GroupSearch search = new(members, fixedNodes, state.Capacity is not { } capacity || users.Count < 2 ? null
            : (names, node) => capacity.Unfit(names.Where(users.ContainsKey).Select(name => users[name]), node) is []);
        Dictionary<ServiceName, NodeName?>? found = search.Run();
        foreach (ServiceContext context in free)
        {
            (ServiceRecord record, bool runs) = (context.Record, context.Standing == OwnerStanding.Online);
            NodeName? node = _nodes[record.Name] = found is not null ? found[record.Name] : runs ? record.Owner : null;
            if (runs && node is not null && node != record.Owner)
            {
                Movers.Add(record);
            }

            if (search.IsCutShort || (node is null && !runs))
            {
                _notes[record.Name] = search.IsCutShort
                    ? $"the search for an arrangement of {free.Count} services that depend on each other "
                        + $"ended after {GroupSearch.StepsMax} steps"
                    : "no arrangement of the services that depend on each other leaves a node for it";
            }
        }
    }

    /// <summary>True if a rule may move the service now. A guest that has just failed to migrate stays.</summary>
    private static bool IsMovable(ServiceContext context) =>
        context is { Record.IsSteady: true, Standing: OwnerStanding.Online, Membership: { IsMaintenance: false, IsLocked: false } }
        && !(context.IsBackingOff && Lifecycle.IsMigratory(context.Definition));

    private static ImmutableArray<NodeOption> Options(ServiceContext context)
    {
        NodeName? owner = context.Standing == OwnerStanding.Online ? context.Record.Owner : null;
        (NodeName? asked, int missed) = StartPlanner.RequestedNode(context) is { } target ? (target, MissedCost)
            : (StopOrderPlanner.ResumesOn(context.Record, context.Membership), ResumeCost);
        asked = asked is { } wanted && context.Membership.IsAvailable(wanted) ? asked : null;
        List<NodeOption> options = [];
        for (int index = 0; index < context.Scores.Length; index++)
        {
            // A service may stay on an owner that its failover domain does not allow.
            NodeName node = context.Scores[index].Node;
            if (node == owner || context.FitsWithoutConstraints(index))
            {
                int moves = (owner is null ? 0 : 1) + ((node == asked && missed == MissedCost)
                    || Promotion.WhyBehind(context.State, context.Definition, node) is null ? 0 : BehindCost);
                Cost cost = node == owner ? default
                    : node == asked ? new(0, moves, 0, default) : new(0, moves, asked is null ? 0 : missed, NodeScorers.Of(context, index));
                options.Add(new NodeOption(node, cost));
            }
        }

        if (owner is null)
        {
            int idle = Math.Max(1, IdleCost / (1 + Math.Min(context.Definition.Priority, IdleCost)));
            options.Add(new NodeOption(null, new Cost(idle, 0, 0, default)));
        }
        else if (context.State.IndexOf(owner) < 0)
        {
            // It may also stay on an owner that is no longer configured.
            options.Add(new NodeOption(owner, default));
        }

        return [.. options.OrderBy(option => option.Cost)];
    }
}
