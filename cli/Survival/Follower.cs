using Quorate.Cli.Pair;
using Quorate.Cli.Repair;
using Quorate.Cli.Setup;

namespace Quorate.Cli.Survival;

/// <summary>Discards what this machine has from before a <see cref="ForcedStart"/>. The ordinary repairs then let it rejoin.</summary>
internal static class Follower
{
    /// <summary>Returns only if this machine's data belongs to the term of the offered record.</summary>
    public static async Task FollowAsync(ClusterRecord offered, CancellationToken cancellation)
    {
        if (TermStanding.Read() is { IsOutdated: false } own && own.Term == offered.Term)
        {
            return;
        }

        await using FileStream held = await MachineStore.LockAsync("command", cancellation);
        ClusterRecord cluster = await new ServerPeers(cancellation).StoreAsync(offered);
        if (cluster.ForcedStart is not { } start || start.Term != offered.Term)
        {
            throw new SetupException("another server was started alone later");
        }

        if (TermStanding.Read().IsOutdated)
        {
            await (cluster.Witness == MachineStore.State().Node ? DiscardAsync(cluster, start, cancellation)
                : RepairService.WhileStoppedAsync(() => DiscardAsync(cluster, start, cancellation)));
        }
    }

    private static async Task DiscardAsync(ClusterRecord cluster, ForcedStart start, CancellationToken cancellation)
    {
        string node = MachineStore.State().Node;
        RepairLog.Write(RepairLog.Warning, $"discarding this machine's cluster data, because {start.Founder} has continued without it");
        await EngineUnit.Etcd.KillAsync(cancellation);
        if (cluster.IsServer(node) && start.Absent.Contains(node))
        {
            // TermCheck deletes that file if it finds the machine outdated at boot.
            await DivergedCopy.DiscardAsync(mayHaveContinued: File.Exists(EtcdCluster.BootstrapFile), cancellation);
        }
        else
        {
            // Another survivor keeps its node and its services.
            if (cluster.IsServer(node))
            {
                await EngineUnit.Database.KillAsync(cancellation);
                await EngineUnit.Database.ClearAsync(cancellation);
                await EngineUnit.Database.StartAsync(cancellation);
            }

            await Daemons.BeginReplicaRestartAsync(cancellation);
        }

        // Only now, so that no process takes messages from the old database to the founder's broker.
        await (cluster.HasBrokerCluster ? EngineUnit.Broker.KillAsync(cancellation) : Task.CompletedTask);
        await PairEtcd.DeleteMemberAsync(cancellation);

        // The old data must not return after a power loss.
        await SystemProgram.RunAsync(["sync", "--file-system", .. Preflight.StateDirectories.Where(Directory.Exists)], cancellation);
        MachineStore.Save(MachineStore.State() with { Term = start.Term, Phase = FounderPhase.None });
    }
}
