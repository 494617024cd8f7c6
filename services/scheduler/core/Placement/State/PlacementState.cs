using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core.Placement.Capacity;
using Quorate.Scheduler.Core.Placement.Constraints;
using Quorate.Scheduler.Core.Placement.Planners;
using Quorate.Scheduler.Core.Placement.Rules;
using Quorate.Scheduler.Core.Placement.Search;

namespace Quorate.Scheduler.Core.Placement.State;

/// <summary>
/// Where each service runs, and where the current planning pass has placed it. A service that is placed counts for all later ones.
/// </summary>
/// <remarks>It also holds the rules that keep state during the pass. An instance lasts for one pass.</remarks>
internal sealed class PlacementState
{
    private readonly Dictionary<ServiceName, NodeName?> _planned = [];

    public PlacementState(PlacementSituation situation)
        : this(new SituationIndex(situation), null)
    {
    }

    /// <summary>The state for a second pass, which leads toward an assignment.</summary>
    public PlacementState(Assignment assignment)
        : this(assignment.State.Index, new AssignmentPlanner(assignment))
    {
    }

    private PlacementState(SituationIndex index, AssignmentPlanner? correction)
    {
        (Index, Situation, Nodes, Correction) = (index, index.Situation, index.Situation.Configuration.Nodes, correction);
        Occupancy = new(index);
        Constraints = new(this);
        Displacement = new(this);
        Held = new(this);
        Renames = new(this);
        Capacity = Configuration.UsesCapacity ? new(this) : null;
        Eviction = Capacity is null ? null : new(this, Capacity);
        foreach (ServiceRecord record in Situation.Parked.Select(Find).OfType<ServiceRecord>())
        {
            // The migration of a parked service may have reached its target.
            if (FutureNodeOf(record) is { } receiver && receiver != PresentNodeOf(record))
            {
                Occupancy.Add(IndexOf(receiver), Configuration.FindService(record.Name), 1);
            }
        }

        Capacity?.ReserveInitial();
    }

    public PlacementSituation Situation { get; }

    public ClusterConfiguration Configuration => Situation.Configuration;

    public MembershipView Membership => Situation.Membership;

    public ImmutableArray<ClusterNode> Nodes { get; }

    public SituationIndex Index { get; }

    public NodeOccupancy Occupancy { get; }

    public ConstraintChecker Constraints { get; }

    public ExclusiveDisplacement Displacement { get; }

    public HeldResources Held { get; }

    public RenamePlanner Renames { get; }

    /// <summary>Null if no service uses capacity.</summary>
    public CapacityLedger? Capacity { get; }

    /// <inheritdoc cref="Capacity"/>
    public Eviction? Eviction { get; }

    /// <summary>Set in the second pass, which runs if the <see cref="Lookahead"/> rejects the first.</summary>
    public AssignmentPlanner? Correction { get; }

    /// <inheritdoc cref="SituationIndex.IndexOf"/>
    public int IndexOf(NodeName? node) => Index.IndexOf(node);

    /// <summary>Null if the service has no record, or its record was not loaded.</summary>
    public ServiceRecord? Find(ServiceName name) => Index.Records.GetValueOrDefault(name);

    public string? Attribute(NodeName node, string name) =>
        name == Model.Clones.NodeRule.NodeNameAttribute ? node.Value : Situation.Attributes?.ValueOf(node, name, Membership);

    /// <summary>True if the service gets no plan, although it may run.</summary>
    public bool IsParked(ServiceName name) => Situation.Parked.Contains(name);

    /// <summary>False for a frozen or parked service, which the planner neither moves nor stops.</summary>
    public bool IsManaged(ServiceRecord record) => !record.IsFrozen && !IsParked(record.Name);

    /// <summary>The text to append to a reason that names a parked service; empty for any other service.</summary>
    public string ParkedNote(ServiceName name) => IsParked(name) ? $"; {name} is excluded from placement, see quorate status" : "";

    /// <inheritdoc cref="SituationIndex.PresentNodeOf"/>
    public NodeName? PresentNodeOf(ServiceRecord record) => Index.PresentNodeOf(record);

    /// <summary>The present node or, without one, the target of a migration; null if the service runs nowhere.</summary>
    public NodeName? NodeOf(ServiceRecord record) => PresentNodeOf(record) ?? ReceiverOf(record);

    public bool MayRun(ServiceRecord record) => NodeOf(record) is not null;

    /// <summary>The target of the service's migration; null if there is none, or its incarnation has ended.</summary>
    public NodeName? ReceiverOf(ServiceRecord record) =>
        record.Receiver is { } receiver && !Membership.HasEnded(receiver, record) ? receiver.Node : null;

    /// <summary>The node on which this pass has placed the service; null if it has not.</summary>
    public NodeName? PlannedNodeOf(ServiceRecord record) => _planned.GetValueOrDefault(record.Name);

    /// <summary>The service's node after all operations that are in progress or planned; null if it will not run.</summary>
    public NodeName? FutureNodeOf(ServiceRecord record) =>
        _planned.TryGetValue(record.Name, out NodeName? planned) ? planned
        : IsParked(record.Name) ? ReceiverOf(record) ?? PresentNodeOf(record)
        : record.Journey is { Intent: Intent.Stop or Intent.Disable } ? null
        : Correction is not null && record is not { Owner: null, Journey: null } && Correction.TryGetNode(record.Name, out NodeName? node)
            && (node is not null || record is not { State: ServiceState.Started, Owner: { } owner } || Membership.IsDrained(owner)) ? node
        : record.Journey is { Target: { } target } journey && !journey.HasTried(target) ? target
        : PresentNodeOf(record);

    /// <summary>True if this pass has placed or stopped the service.</summary>
    public bool IsPlanned(ServiceName name) => _planned.ContainsKey(name);

    /// <summary>Records that the service will run on a node.</summary>
    public void Place(NodeName node, ServiceDefinition definition, ServiceRecord record)
    {
        Remove(definition, record);
        Occupancy.Add(IndexOf(node), definition, definition.InClone is null ? 1 : 0);
        Capacity?.Reserve(definition, record, node);
        _planned[record.Name] = node;
    }

    /// <summary>Records that the service will stop.</summary>
    public void Remove(ServiceDefinition definition, ServiceRecord record)
    {
        // An assignment can pass a node to or from an exclusive service, which must wait for the stop.
        if (definition.InClone is null && Correction is null)
        {
            Occupancy.Add(IndexOf(PresentNodeOf(record)), definition, -1);
        }

        _planned[record.Name] = null;
    }
}
