using Quorate.Model.Configuration;
using Quorate.Model.Fencing;

namespace Quorate.Quorum.Service.Configuration;

/// <summary>The <c>cluster.conf</c> this replica decides by. Replaced whole, never changed.</summary>
/// <param name="first">From the file.</param>
/// <param name="text">The text of that file.</param>
/// <param name="isPair">Every node keeps its services without a lease, because one replica of two cannot extend one (rule S17).</param>
/// <param name="rideThroughSeconds">For a file that sets none; null for the default.</param>
internal sealed class ActiveConfiguration(ClusterConfiguration first, string text, bool isPair = false, int? rideThroughSeconds = 0)
{
    private volatile Readings _readings = Read(first, isPair, rideThroughSeconds);

    /// <summary>The configuration in force.</summary>
    public ClusterConfiguration Current => HasOlderReplica ? _readings.Older : _readings.Own;

    /// <summary>True while a replica of 0.5.0 is active. Its defaults then apply, so that no replica undoes another's decision.</summary>
    public bool HasOlderReplica { get; set; }

    /// <summary>The text of the file that this replica was started with.</summary>
    public string FileText => text;

    public void Replace(ClusterConfiguration configuration) => _readings = Read(configuration, isPair, rideThroughSeconds);

    private static Readings Read(ClusterConfiguration read, bool isPair, int? seconds)
    {
        read = !isPair ? read : read with { Nodes = [.. read.Nodes.Select(node => node with { KeepsOnLeaseLoss = true })] };
        ClusterConfiguration older = read.Quorum.IsTwoNodeByDefault ? read with { Quorum = read.Quorum with { IsTwoNode = false } } : read;
        return new(RideThrough.WithDefault(read, seconds), RideThrough.WithDefault(older, seconds ?? 0));
    }

    private sealed record Readings(ClusterConfiguration Own, ClusterConfiguration Older);
}
