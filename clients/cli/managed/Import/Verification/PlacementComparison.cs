using System.Collections.Immutable;
using Quorate.Cli.Import.Cib;
using Quorate.Cli.Import.Conversion;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Clones;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core.Placement;
using Quorate.Scheduler.Core.Placement.Forecasts;

namespace Quorate.Cli.Import.Verification;

/// <param name="Situations">How many were compared.</param>
/// <param name="AssumedAttributes">Needed for placement, and absent from the CIB. They count as 1000 on every node.</param>
/// <param name="Differences">One line for each situation and service on which the two disagree.</param>
internal sealed record Comparison(int Situations, ImmutableArray<string> AssumedAttributes, List<string> Differences);

/// <summary>Compares the placement of an import with Pacemaker's: from cold, after the loss of each node, and after its return.</summary>
internal sealed class PlacementComparison
{
    private const string Assumed = "1000";

    private readonly CibDocument _cib;
    private readonly ClusterConfiguration _configuration;
    private readonly List<ImportedService> _services;
    private readonly List<(CibNode Node, string Name, string Value)> _attributes;
    private readonly PacemakerSimulation _pacemaker;

    /// <summary>Old schemas have the default among the cluster options, where current releases do not read it.</summary>
    private readonly Dictionary<string, int> _legacyStickiness;
    private readonly ImmutableArray<string> _assumed;

    public PlacementComparison(CibDocument cib, ClusterConfiguration configuration, List<ImportedService> services, string program)
    {
        (_cib, _configuration, _services) = (cib, configuration, services);
        Primitive[] primitives = [.. services.SelectMany(service => service.Members)];
        string[] needed =
        [
            .. primitives.Where(member => member.Top.IsPromotable).Select(member => AttributeNames.Score + member.Id),
            .. services.SelectMany(service => new[] { service.Main, service.Primary }).OfType<Placed>()
                .SelectMany(placed => placed.Standings.Nodes.Values).SelectMany(standing => standing.Allowed.Attributes),
        ];
        _attributes =
        [
            .. from node in cib.ClusterNodes
               from pair in node.Transient.Then(node.Permanent).Pairs
               where pair.Name is not ("standby" or "maintenance" or "shutdown" or "terminate" or ['#', ..])
                   && !pair.Name.StartsWith("fail-count-", StringComparison.Ordinal)
               select (node, pair.Name.StartsWith(AttributeNames.Score, StringComparison.Ordinal) ? pair.Name.Split(':')[0]
                   : pair.Name, pair.Value),
        ];
        _assumed = [.. needed.Except(_attributes.Select(attribute => attribute.Name))];
        _attributes.AddRange(from name in _assumed from node in cib.ClusterNodes select (node, name, Assumed));
        _legacyStickiness = primitives.Where(_ => cib.Properties["default-resource-stickiness"] is not null)
            .ToDictionary(member => member.Id, member => member.Stickiness);
        _pacemaker = new(cib, primitives, _attributes, program);
    }

    public async Task<Comparison> CompareAsync(CancellationToken cancellation)
    {
        List<string> lines = [];
        ImmutableDictionary<ServiceName, NodeName> cold = await CompareAsync("all nodes up", null, [], lines, cancellation);
        ImmutableArray<CibNode> losses = _cib.ClusterNodes.Length > 1 ? _cib.ClusterNodes : [];
        foreach (CibNode node in losses)
        {
            ImmutableDictionary<ServiceName, NodeName> without =
                await CompareAsync($"{node.Name} down", node.Name, cold, lines, cancellation);
            await CompareAsync($"{node.Name} back", null, without, lines, cancellation);
        }

        return new(1 + (2 * losses.Length), _assumed, lines);
    }

