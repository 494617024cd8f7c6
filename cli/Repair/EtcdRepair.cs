using Quorate.Cli.Setup;
using Quorate.Cli.Survival;

namespace Quorate.Cli.Repair;

/// <summary>Restarts this server's etcd member if it hangs, and adds it as a new member if its data is unusable.</summary>
internal sealed class EtcdRepair(string node, CancellationToken cancellation) : IEngineRepair
{
    /// <summary>etcd allocates two files of 64 MB for its log.</summary>
    private const long RebuildBytesMin = 200 * MachineChecks.Megabyte;

    private static readonly TimeSpan Wait = TimeSpan.FromSeconds(20);

    public EngineUnit Unit => EngineUnit.Etcd;

    /// <param name="responds">The local process responds, although it cannot serve a read.</param>
    /// <param name="isVoter">As a working member sees it; null if no member works.</param>
    /// <param name="hasSpace">The disk has room for a rebuild.</param>
    public static Diagnosis Diagnose(bool responds, bool? isVoter, bool hasSpace) => (responds, isVoter) switch
    {
        (true, null) => new("has no majority"),
        (false, null) => new("does not respond", Wait, Remedy.Restart),
        (_, false) => new("is not a voting member", TimeSpan.Zero, hasSpace ? Remedy.Rebuild : Remedy.None),
        (true, true) => new("is cut off from the other members", Wait, Remedy.Restart),
        (false, true) => new("does not respond", Wait, Remedy.Restart, hasSpace ? Remedy.Rebuild : null),
    };

    public Task<bool> WorksAsync(string server) => new EtcdCluster(server, cancellation).WorksAsync();

    public async Task<Diagnosis> DiagnoseAsync(bool mayChange)
    {
        if (TermStanding.Read().Obstacle is { } obstacle)
        {
            return obstacle;
        }

        if (await WorksAsync(node))
        {
            return Diagnosis.Working;
        }

        if (MachineStore.Cluster().IsPairWithoutWitness)
        {
            return new("has no majority or no vote") { Advice = $"quorate-pair repairs this. See on {node}: journalctl -u quorate-pair" };
        }

        bool? isVoter = await FindPeerAsync(WorksAsync) is { } peer ? await peer.IsVoterAsync(node) : null;
        bool responds = await new EtcdCluster(node, cancellation).RespondsAsync();
        return Diagnose(responds, isVoter, MachineChecks.FreeBytes(Unit) > RebuildBytesMin);
    }

    public async Task RebuildAsync()
    {
        EtcdCluster peer = await FindPeerAsync(WorksInOwnTermAsync) ?? throw new SetupException("no other etcd member works");
        // Removed first: a member that starts without its data under its old id could vote twice.
        await peer.RemoveAsync(node);
        await Unit.ClearAsync(cancellation);
        await peer.StartAsync(node);
    }

    private async Task<bool> WorksInOwnTermAsync(string server) => await WorksAsync(server)
        && (await new ServerPeers(cancellation).TrySendAsync(server, SetupRequest.Fetch))?.Term == TermStanding.Read().Term;

    private async Task<EtcdCluster?> FindPeerAsync(Func<string, Task<bool>> suits)
    {
        ClusterRecord cluster = MachineStore.Cluster();
        string[] peers = [.. cluster.WithWitness(cluster.JoinedServers()).Except([node])];
        int index = Array.IndexOf(await Task.WhenAll(peers.Select(suits)), true);
        return index < 0 ? null : new(peers[index], cancellation);
    }
}
