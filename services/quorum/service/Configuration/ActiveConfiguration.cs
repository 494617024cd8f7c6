using Quorate.Model.Configuration;
using Quorate.Model.Fencing;

namespace Quorate.Quorum.Service.Configuration;

/// <summary>The <c>cluster.conf</c> this replica decides by. Replaced whole, never changed.</summary>
/// <param name="first">From the file.</param>
/// <param name="text">The text of that file.</param>
/// <param name="isPair">Every node keeps its services without a lease, because one replica of two cannot extend one (rule S17).</param>
/// <param name="rideThroughSeconds">For a file that sets none.</param>
internal sealed class ActiveConfiguration(ClusterConfiguration first, string text, bool isPair = false, int rideThroughSeconds = 0)
{
    private volatile ClusterConfiguration _current = Adapt(RideThrough.WithDefault(first, rideThroughSeconds), isPair);

    /// <summary>The configuration in force.</summary>
    public ClusterConfiguration Current => _current;

    /// <summary>The text of the file that this replica was started with.</summary>
    public string FileText => text;

    public void Replace(ClusterConfiguration configuration) =>
        _current = Adapt(RideThrough.WithDefault(configuration, rideThroughSeconds), isPair);

    private static ClusterConfiguration Adapt(ClusterConfiguration configuration, bool isPair) => !isPair ? configuration
        : configuration with { Nodes = [.. configuration.Nodes.Select(node => node with { KeepsOnLeaseLoss = true })] };
}
