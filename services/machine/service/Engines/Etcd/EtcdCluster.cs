using Quorate.Machine.Core.Pair;
using Quorate.Quorum.Core.Peers;
using Quorate.Quorum.Drivers;

namespace Quorate.Machine.Service.Engines.Etcd;

/// <summary>Uses the private etcd cluster through one of its members.</summary>
internal sealed class EtcdCluster(Uri member, LocalMachine machine, TimeSpan? timeout)
{
    public EtcdCluster(string server, LocalMachine machine, TimeSpan? timeout = null)
        : this(new Uri($"https://{server}:{Ports.Etcd}"), machine, timeout)
    {
    }

    public EtcdClient Client => Connect(EngineApi.ResponseTimeout);

    /// <summary>See <see cref="EtcdClient.Scope"/>.</summary>
    public string Scope { get; init; } = "quorate";

    /// <summary>The member that this server's Patroni uses.</summary>
    public static EtcdCluster OfPatroni(LocalMachine machine) => new(new Uri($"https://{machine.Layout.EtcdOfPatroni}"), machine, null);

    public static EtcdCluster Local(LocalMachine machine, TimeSpan timeout) =>
        new(new Uri($"https://127.0.0.1:{Ports.Etcd}"), machine, timeout);

    /// <summary>Null unless the member votes and has a majority: only then does it serve a linearizable read.</summary>
    public Task<PatroniKeys?> TryReadAsync() => Connect(EngineApi.ProbeTimeout).ReadAsync().OrNullAsync();

    public async Task<bool> WorksAsync() => await TryReadAsync() is not null;

    public async Task<bool> RespondsAsync() => await EngineApi.ProbeAsync($"{member}version", machine) is not null;

    public Task<bool> TryChangeAsync(KeyChange change) =>
        Client.TryCommitAsync(change.Unchanged, change.Values.Select(entry => Client.Put(entry.Key, entry.Value)));

    public async Task<EtcdClient.Peer?> FindAsync(string node) =>
        (await Client.ListAsync()).FirstOrDefault(peer => peer.PeerUrl == EngineFiles.PeerUrl(node));

    public async Task<bool> IsVoterAsync(string node) => await FindAsync(node) is { IsLearner: false };

    /// <param name="node">The member.</param>
    /// <param name="isGone">Only waits, because quorate-pair replaces the cluster.</param>
    public Task RemoveAsync(string node, bool isGone = false) => Retry.UntilAsync($"etcd to remove {node}", async () =>
    {
        EtcdClient.Peer? peer = await FindAsync(node);
        if (peer is not null && !isGone)
        {
            await Client.RemoveAsync(peer);
        }

        return peer is null || !isGone;
    }, machine);

    private EtcdClient Connect(TimeSpan usual) =>
        new(machine.Host.Http, member, timeout ?? usual, machine.Host.Time, machine.Cancellation) { Scope = Scope };
}
