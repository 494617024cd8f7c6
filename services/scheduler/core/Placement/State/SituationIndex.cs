using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Model.Domains;
using Quorate.Scheduler.Core.Placement.Rules;

namespace Quorate.Scheduler.Core.Placement.State;

/// <summary>The lookup tables of a situation. No plan changes them, so both passes share them.</summary>
internal sealed class SituationIndex
{
    private readonly Dictionary<NodeName, int> _indexes = [];
    private readonly Dictionary<string, ImmutableArray<Score>> _domainScores = [];

    public SituationIndex(PlacementSituation situation)
    {
        Situation = situation;
        Records = new(situation.Services.Length);
        Occupants = new(situation.Services.Length);
        foreach ((int index, ClusterNode node) in situation.Configuration.Nodes.Index())
        {
            _indexes[node.Name] = index;
        }

        bool[] isDrained = [.. situation.Configuration.Nodes.Select(node => situation.Membership.IsDrained(node.Name))];
        foreach (ServiceRecord record in situation.Services)
        {
            Records[record.Name] = record;
            (ServiceDefinition? definition, int node) = (situation.Configuration.FindService(record.Name), IndexOf(PresentNodeOf(record)));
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

    public List<ServiceRecord> Exclusives { get; } = [];

    /// <summary>The configured services that are busy, run on a drained node, or are down and not disabled.</summary>
    public List<ServiceRecord> Unsettled { get; } = [];

    /// <summary>The position among the configured nodes; -1 for null, or a node that is not configured.</summary>
    public int IndexOf(NodeName? node) => node is { } name && _indexes.TryGetValue(name, out int index) ? index : -1;

    /// <summary>The owner, or else the node on which a stop is not verified; null if there is none, or its incarnation has ended.</summary>
    public NodeName? PresentNodeOf(ServiceRecord record) => record switch
    {
        { Owner: { } owner, OwnerIncarnation: not null } => Situation.Membership.OfOwner(record) == OwnerStanding.Ended ? null : owner,
        { Hold: { } hold } when !Situation.Membership.HasEnded(hold, record) => hold.Node,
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
