namespace Quorate.Machine.Core.Layout;

/// <summary>A machine's node name, and what it runs besides the node.</summary>
internal sealed record MachineRole(string Node, bool IsServer, bool RunsDatabase, bool RunsBroker, IReadOnlyList<string> Servers)
{
    /// <summary>See <see cref="ClusterRecord.PlannedNodes"/>.</summary>
    public IReadOnlyList<string> PlannedNodes { get; init; } = [];

    /// <summary>See <see cref="ClusterRecord.PostgresVersion"/>.</summary>
    public int? PostgresVersion { get; init; }

    public bool IsIpv6 { get; init; }

    public bool IsWitness { get; init; }

    /// <summary>It is a server of a pair.</summary>
    public bool IsPair { get; init; }

    /// <summary>It runs quorate-amqp.</summary>
    public bool HasProxy { get; init; }

    /// <summary>The ports that this machine must reach on a server.</summary>
    public IReadOnlyList<int> ServerPorts { get; init; } = [];

    public static MachineRole Of(ClusterRecord cluster, string node) => new(
        node, cluster.IsServer(node), cluster.RunsDatabase(node), cluster.RunsBroker(node), [.. cluster.Servers.Except(cluster.Vacancies)])
    {
        PlannedNodes = cluster.PlannedNodes,
        PostgresVersion = cluster.PostgresVersion,
        IsIpv6 = cluster.IsIpv6,
        IsWitness = cluster.Witness == node,
        IsPair = cluster.IsPair && cluster.IsServer(node),
        HasProxy = cluster.HasBrokerProxies && cluster.IsServer(node),

        // The broker's port of a pair is open on one server only, and the ports of quorate-pair may not be open yet.
        ServerPorts =
        [
            Ports.Scheduler, Ports.Quorum,
            .. MachineLayout.When(
                cluster.Broker is null && !cluster.IsPair && cluster.Find(node) is not { ChangedLayout: true }, Ports.Amqp),
            .. MachineLayout.When(cluster.RunsBroker(node) && cluster.HasBrokerCluster, Ports.Epmd, Ports.Erlang),
            .. MachineLayout.When(
                cluster.RunsBroker(node) && cluster.HasBrokerProxies
                    && cluster.Find(node) is not { ChangedLayout: true }, Ports.AmqpDirect),
            .. MachineLayout.When(cluster.RunsEtcd(node), Ports.Etcd, Ports.EtcdPeer, Ports.Postgres, Ports.Patroni),
        ],
    };

    /// <summary>In start order.</summary>
    public EngineUnit[] Engines() =>
    [
        .. MachineLayout.When(RunsDatabase || IsWitness, EngineUnit.Etcd), .. MachineLayout.When(RunsDatabase, EngineUnit.Database),
        .. MachineLayout.When(RunsBroker, EngineUnit.Broker),
    ];

    /// <summary>The ports of its control plane. Not the port mapper's: rabbitmqctl leaves one running, which the broker can use.</summary>
    public int[] OwnPorts() =>
    [
        .. MachineLayout.When(IsServer || IsWitness, Ports.Quorum, Ports.QuorumLocal, Ports.Setup),
        .. MachineLayout.When(IsServer, Ports.Scheduler, Ports.SchedulerLocal),
        .. MachineLayout.When(IsPair, Ports.Pair, Ports.EtcdRoute),
        .. MachineLayout.When(IsPair || HasProxy, Ports.AmqpDirect),
        .. MachineLayout.When(RunsDatabase || IsWitness, Ports.Etcd, Ports.EtcdPeer),
        .. MachineLayout.When(RunsDatabase, Ports.Postgres, Ports.Patroni),
        .. MachineLayout.When(RunsBroker, Ports.Amqp, Ports.Erlang),
    ];
}
