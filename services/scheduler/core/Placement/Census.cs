using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Model.Domains;

namespace Quorate.Scheduler.Core.Placement;

/// <summary>The indexes of a situation that no plan changes. Both plans for an event share them.</summary>
internal sealed class Census
{
    private readonly Dictionary<NodeName, int> _indexes = [];
    private readonly Dictionary<string, ImmutableArray<Score>> _domainScores = [];

    public Census(PlacementSituation situation)
    {
        Situation = situation;
        Records = new(situation.Services.Length);
        Occupants = new(situation.Services.Length);
        foreach ((int index, ClusterNode node) in situation.Configuration.Nodes.Index())
        {
            _indexes[node.Name] = index;
        }

        OtherLoad = [.. situation.OtherLoad
            .Where(load => load.Incarnation is not { } incarnation
                || situation.Membership.Of(load.Node, incarnation) != OwnerStanding.Ended)
            .Select(load => (Node: IndexOf(load.Node), load.Services)).Where(load => load.Node >= 0)];
        bool[] isDrained = [.. situation.Configuration.Nodes.Select(node => situation.Membership.IsDrained(node.Name))];
        foreach (ServiceRecord record in situation.Services)
        {
            Records[record.Name] = record;
            (ServiceDefinition? definition, int node) = (situation.Configuration.FindService(record.Name), IndexOf(PlaceOf(record)));
            if (node >= 0)
            {
                Occupants.Add((record, definition, node));
            }

            if (definition?.Exclusive > 0)
            {
                Exclusives.Add(record);
            }

            if (definition is not null && (record is not { Journey: null, Receiver: null, UnverifiedTarget: null }
                || (node >= 0 ? isDrained[node] : record is not { State: ServiceState.Disabled, IsRemoved: false })))
            {
                Unsettled.Add(record);
            }
        }
    }

    public PlacementSituation Situation { get; }

    public Dictionary<ServiceName, ServiceRecord> Records { get; }

    /// <summary>The services that may run on a configured node.</summary>
    public List<(ServiceRecord Record, ServiceDefinition? Definition, int Node)> Occupants { get; }

    /// <summary>The number of services on a node whose records were not loaded.</summary>
    public List<(int Node, int Services)> OtherLoad { get; }

    public List<ServiceRecord> Exclusives { get; } = [];

    /// <summary>The configured services that are busy, run on a drained node, or are down and not disabled.</summary>
    public List<ServiceRecord> Unsettled { get; } = [];

    public int IndexOf(NodeName? node) => node is { } name && _indexes.TryGetValue(name, out int index) ? index : -1;

    /// <inheritdoc cref="Board.PlaceOf"/>
    public NodeName? PlaceOf(ServiceRecord record) => record switch
    {
        { Owner: { } owner, OwnerIncarnation: { } incarnation } =>
            Situation.Membership.Of(owner, incarnation, record.Generation) == OwnerStanding.Ended ? null : owner,
        { Hold: { } hold } when Situation.Membership.Of(hold.Node, hold.Incarnation, record.Generation) != OwnerStanding.Ended => hold.Node,
        _ => null,
    };

    /// <summary>The scores of all nodes. Services of one domain share them, unless their owners or requirements matter.</summary>
    public ImmutableArray<Score> DomainScoresOf(ServiceDefinition definition, ServiceRecord record)
    {
        FailoverDomain? domain = FailoverDomainScore.DomainOf(definition, Situation.Configuration);
        bool isShared = !NodeRequirements.AppliesTo(definition) && (record.Owner is null || domain is not { IsNoFailback: true });
        if (isShared && _domainScores.TryGetValue(domain?.Name ?? "", out ImmutableArray<Score> scores))
        {
            return scores;
        }

        scores = FailoverDomainScore.OfAll(definition, Situation.Configuration, Situation.Membership, record);
        return isShared ? _domainScores[domain?.Name ?? ""] = scores : scores;
    }
}
