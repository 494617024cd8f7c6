using System.CommandLine;
using Quorate.Cli.Pair;
using Quorate.Cli.Repair;
using Quorate.Cli.Setup;
using Quorate.Quorum.Core.Pair;

namespace Quorate.Cli.Survival;

/// <summary>Leaves the other server as the only voter of etcd when this one shuts down while the witness is down.</summary>
/// <remarks>
/// It runs before this server's quorum replica stops, because failsafe needs both replicas while the primary moves. etcd itself commits
/// each removal, so the two removed members are never a majority. The ordinary repair adds them again.
/// </remarks>
internal static class Departure
{
    private static readonly TimeSpan EtcdTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan StepTimeMax = TimeSpan.FromSeconds(25);

    public static Command Create()
    {
        Command command = new("depart", "For quorate-quorum.service: let the other server continue after a shutdown.") { Hidden = true };
        command.SetAction((_, cancellation) => SetupSteps.ReportAsync(() => RunAsync(cancellation)));
        return command;
    }

    /// <summary>True if the peer has every commit and a vote, and so could continue alone.</summary>
    public static bool IsPossible(EtcdReading etcd, PairNames names) =>
        etcd.IsInSync(names.Peer) && etcd.Voters.Contains(names.Peer) && etcd.Keys is { IsStrict: false, IsPaused: false };

    public static bool HasPeerTakenOver(EtcdReading etcd, PairNames names) => etcd.Keys.Leader == names.Peer && !etcd.IsInSync(names.Self);

    private static async Task RunAsync(CancellationToken cancellation)
    {
        (ClusterRecord cluster, string node) = (MachineStore.Cluster(), MachineStore.State().Node);
        if (cluster.Witness is not { } witness || !cluster.IsServer(node) || await new EtcdCluster(witness, cancellation).WorksAsync())
        {
            return;
        }

        PairNames names = new(node, cluster.Servers.Single(server => server != node));
        using PairEtcd own = new(names, () => EtcdTimeout);
        if (await own.ReadAsync(cancellation) is not { } reading || !IsPossible(reading, names))
        {
            return;
        }

        Console.WriteLine($"handing the cluster over to {names.Peer}, because the witness {witness} does not respond");

        // A stop would wait for this command. Its pending job keeps systemd from restarting the unit.
        await SystemProgram.TryRunAsync(["systemctl", "kill", "--kill-who=main", EngineUnit.Database.Name], cancellation);
        await Retry.UntilAsync(
            $"{names.Peer} to commit alone", async () => await own.ReadAsync(cancellation) is { } now && HasPeerTakenOver(now, names),
            cancellation, StepTimeMax);

        EtcdCluster peer = new(names.Peer, cancellation);
        await peer.RemoveAsync(witness);
        await peer.RemoveAsync(node);

        // A removed member of etcd 3.4 hangs while it exits, which would delay the shutdown.
        await SystemProgram.TryRunAsync(["systemctl", "kill", "--signal=KILL", EngineUnit.Etcd.Name], cancellation);
        await Retry.UntilAsync(
            $"the database on {names.Peer}",
            async () => await peer.WorksAsync() && (await DatabaseProbe.ReadAsync(cluster, names.Peer, cancellation)).IsLeader,
            cancellation, StepTimeMax);
    }
}
