using Quorate.Machine.Core.Repair;
using Quorate.Quorum.Core.Peers;

namespace Quorate.Machine.Service.Engines.Etcd;

/// <summary>Restarts this server's etcd member if it hangs, and adds it as a new member if its data is unusable.</summary>
internal sealed class EtcdRepair(LocalMachine machine) : IEngineRepair
{
    /// <summary>etcd allocates two files of 64 MB for its log.</summary>
    private const long RebuildBytesMin = 200 * EngineUnit.Megabyte;

    private static readonly TimeSpan ComparisonInterval = TimeSpan.FromSeconds(30);

    private bool _hasWorked;
    private bool _hasAgreed;
    private Moment _sinceComparison = machine.Mark();

    public EngineUnit Unit => EngineUnit.Etcd;

    public Task<bool> WorksAsync(string server) => new EtcdCluster(server, machine).WorksAsync();

    public async Task<Diagnosis> DiagnoseAsync(bool mayChange)
    {
        if (machine.Standing.Obstacle is { } obstacle)
        {
            return obstacle;
        }

        bool hadWorked = _hasWorked;
        _hasWorked = await WorksAsync(machine.Node);
        if (_hasWorked)
        {
            return await HasDivergedAsync() ? new("has other keys than the other members", TimeSpan.Zero, Remedy.Rebuild)
                : Diagnosis.Working;
        }

        if (machine.Cluster.IsPairWithoutWitness)
        {
            return new(
                "has no majority or no vote") { Advice = $"quorate-pair repairs this. See on {machine.Node}: journalctl -u quorate-pair" };
        }

        // The search for the cause can take two more timeouts, so the fault is reported first.
        if (hadWorked)
        {
            return new("does not serve reads");
        }

        bool? isVoter =
            await FindPeerAsync(WorksAsync) is { } peer ? await new EtcdCluster(peer, machine).IsVoterAsync(machine.Node) : null;
        Task<bool> responds = RespondsAsync(machine.Node);
        bool areOthersSilent = isVoter is null && machine.Layout.PeersOf(Unit).Length > 0 && await FindPeerAsync(RespondsAsync) is null;
        return EngineDiagnosis.OfEtcd(await responds, isVoter, machine.Host.FreeBytes(Unit.Home) > RebuildBytesMin, areOthersSilent);
    }

    public async Task RebuildAsync()
    {
        string peer = await FindPeerAsync(WorksInOwnTermAsync) ?? throw new SetupException("no other etcd member works");
        // Removed first: a member that starts without its data under its old id could vote twice.
        await new EtcdCluster(peer, machine).RemoveAsync(machine.Node);
        await Unit.ClearAsync(machine);
        await new EtcdEngine(machine).JoinAsync(peer);
    }

    /// <summary>A member that was rolled back and one that lags can together replace entries that this one has applied.</summary>
    /// <remarks>The reads are linearizable, so one between two equal ones must be equal too. One agreement ends the comparisons.</remarks>
    private async Task<bool> HasDivergedAsync()
    {
        // After a forced start, the other two can still be a cluster of their own.
        if (_hasAgreed || _sinceComparison.Elapsed < ComparisonInterval || machine.State.Phase != FounderPhase.None
            || machine.Layout.PeersOf(Unit) is not [var first, var second])
        {
            return false;
        }

        Task<PatroniKeys?> ReadAsync(string server) => new EtcdCluster(server, machine).TryReadAsync();
        if (await ReadAsync(first) is { } before && await ReadAsync(machine.Node) is { } own && await ReadAsync(second) is { } after
            && before.All.SequenceEqual(after.All))
        {
            _hasAgreed = !before.All.Except(own.All).Any();
            return !_hasAgreed;
        }

        _sinceComparison = machine.Mark();
        return false;
    }

    private Task<bool> RespondsAsync(string server) => new EtcdCluster(server, machine).RespondsAsync();

    private async Task<bool> WorksInOwnTermAsync(string server) => await WorksAsync(server)
        && (await machine.Peers.TrySendAsync(server, SetupRequest.Fetch))?.Term == machine.Standing.Term;

    private async Task<string?> FindPeerAsync(Func<string, Task<bool>> suits)
    {
        string[] peers = machine.Layout.PeersOf(Unit);
        return peers.ElementAtOrDefault(Array.IndexOf(await Task.WhenAll(peers.Select(suits)), true));
    }
}
