using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core.Placement.Layouts;

namespace Quorate.Scheduler.Core.Placement;

/// <summary>
/// Who runs how much where, kept while one plan is made: each service that is placed counts for the next. It lives inside one call.
/// </summary>
internal sealed class Board
{
    private readonly int[] _services;
    private readonly int[] _exclusives;
    private readonly Dictionary<ServiceName, IReadOnlyList<Bond>> _bonds = [];
    private readonly Dictionary<ServiceName, NodeName?> _planned = [];

    public Board(PlacementSituation situation)
        : this(new Census(situation), null)
    {
    }

    private Board(Census census, LayoutPlanner? layout)
    {
        (Census, Situation, Layout) = (census, census.Situation, layout);
        Held = new(this);
        Renames = new(this);
        Nodes = Situation.Configuration.Nodes;
        _services = new int[Nodes.Length];
        _exclusives = new int[Nodes.Length];
        census.OtherLoad.ForEach(load => _services[load.Node] += load.Services);
        Room = Situation.Configuration.UsesCapacity ? new(this) : null;
        Eviction = Room is null ? null : new(this, Room);
        foreach ((_, ServiceDefinition? definition, int node) in census.Occupants)
        {
            // The members of a clone are not counted as load.
            _services[node] += definition?.InClone is null ? 1 : 0;
            _exclusives[node] += definition?.Exclusive > 0 ? 1 : 0;
            if (definition?.Uses is not null)
            {
                Room?.Table.Take(definition, node);
            }
        }

        foreach (ServiceRecord record in Situation.Parked.Select(Find).OfType<ServiceRecord>())
        {
            if (WillBe(record) is { } receiver && receiver != PlaceOf(record))
            {
                // Nobody knows how far its migration came.
                Count(receiver, IsExclusive(record.Name), 1);
            }
        }

        Room?.ReserveTargets();
    }

    public Census Census { get; }

    /// <summary>Set for the second plan, if the <see cref="Lookahead"/> has corrected the first.</summary>
    public LayoutPlanner? Layout { get; }

    /// <summary>A board for the same situation, on which nothing is planned yet.</summary>
    public Board Following(Layout layout) => new(Census, new(layout));

    public PlacementSituation Situation { get; }

    /// <summary>Null if no service uses capacity.</summary>
    public Room? Room { get; }

    /// <inheritdoc cref="Room"/>
    public Eviction? Eviction { get; }

    /// <summary>-1 for no node, or one that is not configured.</summary>
    public int IndexOf(NodeName? node) => Census.IndexOf(node);

    public ImmutableArray<ClusterNode> Nodes { get; }

    public HeldResources Held { get; }

    public RenamePlanner Renames { get; }

    public ServiceRecord? Find(ServiceName name) => Census.Records.GetValueOrDefault(name);

    public string? Attribute(NodeName node, string name) =>
        name == Model.Clones.NodeRule.NodeNameAttribute ? node.Value : Situation.Attributes?.ValueOf(node, name, Situation.Membership);

    /// <summary>True for what no plan is made for, although it may run.</summary>
    public bool IsParked(ServiceName name) => Situation.Parked.Contains(name);

    /// <inheritdoc cref="HeldResources.WaitOf"/>
    public string? StillHeld(ServiceRecord record, ServiceDefinition definition) => Held.WaitOf(record, definition);

    /// <summary>What to add where something waits for a service that is parked; empty for all others.</summary>
    public string Aside(ServiceName other) => IsParked(other) ? $"; {other} is excluded from placement, see quorate status" : "";

    /// <summary>Those that have to give way, and to whom.</summary>
    public Dictionary<ServiceRecord, ServiceName> Displaced { get; } = [];

    public int ServicesOn(int index) => _services[index];

    /// <summary>
    /// An exclusive service of a worse priority (a higher number) that stands alone between this exclusive one and the best node that it
    /// could have; null for none.
    /// </summary>
    public ServiceRecord? FindDisplaceable(Case @case)
    {
        if (@case.Definition.Exclusive == 0)
        {
            return null;
        }

        ServiceRecord? found = null;
        Score best = Score.Illegal;
        for (int index = 0; index < Nodes.Length; index++)
        {
            if (@case.Scores[index].Score > best && _services[index] == 1
                && Census.Exclusives.FirstOrDefault(record => MustGiveWay(record, Nodes[index].Name, @case)) is { } victim)
            {
                (found, best) = (victim, @case.Scores[index].Score);
            }
        }

        return found;
    }

    private bool MustGiveWay(ServiceRecord record, NodeName node, Case to) =>
        record is { State: ServiceState.Started, IsFrozen: false, Journey: null, Pending: null } && WillBe(record) == node && record.Owner == node
        && Situation.Configuration.FindService(record.Name) is { Exclusive: var priority } && priority > to.Definition.Exclusive
        && !IsParked(record.Name) && !Displaced.ContainsKey(record) && BrokenBond(to.Record.Name, node) is null;

    /// <summary>What ties a service to others.</summary>
    public IReadOnlyList<Bond> BondsOf(ServiceName service) =>
        _bonds.TryGetValue(service, out IReadOnlyList<Bond>? bonds) ? bonds : _bonds[service] = Bond.Of(Situation.Configuration, service);

