namespace Quorate.Cli.Setup;

/// <summary>A machine's node name, and what it runs besides the node.</summary>
internal sealed record MachineRole(string Node, bool IsServer, bool RunsDatabase, bool RunsBroker, IReadOnlyList<string> Servers)
{
    /// <summary>See <see cref="ClusterRecord.PlannedNodes"/>.</summary>
    public IReadOnlyList<string> PlannedNodes { get; init; } = [];

    /// <summary>See <see cref="ClusterRecord.PostgresVersion"/>.</summary>
    public int? PostgresVersion { get; init; }

    /// <summary>The ports that this machine must reach on a server.</summary>
    public IReadOnlyList<int> ServerPorts { get; init; } = [];

    public static MachineRole Of(ClusterRecord cluster, string node) => new(
        node, cluster.IsServer(node), cluster.RunsDatabase(node), cluster.RunsBroker(node), [.. cluster.Servers.Except(cluster.Vacancies)])
    {
        PlannedNodes = cluster.PlannedNodes,
        PostgresVersion = cluster.PostgresVersion,
        ServerPorts =
        [
            Ports.Scheduler, Ports.Quorum,
            .. When(cluster.Broker is null, Ports.Amqp),
            .. When(cluster.RunsBroker(node), Ports.Epmd, Ports.Erlang),
            .. When(cluster.RunsDatabase(node), Ports.Etcd, Ports.EtcdPeer, Ports.Postgres, Ports.Patroni),
        ],
    };

    private static int[] When(bool isNeeded, params int[] ports) => isNeeded ? ports : [];
}
