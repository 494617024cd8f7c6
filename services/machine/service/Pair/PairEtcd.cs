using Quorate.Machine.Core.Pair;
using Quorate.Machine.Service.Engines;
using Quorate.Machine.Service.Engines.Etcd;
using Quorate.Quorum.Drivers;

namespace Quorate.Machine.Service.Pair;

/// <summary>This server's etcd member, for the <see cref="PairLoop"/>.</summary>
internal sealed class PairEtcd(PairNames names, IHost host, Func<TimeSpan> timeout) : IPairEtcd
{
    public async Task<EtcdReading?> ReadAsync(CancellationToken cancellation) =>
        (await Local(cancellation).Client.ListAsync().OrNullAsync())?.ToLookup(peer => peer.IsLearner, NameOf) is { } byRole
        && await Local(cancellation).TryReadAsync() is { } keys ? new([.. byRole[false]], [.. byRole[true]], keys) : null;

    public Task ChangeAsync(KeyChange change, CancellationToken cancellation) => Local(cancellation).TryChangeAsync(change);

    public Task AddLearnerAsync(CancellationToken cancellation) =>
        Local(cancellation).Client.AddLearnerAsync(EngineFiles.PeerUrl(names.Peer));

    public async Task PromoteLearnerAsync(CancellationToken cancellation)
    {
        foreach (EtcdClient.Peer learner in (await Local(cancellation).Client.ListAsync()).Where(peer => peer.IsLearner))
        {
            try
            {
                await Local(cancellation).Client.PromoteAsync(learner);
            }
            catch (IOException refusal) when (refusal.Message.Contains("in sync with leader", StringComparison.Ordinal))
            {
                // The learner is still catching up. The loop asks again after its next reading.
            }
        }
    }

    public Task StartAsync(CancellationToken cancellation) => new EtcdEngine(new(host, cancellation)).StartAsync(names.Self, names.Peer);

    public Task StopAsync(CancellationToken cancellation) => EngineControl.KillAsync(EngineUnit.Etcd, new(host, cancellation));

    public Task DeleteAsync(CancellationToken cancellation) => new EtcdEngine(new(host, cancellation)).DeleteAsync();

    public Task FoundAsync(long term, KeyChange keys, CancellationToken cancellation) =>
        new EtcdEngine(new(host, cancellation)).FoundAsync(term, keys, timeout());

    /// <summary>A learner has no name until it has started.</summary>
    private string NameOf(EtcdClient.Peer peer) =>
        new[] { names.Self, names.Peer }.FirstOrDefault(server => EngineFiles.PeerUrl(server) == peer.PeerUrl, peer.PeerUrl);

    private EtcdCluster Local(CancellationToken cancellation) => EtcdCluster.Local(new(host, cancellation), timeout());
}