    private async Task<ImmutableDictionary<ServiceName, NodeName>> CompareAsync(
        string title, string? down, ImmutableDictionary<ServiceName, NodeName> owners, List<string> lines, CancellationToken cancellation)
    {
        ImmutableDictionary<ServiceName, NodeName> planned = OfflinePlanner.Plan(
                _configuration, down is null ? [] : [new(down)], owners,
                _attributes.Select(given => new NodeAttributeValue { Node = new(given.Node.Name), Name = given.Name, Value = given.Value }))
            .Services.Where(plan => plan is { Node: { } node, Action: not PlacementAction.Stop } && node.Value != down)
            .ToImmutableDictionary(plan => plan.Service, plan => plan.Node.GetValueOrDefault());
        ImmutableHashSet<Place> before = [.. PlacesOf(owners).Where(place => place.Node != down)], ours = PlacesOf(planned);
        ImmutableHashSet<Place> theirs = await _pacemaker.PlaceAsync(new(down, before, _legacyStickiness), cancellation);
        if (Differences(ours, theirs).Any())
        {
            theirs = await _pacemaker.PlaceAsync(WithoutTies(down, before, ours, theirs), cancellation);
        }

        lines.AddRange(Differences(ours, theirs).Select(difference => $"{title}: {difference}"));
        return planned;
    }

    /// <summary>A situation in which Pacemaker chooses Quorate's node unless another one has a higher score.</summary>
    /// <remarks>
    /// A service that both sides start or move is put on Quorate's node with a stickiness of 1. A service without stickiness that
    /// Quorate does not move gets 1 as well, because Pacemaker would otherwise move it to balance the load.
    /// </remarks>
    private Situation WithoutTies(
        string? down, ImmutableHashSet<Place> before, ImmutableHashSet<Place> ours, ImmutableHashSet<Place> theirs)
    {
        ImmutableHashSet<string> moved = [.. Changed(before, ours)], movedByBoth = moved.Intersect(Changed(before, theirs));
        IEnumerable<Place> kept = before.Where(place => !movedByBoth.Contains(place.Resource));
        Dictionary<string, int> stickiness = new(
            from service in _services
            from member in service.Members
            let isTied = movedByBoth.Contains(member.Id)
                || (!moved.Contains(member.Id) && service.Members.All(other => other.Stickiness == 0))
            select KeyValuePair.Create(member.Id, !isTied ? member.Stickiness : member == service.Members[0] ? 1 : 0));
        return new(down, [.. kept, .. ours.Where(place => movedByBoth.Contains(place.Resource))], stickiness);
    }

    private static IEnumerable<string> Changed(ImmutableHashSet<Place> before, ImmutableHashSet<Place> after) =>
        before.SymmetricExcept(after).Select(place => place.Resource);

    private ImmutableHashSet<Place> PlacesOf(ImmutableDictionary<ServiceName, NodeName> owners) =>
    [
        .. from service in _services
           from node in _cib.ClusterNodes.Select(node => new NodeName(node.Name))
           where Runs(owners, service.CloneOf is null ? service.Main.Name : CloneMember.InstanceOf(service.Id, node), node)
           from member in service.Members
           select new Place(member.Id, node.Value, service.Primary is { } primary && Runs(owners, primary.Name, node)),
    ];

    private static bool Runs(ImmutableDictionary<ServiceName, NodeName> owners, ServiceName service, NodeName node) =>
        owners.TryGetValue(service, out NodeName owner) && owner == node;

    private IEnumerable<string> Differences(ImmutableHashSet<Place> ours, ImmutableHashSet<Place> theirs) =>
        from service in _services
        from members in service.Members.GroupBy(
            member => (Ours: Describe(ours, member), Theirs: Describe(theirs, member)), member => member.Id)
        where members.Key.Ours != members.Key.Theirs
        select $"{string.Join(", ", members)}: Pacemaker {members.Key.Theirs}, Quorate {members.Key.Ours}";

    private static string Describe(ImmutableHashSet<Place> places, Primitive member) => string.Join(' ', places
        .Where(place => place.Resource == member.Id).Select(place => place.IsPromoted ? $"{place.Node} (promoted)" : place.Node)
        .Order(StringComparer.Ordinal).DefaultIfEmpty("stopped"));
}
