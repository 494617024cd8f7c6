using System.Collections.Immutable;
using Quorate.Model.Configuration;

namespace Quorate.Tests.Simulation.Edits;

/// <summary>The stored versions, oldest first. The lock on this row is the turn to apply a configuration.</summary>
internal sealed record ConfigurationRow(ImmutableArray<ClusterConfiguration> Versions)
{
    public const string Key = "configuration/versions";

    public ClusterConfiguration Active => Versions[^1];

    public ClusterConfiguration? Find(string digest) => Versions.FirstOrDefault(version => version.Digest == digest);
}
