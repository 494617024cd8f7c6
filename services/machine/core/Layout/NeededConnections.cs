using static Quorate.Machine.Core.Layout.MachineLayout;

namespace Quorate.Machine.Core.Layout;

/// <summary>The ports that a machine must reach on the others, now or after a failover. <c>quorate doctor</c> tries them.</summary>
internal static class NeededConnections
{
    public static GeneratedFile Of(ClusterRecord cluster, string node) => new(
        "/etc/quorate/connections",
        string.Join('\n', [
            MachineFiles.Notice,
            .. from other in cluster.WithWitness(cluster.Servers.Except(cluster.Vacancies)).Except([node])
               from port in PortsOf(cluster, node, other)
               select $"{node} {other} {port}{(MayBeClosed(cluster, port) ? " closed" : "")}",
            "",
        ]));

    private static int[] PortsOf(ClusterRecord cluster, string node, string other)
    {
        bool areServers = cluster.IsServer(node) && cluster.IsServer(other);
        bool usesServer = node != cluster.Witness && cluster.IsServer(other);
        return
        [
            Ports.Quorum, .. When(cluster.RunsReplica(node) || cluster.IsServer(other), Ports.Setup),
            .. When(usesServer, Ports.Scheduler), .. When(usesServer && cluster.RunsBroker(other), Ports.Amqp),
            .. When(cluster.RunsEtcd(node), Ports.Etcd, Ports.EtcdPeer),
            .. When(cluster.RunsDatabase(node) && cluster.IsServer(other), Ports.Postgres, Ports.Patroni),
            .. When(areServers && cluster.HasBrokerProxies, Ports.AmqpDirect),
            .. When(areServers && cluster.HasBrokerCluster, Ports.Epmd, Ports.Erlang),
            .. When(areServers && cluster.IsPair, Ports.Pair, Ports.EtcdRoute),
        ];
    }

    /// <summary>In a pair, quorate-pair opens these ports only on one server, or only at times.</summary>
    private static bool MayBeClosed(ClusterRecord cluster, int port) => cluster.IsPair && port is Ports.Amqp or Ports.EtcdRoute;
}
