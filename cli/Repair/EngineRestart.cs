using Quorate.Cli.Pair;
using Quorate.Cli.Setup;

namespace Quorate.Cli.Repair;

/// <summary>Restarts the engines on this server whose programs or settings have changed, one at a time.</summary>
internal sealed class EngineRestart(string node, SetupSteps steps, CancellationToken cancellation)
{
    private static readonly TimeSpan PeersWait = TimeSpan.FromSeconds(90);

    public async Task RunAsync()
    {
        await using FileStream? held = steps.IsDryRun ? null : await MachineStore.LockAsync(EngineUnit.Lock, cancellation);
        if (MachineStore.Cluster().IsServer(node))
        {
            // This also ends a repair in progress. The new process begins none while the lock is held.
            string[] restart = ["systemctl", "try-restart", "quorate-repair", PairService.Unit];
            await steps.RunAsync("restart the repair service", () => SystemProgram.RunAsync(restart, cancellation));
        }

        await using Engines engines = new(node, cancellation);
        foreach (IEngineRepair engine in engines.All)
        {
            if (await engine.Unit.IsOutdatedAsync(cancellation))
            {
                await steps.RunAsync($"restart {engine.Unit.Title}, which was updated", () => RestartAsync(engine));
            }
        }
    }

    private async Task RestartAsync(IEngineRepair engine)
    {
        // A broker of a new major version works only when most servers have it; quorate-repair then forms the cluster again.
        bool isNeeded = await engine.WorksAsync(node) && !(engine is BrokerRepair broker && broker.ChangesVersion());
        if (isNeeded && await FindMissingPeerAsync(engine) is { } peer)
        {
            Console.WriteLine($"Action required: {engine.Unit.Title} was not restarted, because it does not work on {peer}. "
                + "Repeat this command when quorate doctor reports no lost redundancy.");
            return;
        }

        if (isNeeded)
        {
            await new HandOver(node, cancellation).BeforeStopAsync(engine.Unit);
        }

        await engine.Unit.StopAsync(cancellation);
        await engine.Unit.StartAsync(cancellation);
        if (isNeeded)
        {
            await Retry.UntilAsync(engine.Unit.Title, () => engine.WorksAsync(node), cancellation);
        }
    }

    private async Task<string?> FindMissingPeerAsync(IEngineRepair engine)
    {
        ClusterRecord cluster = MachineStore.Cluster();
        string[] servers = engine is EtcdRepair ? cluster.WithWitness(cluster.JoinedServers()) : cluster.JoinedServers();
        foreach (string peer in servers.Except([node]))
        {
            try
            {
                await Retry.UntilAsync($"{engine.Unit.Title} on {peer}", () => engine.WorksAsync(peer), cancellation, PeersWait);
            }
            catch (SetupException)
            {
                return peer;
            }
        }

        return null;
    }
}
