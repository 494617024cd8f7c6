namespace Quorate.Cli.Setup;

/// <summary>A machine's node name, and what it runs besides the node.</summary>
internal sealed record MachineRole(string Node, bool IsServer, bool RunsDatabase, bool RunsBroker, IReadOnlyList<string> Servers)
{
    public static MachineRole Of(ClusterRecord cluster, string node) => new(
        node, cluster.IsServer(node), cluster.RunsDatabase(node), cluster.RunsBroker(node), [.. cluster.Servers.Except(cluster.Vacancies)]);
}
