using Quorate.Machine.Core.Pair;
using Quorate.Machine.Service.Engines.Database;

namespace Quorate.Machine.Service.Engines.Etcd;

/// <summary>This machine's etcd member.</summary>
internal sealed class EtcdEngine(LocalMachine machine) : IEngine
{
    private static readonly TimeSpan StartTimeMax = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan StartPoll = TimeSpan.FromMilliseconds(20);

    public EngineUnit Unit => EngineUnit.Etcd;

    public IEngineRepair CreateRepair() => new EtcdRepair(machine);

    /// <summary>The member votes only after it has caught up, so a failed join does not cost etcd its quorum.</summary>
    public async Task JoinAsync(string? sponsor)
    {
        // Without a witness, the second server of a pair gets its member from quorate-pair once its standby is in sync.
        if (machine.Cluster.IsPairWithoutWitness && sponsor is not null)
        {
            await machine.Units.EnableAtBootAsync(Unit.Name);
            return;
        }

        EtcdCluster etcd = new(sponsor ?? machine.Node, machine);
        string[] members = sponsor is null ? [machine.Node] : await Retry.GetAsync<string[]>("etcd to accept a new member", async () =>
        {
            await (await etcd.FindAsync(machine.Node) is null
                ? etcd.Client.AddLearnerAsync(EngineFiles.PeerUrl(machine.Node)) : Task.CompletedTask);
            return [.. (await etcd.Client.ListAsync()).Select(peer => peer.PeerUrl.Split('/', ':') is [.., var host, _] ? host : "")];
        }, machine);

        // The names go into etcd's environment, and a witness can add a member with any name.
        Array.ForEach(members, MachineNames.Check);
        WriteBootstrap(members, isNew: sponsor is null);
        await machine.Units.EnableAsync(Unit.Name);
        await Retry.UntilAsync("the local etcd member", async () =>
        {
            await (await etcd.FindAsync(machine.Node) is { IsLearner: true } own ? etcd.Client.PromoteAsync(own) : Task.CompletedTask);
            return await etcd.IsVoterAsync(machine.Node);
        }, machine);

        // A member that later loses its data must not found a second cluster.
        WriteBootstrap(members);
    }

    public Task AdaptAsync() => Unit.RestartAsync(machine);

    /// <summary>etcd reads the file at each handshake.</summary>
    public Task ReloadCertificateAsync() => Task.CompletedTask;

    /// <summary>etcd transfers its own leadership when it stops, but Patroni needs the local member to stay the primary.</summary>
    public Task HandOverAsync() => new PrimaryHandOver(machine).MoveAsync([]);

    /// <summary>A server of a pair has resigned or was fenced, so there this only waits until the other one is alone.</summary>
    public Task ForgetAsync(string node) =>
        new EtcdCluster(machine.Node, machine).RemoveAsync(node, isGone: machine.Cluster.IsPairWithoutWitness);

    /// <summary>Starts the member with its data, or without any as a learner among these servers.</summary>
    public Task StartAsync(params string[] members)
    {
        WriteBootstrap(members);
        return Unit.StartAsync(machine);
    }

    /// <summary>Without its bootstrap file, the unit does not start at the next boot.</summary>
    public async Task DeleteAsync()
    {
        await Unit.KillAsync(machine);
        machine.Host.Delete(EngineFiles.BootstrapFile, Unit.Directory);
    }

    /// <summary>After <see cref="DeleteAsync"/>, starts a cluster of one voter and writes its first keys.</summary>
    public async Task FoundAsync(long term, KeyChange keys, TimeSpan timeout)
    {
        // A new token gives a new cluster id, so that the old members cannot take part.
        WriteBootstrap([machine.Node], isNew: true, $"ETCD_INITIAL_CLUSTER_TOKEN={term}-{Guid.NewGuid():N}\n");
        await Unit.StartAsync(machine);
        await Retry.UntilAsync("etcd", () => EtcdCluster.Local(machine, timeout).TryChangeAsync(keys), machine, StartTimeMax, StartPoll);
        WriteBootstrap(machine.Cluster.Servers);
    }

    private void WriteBootstrap(IEnumerable<string> servers, bool isNew = false, string more = "") => machine.Host.Write(new(
        EngineFiles.BootstrapFile,
        $"ETCD_INITIAL_CLUSTER={string.Join(',', servers.Select(server => $"{server}={EngineFiles.PeerUrl(server)}"))}\n"
        + $"ETCD_INITIAL_CLUSTER_STATE={(isNew ? "new" : "existing")}\n{more}"));
}
