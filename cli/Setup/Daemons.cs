using Quorate.Contracts;
using Quorate.Contracts.Views;

namespace Quorate.Cli.Setup;

/// <summary>Starts and restarts Quorate's own units on this machine.</summary>
internal static class Daemons
{
    /// <summary>Exists from a change of the layout until the daemons or the machine have restarted.</summary>
    public const string OutdatedFile = "/run/quorate-layout.changed";

    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(10);

    private static readonly (string Unit, int Port)[] Replicas =
        [("quorate-quorum", Ports.QuorumLocal), ("quorate-scheduler", Ports.SchedulerLocal)];

    public static async Task StartReplicasAsync(CancellationToken cancellation)
    {
        foreach ((string unit, int port) in OwnReplicas())
        {
            await SystemProgram.EnableAsync([unit], cancellation);
            await AwaitReadyAsync(unit, port, cancellation);
        }
    }

    /// <summary>Does not wait until they are ready, which needs the database and a broker.</summary>
    public static Task BeginReplicaRestartAsync(CancellationToken cancellation) =>
        SystemProgram.RunAsync(["systemctl", "restart", "--no-block", .. OwnReplicas().Select(replica => replica.Unit)], cancellation);

    /// <summary>Refuses a restart that would stop the services of other nodes.</summary>
    public static async Task CheckRestartAsync(CancellationToken cancellation)
    {
        string node = MachineStore.State().Node;
        using RunningCluster running = new(cancellation);
        ClusterView view = await running.ReadAsync();
        int ownVotes = view.Nodes.Where(known => known.Name.Value == node && known.State == NodeState.Online).Sum(known => known.Votes);
        bool isOnlyServer = MachineStore.Cluster().JoinedServers().SequenceEqual([node]);
        Preflight.Require(!view.IsQuorate || view.IsMaintenance || view.Nodes.Count == 1 ? [] :
        [
            view.Votes - ownVotes < view.VotesNeeded ? $"the cluster would lose quorum without {node}; start the other nodes" : null,
            isOnlyServer ? $"{node} has the only quorum replica; first run quorate drain {node} and quorate maintenance on" : null,
        ]);
    }

    /// <summary>The node hands over its services first, and is down while the replicas restart.</summary>
    public static async Task RestartAsync(CancellationToken cancellation)
    {
        string node = MachineStore.State().Node;
        await SystemProgram.RunAsync(["systemctl", "stop", "quorate-node"], cancellation);
        foreach ((string unit, int port) in OwnReplicas())
        {
            await SystemProgram.RunAsync(["systemctl", "restart", unit], cancellation);
            await AwaitReadyAsync(unit, port, cancellation);
        }

        if (MachineStore.Cluster().Witness == node)
        {
            return;
        }

        await SystemProgram.RunAsync(["systemctl", "try-restart", "quorate-rmtab"], cancellation);
        File.Delete(OutdatedFile);
        await SystemProgram.RunAsync(["systemctl", "start", "quorate-node"], cancellation);
        using RunningCluster running = new(cancellation);
        await running.AwaitOnlineAsync(node);
    }

    private static (string Unit, int Port)[] OwnReplicas()
    {
        (ClusterRecord cluster, string node) = (MachineStore.Cluster(), MachineStore.State().Node);
        return cluster.IsServer(node) ? Replicas : cluster.Witness == node ? Replicas[..1] : [];
    }

    private static async Task AwaitReadyAsync(string unit, int port, CancellationToken cancellation)
    {
        using HttpClient client = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = ResponseTimeout };
        await Retry.UntilAsync(unit, async () =>
        {
            using HttpResponseMessage response = await client.GetAsync(new Uri($"http://127.0.0.1:{port}/health/ready"), cancellation);
            return response.IsSuccessStatusCode ? true : throw new IOException(await response.Content.ReadAsStringAsync(cancellation));
        }, cancellation);
    }
}
