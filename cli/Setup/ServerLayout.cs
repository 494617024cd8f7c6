using Quorate.Cli.Pair;
using Quorate.Cli.Repair;

namespace Quorate.Cli.Setup;

/// <summary>Brings this server's engines to the layout of the cluster record. Safe to repeat.</summary>
internal sealed class ServerLayout(string node, CancellationToken cancellation)
{
    /// <summary>Differs between two records if a running server must change.</summary>
    public static string? Of(ClusterRecord cluster) =>
        cluster.IsPair ? string.Join(' ', cluster.Servers.Append(cluster.Witness ?? "")).TrimEnd() : null;

    public async Task ApplyAsync()
    {
        await using FileStream held = await MachineStore.LockAsync(EngineUnit.Lock, cancellation);
        (ClusterRecord cluster, string? before) = (MachineStore.Cluster(), MachineStore.State().Layout);
        if (Of(cluster) == before)
        {
            return;
        }

        await HostsFile.RefreshAsync(cluster, cancellation);
        await SystemProgram.RunAsync(["systemctl", "try-restart", "quorate-repair"], cancellation);
        if (!cluster.IsPair)
        {
            await SystemProgram.RunAsync(["systemctl", "disable", "--quiet", "--now", PairService.Unit], cancellation);
            PairMachine.Forget();
            await RestartDatabaseAsync(cluster);
            await ClusterBrokerAsync(cluster.Members[^1].Sponsor ?? cluster.Servers[0]);
        }
        else
        {
            await (before is null ? SeparateBrokerAsync(cluster) : Task.CompletedTask);
            await SystemProgram.RunAsync(["systemctl", "enable", "--quiet", PairService.Unit], cancellation);
            await SystemProgram.RunAsync(["systemctl", "restart", PairService.Unit], cancellation);
            await (before is null ? RestartDatabaseAsync(cluster) : Task.CompletedTask);
        }

        await (cluster.JoinedServers().Length > 1 ? File.WriteAllBytesAsync(Daemons.OutdatedFile, [], cancellation) : Task.CompletedTask);
        MachineStore.Save(MachineStore.State() with { Layout = Of(cluster) });
    }

    /// <summary>Patroni reads the address of etcd only at its start.</summary>
    private async Task RestartDatabaseAsync(ClusterRecord cluster)
    {
        await EngineUnit.Database.StopAsync(cancellation);
        await EngineUnit.Database.StartAsync(cancellation);
        await Retry.UntilAsync("PostgreSQL", async () => (await DatabaseProbe.ReadAsync(cluster, node, cancellation)).Works, cancellation);
    }

    /// <summary>The first server to change leaves the other with a broker cluster of one, and with all messages.</summary>
    private async Task SeparateBrokerAsync(ClusterRecord cluster)
    {
        RabbitCluster broker = new(cancellation);
        await OperatorDefinitions.SaveAsync(cancellation);
        if (await BrokerInspection.ReadAsync(cancellation) is { Members: 1 })
        {
            await RestartBrokerAsync();
            return;
        }

        await broker.TryLeaveAsync(node);
        await EngineUnit.Broker.ClearAsync(cancellation);
        await broker.FoundAsync(cluster, node);
    }

    /// <param name="seed">The server whose broker keeps its data, and which the others join.</param>
    private async Task ClusterBrokerAsync(string seed)
    {
        if (node == seed)
        {
            await RestartBrokerAsync();
            return;
        }

        await EngineUnit.Broker.ClearAsync(cancellation);
        await new RabbitCluster(cancellation, seed).RemoveAsync(node);
        await new RabbitCluster(cancellation).StartAsync(node, seed);
    }

    private async Task RestartBrokerAsync()
    {
        await EngineUnit.Broker.StopAsync(cancellation);
        await SystemProgram.RunAsync(["systemctl", "start", EngineUnit.Broker.Name], cancellation);
    }
}
