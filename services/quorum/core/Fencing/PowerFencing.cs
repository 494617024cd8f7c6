using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Configuration;

namespace Quorate.Quorum.Core.Fencing;

/// <summary>Whether each node is fenced only by power, by the agents that one replica has.</summary>
/// <param name="Digest">Of the configuration that was classified.</param>
/// <param name="Nodes">Null where the replica cannot tell.</param>
internal sealed record PowerFencing(string Digest, ImmutableDictionary<NodeName, bool?> Nodes)
{
    public bool? Of(NodeName node, ClusterConfiguration configuration) =>
        configuration.Digest == Digest ? Nodes.GetValueOrDefault(node) : null;
}
