using Quorate.Machine.Core.Pair;
using Quorate.Machine.Service.Engines.Database;
using Quorate.Machine.Service.Engines.Etcd;

namespace Quorate.Machine.Service.Pair;

/// <summary>Leaves the other server as the only voter of etcd when this one shuts down while the witness is down.</summary>
/// <remarks>
/// It runs before this server's quorum replica stops, because failsafe needs both replicas while the primary moves. etcd itself commits
/// each removal, so the two removed members are never a majority. The ordinary repair adds them again.
/// </remarks>
internal static class Departure
{
    private static readonly TimeSpan EtcdTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan StepTimeMax = TimeSpan.FromSeconds(25);

    /// <summary>True if the peer has every commit and a vote, and so could continue alone.</summary>
    public static bool IsPossible(EtcdReading etcd, PairNames names) =>
        etcd.IsInSync(names.Peer) && etcd.Voters.Contains(names.Peer) && etcd.Keys is { IsStrict: false, IsPaused: false };

    public static bool HasPeerTakenOver(EtcdReading etcd, PairNames names) => etcd.Keys.Leader == names.Peer && !etcd.IsInSync(names.Self);

    public static async Task RunAsync(LocalMachine machine)
    {
        (ClusterRecord cluster, string node) = (machine.Cluster, machine.Node);
        if (cluster.Witness is not { } witness || !cluster.IsServer(node) || await new EtcdCluster(witness, machine).WorksAsync())
        {
            return;
        }

        PairNames names = new(node, cluster.Servers.Single(server => server != node));
        PairEtcd own = new(names, machine.Host, () => EtcdTimeout);
        if (await own.ReadAsync(machine.Cancellation) is not { } reading || !IsPossible(reading, names))
        {
            return;
        }

        machine.Host.Log(LogEvent.Progress, $"handing the cluster over to {names.Peer}, because the witness {witness} does not respond");

        // A stop would wait for this command. Its pending job keeps systemd from restarting the unit.
        await machine.Units.TerminateAsync(EngineUnit.Database.Name);
        await Retry.UntilAsync(
            $"{names.Peer} to commit alone", async () =>
                await own.ReadAsync(machine.Cancellation) is { } now && HasPeerTakenOver(now, names),
            machine, StepTimeMax);

        EtcdCluster peer = new(names.Peer, machine);
        await peer.RemoveAsync(witness);
        await peer.RemoveAsync(node);

        // A removed member of etcd 3.4 hangs while it exits, which would delay the shutdown.
        await machine.Units.KillAsync(EngineUnit.Etcd.Name);
        await Retry.UntilAsync(
            $"the database on {names.Peer}",
            async () => await peer.WorksAsync() && (await DatabaseInspector.ReadAsync(names.Peer, machine)).IsLeader,
            machine, StepTimeMax);
    }
}