    /// <summary>Where a service will be once all that is under way or planned is done; null for nowhere, as far as anybody knows.</summary>
    public NodeName? WillBe(ServiceRecord record) =>
        _planned.TryGetValue(record.Name, out NodeName? planned) ? planned
        : IsParked(record.Name) ? LiveNodeOf(record, record.Receiver) ?? PlaceOf(record)
        : record.Journey is { Intent: Intent.Stop or Intent.Disable } ? null
        : Layout is not null && record is not { Owner: null, Journey: null } && Layout.TryGetNode(record.Name, out NodeName? node)
            && (node is not null || record is not { State: ServiceState.Started, Owner: { } owner }
                || Situation.Membership.IsDrained(owner)) ? node
        : record.Journey is { Target: { } target } journey && !journey.HasTried(target) ? target
        : PlaceOf(record);

    /// <summary>True for what runs or may run somewhere.</summary>
    public bool MayRun(ServiceRecord record) => NodeOf(record) is not null;

    /// <summary>Where a service runs or may run; null for nowhere.</summary>
    public NodeName? NodeOf(ServiceRecord record) => PlaceOf(record) ?? LiveNodeOf(record, record.Receiver);

    /// <summary>Where this plan has placed a service; null if it has not.</summary>
    public NodeName? PlannedNodeOf(ServiceRecord record) => _planned.GetValueOrDefault(record.Name);

    /// <summary>True for a hold on an incarnation that has ended.</summary>
    public bool IsVoid(ServiceRecord record, Hold hold) => Situation.Membership.Of(hold.Node, hold.Incarnation, record.Generation) == OwnerStanding.Ended;

    /// <summary>What forbids a service a node because of where others are or will be; null when nothing does.</summary>
    public string? BrokenBond(ServiceName service, NodeName node)
    {
        foreach (Bond bond in BondsOf(service))
        {
            if (Broken(bond, node) is { } broken)
            {
                return broken;
            }
        }

        return null;
    }

    /// <summary>
    /// True for a service that is to move and waits for one that is to move, or to start, as well and waits for this one: two that run on one node only, or
    /// that change places. One of them has to stop first.
    /// </summary>
    public bool WaitsInACircle(ServiceName service, NodeName place, Arrangements arrangements) => BondsOf(service).Any(bond =>
        !_planned.ContainsKey(bond.Other) && Broken(bond, place) is not null
        && Find(bond.Other) is { } other && arrangements.TryGet(bond.Other, out NodeName? arranged) && arranged is { } target && target != other.Owner
        && BondsOf(bond.Other).Any(back => back.Other == service && Broken(back, target) is not null));

    public string? Broken(Bond bond, NodeName node)
    {
        if (Find(bond.Other) is not { } other)
        {
            return null;
        }

        NodeName? now = PlaceOf(other);
        NodeName? soon = WillBe(other);
        return bond switch
        {
            { ExcludesOther: true } when (now ?? soon) is { } there =>
                $"{bond.Other} runs on {there}, and the two must not run at the same time",
            { Colocate: Colocation.Never } when now == node || soon == node => $"{bond.Other} is there, and the two must not share a node",
            { Colocate: Colocation.Always } when soon is { } there && there != node =>
                $"{bond.Other} is on {there}, and the two must share a node",
            _ => null,
        };
    }

    /// <summary>Counts the services on a node, and the exclusive ones among them, without the given service.</summary>
    public (int Services, int Exclusives) OthersOn(int index, ServiceRecord record) => PlaceOf(record) == Nodes[index].Name
        ? (_services[index] - 1, _exclusives[index] - (IsExclusive(record.Name) ? 1 : 0))
        : (_services[index], _exclusives[index]);

    /// <summary>Counts a service that will run on a node from now on.</summary>
    public void Place(NodeName node, ServiceDefinition definition, ServiceRecord record)
    {
        Remove(definition, record);
        Count(node, definition.Exclusive > 0, definition.InClone is null ? 1 : 0);
        Room?.Reserve(definition, record, node);
        _planned[record.Name] = node;
    }

    /// <summary>Counts a service away that is being stopped.</summary>
    public void Remove(ServiceDefinition definition, ServiceRecord record)
    {
        // A layout can hand a node to or from an exclusive service, which must wait for the stop.
        if (PlaceOf(record) is { } old && definition.InClone is null && Layout is null)
        {
            Count(old, definition.Exclusive > 0, -1);
        }

        _planned[record.Name] = null;
    }

    /// <summary>Where a service runs or may run: its owner, or where a stop was never proven. Ended incarnations run nothing.</summary>
    public NodeName? PlaceOf(ServiceRecord record) => Census.PlaceOf(record);

    private NodeName? LiveNodeOf(ServiceRecord record, Hold? there) => there is { } hold && !IsVoid(record, hold) ? hold.Node : null;

    private bool IsExclusive(ServiceName name) => Situation.Configuration.FindService(name) is { Exclusive: > 0 };

    private void Count(NodeName node, bool isExclusive, int change)
    {
        if (IndexOf(node) is >= 0 and int index)
        {
            _services[index] += change;
            _exclusives[index] += isExclusive ? change : 0;
        }
    }
}
