using Quorate.Machine.Service.Engines;
using Quorate.Machine.Service.Engines.Database;
using Quorate.Machine.Service.Engines.Etcd;

namespace Quorate.Machine.Service.Repair;

/// <summary>Discards what this machine has from before a <see cref="ForcedStart"/>. The ordinary repairs then let it rejoin.</summary>
internal static class Follower
{
    /// <summary>Returns only if this machine's data belongs to the term of the offered record.</summary>
    public static async Task FollowAsync(ClusterRecord offered, LocalMachine machine)
    {
        if (machine.Standing is { IsOutdated: false } own && own.Term == offered.Term)
        {
            return;
        }

        using IDisposable held = await machine.Store.LockAsync("command");
        ClusterRecord cluster = await machine.Peers.StoreAsync(offered);
        if (cluster.ForcedStart is not { } start || start.Term != offered.Term)
        {
            throw new SetupException("another server was started alone later");
        }

        if (machine.Standing.IsOutdated)
        {
            await (cluster.Witness == machine.Node ? DiscardAsync(cluster, start, machine)
                : RepairService.WhileStoppedAsync(machine, () => DiscardAsync(cluster, start, machine)));
        }
    }

    private static async Task DiscardAsync(ClusterRecord cluster, ForcedStart start, LocalMachine machine)
    {
        machine.Host.Log(LogEvent.StartAlone, $"discarding this machine's cluster data, because {start.Founder} has continued without it");
        await EngineUnit.Etcd.KillAsync(machine);
        if (cluster.IsServer(machine.Node) && start.Absent.Contains(machine.Node))
        {
            // TermCheck deletes that file if it finds the machine outdated at boot.
            await DivergedCopy.DiscardAsync(mayHaveContinued: machine.Host.Exists(EngineFiles.BootstrapFile), machine);
        }
        else
        {
            // Another survivor keeps its node and its services.
            if (cluster.IsServer(machine.Node))
            {
                await EngineUnit.Database.KillAsync(machine);
                await EngineUnit.Database.ClearAsync(machine);
                await EngineUnit.Database.StartAsync(machine);
            }

            await Daemons.BeginReplicaRestartAsync(machine);
        }

        // Only now, so that no process takes messages from the old database to the founder's broker.
        await (cluster.HasBrokerCluster ? EngineUnit.Broker.KillAsync(machine) : Task.CompletedTask);
        await new EtcdEngine(machine).DeleteAsync();

        // The old data must not return after a power loss.
        await machine.RunAsync(["sync", "--file-system", .. MachinePaths.StateDirectories.Where(machine.Host.Exists)]);
        machine.Store.Save(machine.State with { Term = start.Term, Phase = FounderPhase.None });
    }
}
