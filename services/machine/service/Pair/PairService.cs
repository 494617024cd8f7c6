using System.Globalization;
using System.Net;
using Quorate.Hosting.Settings;
using Quorate.Machine.Core;
using Quorate.Machine.Core.Pair;
using Quorate.Machine.Service.Engines.Broker;
using Quorate.Quorum.Drivers;

namespace Quorate.Machine.Service.Pair;

/// <summary>quorate-pair.service: chooses the active broker and, without a witness, takes over from the other server.</summary>
internal sealed class PairService(LocalMachine machine)
{
    private static readonly TimeSpan ReviewInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan StatusInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan LeaveTimeMax = TimeSpan.FromSeconds(15);

    private readonly BootFlag _permit = new(Path.GetFileName(PairStatus.PermitFile), machine);
    private (PairStatus Flags, Moment At)? _written;

    public async Task RunAsync(Action onReady)
    {
        CancellationToken stopping = machine.Cancellation;
        (ClusterRecord cluster, string node) = (machine.Cluster, machine.Node);
        if (!cluster.IsPair || cluster.Witness is not null)
        {
            PairMachine.Forget(machine);
        }

        if (!cluster.IsPair)
        {
            onReady();
            return;
        }

        // The loops outlast the stop signal, because leaving needs them.
        using CancellationTokenSource stop = new();
        LocalMachine running = machine with { Cancellation = stop.Token };
        PairNames names = new(node, cluster.Servers.Single(server => server != node));
        FenceAgents agents = new(AgentSettings());
        PeerFacts facts = new(names, agents, running);
        ServerSockets sockets = new(machine.State.Address);
        await using Forwarder route = new(sockets, Ports.EtcdRoute, holds: true);
        await using Forwarder local = new(sockets, Ports.EtcdRoute, holds: true, IPAddress.Loopback);
        await using PeerChannel channel = new(names.Peer, running);
        await using BrokerGate gate = new(names, running);
        Forwarder[] routes = sockets.Own is null ? [route] : [route, local];
        Array.ForEach(routes, each => each.Use(null));
        onReady();
        PairMachine pair = new(names, facts, channel, routes, running);
        PairSituation first = new(names, facts.Timing, pair.ReadState()) { HasWitness = cluster.Witness is not null };
        pair.IsUnsure &= pair.NeedsEvidence(cluster);
        PairLoop loop = new(first, pair, new PairEtcd(names, machine.Host, () => facts.Timing.Ttl), agents, machine.Host.Time);
        Task[] loops =
        [
            running.FollowAlarmAsync(),
            loop.RunAsync(stop.Token),
            channel.ServeAsync(() => loop.Report is { } own ? gate.Complete(own, loop.Current.IsLeaving) : null, stop.Token),
            Loops.RepeatAsync(facts.RefreshAsync, CheckInterval, running, isLong: true),
            Loops.RepeatAsync(new EraWatch(loop, running).ReviewAsync, CheckInterval, running, isLong: true),
            Loops.RepeatAsync(gate.TestAsync, CheckInterval, running, calmPause: BrokerProbe.CalmInterval),
            Loops.RepeatAsync(() => ReviewAsync(loop, gate), ReviewInterval, running),
        ];
        Task ended = await Task.WhenAny([.. loops, Task.Delay(Timeout.Infinite, stopping)]);
        await (stopping.IsCancellationRequested ? LeaveAsync(loop) : Task.CompletedTask);
        await stop.CancelAsync();
        await Task.WhenAll(loops).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        machine.Host.Delete(PairStatus.Path);
        _permit.IsSet = false;
        await (stopping.IsCancellationRequested ? Task.CompletedTask : ended);
    }

    /// <summary>As for a quorum replica, but a bad setting must not stop this service, which the database needs.</summary>
    private static FenceAgentSettings AgentSettings()
    {
        QuorateOptions options = new();
        string? directories = Environment.GetEnvironmentVariable("Quorate__FenceAgentDirectories");
        options.FenceAgentDirectories = directories ?? options.FenceAgentDirectories;
        string? timeout = Environment.GetEnvironmentVariable("Quorate__FenceTimeoutSeconds");
        int seconds = int.TryParse(timeout, CultureInfo.InvariantCulture, out int given) && given > 0 ? given : options.FenceTimeoutSeconds;
        return new(options.FenceAgentDirectoryList(), TimeSpan.FromSeconds(seconds), MachinePaths.QuorumDirectory);
    }

    /// <summary>A command that holds the lock only restarts this service.</summary>
    private async Task LeaveAsync(PairLoop loop)
    {
        if (machine.Store.IsLocked(EngineUnit.Lock))
        {
            return;
        }

        loop.Leave();
        for (Moment waited = machine.Mark(); !loop.HasLeft && waited.Elapsed < LeaveTimeMax;)
        {
            await Task.Delay(ReviewInterval);
        }
    }

    /// <summary>Writes the status when a flag changes, and regularly to show that the service runs.</summary>
    private Task ReviewAsync(PairLoop loop, BrokerGate gate)
    {
        PairSituation now = loop.Current;
        PairStatus flags = new(now.Names.Peer)
        {
            IsArmed = now.IsArmed,
            IsAlone = now.Etcd?.IsOnly(now.Names.Self) == true,
            IsPeerInSync = now.Etcd?.IsInSync(now.Names.Peer) == true,
            OutlivesPeer = now.OutlivesPeer,
            IsBrokerActive = gate.IsActive,
            PeerBrokerWorks = now.RecentPeer is { BrokerWorks: true },
            AwaitsPeer = now.AwaitsPeer,
        };
        if (flags != _written?.Flags || _written?.At.Elapsed > StatusInterval)
        {
            machine.Host.Write(new(PairStatus.Path, MachineJson.Write(flags with { Problems = [.. loop.Problems] })));
            _written = (flags, machine.Mark());
        }

        _permit.IsSet = PeerPowerRules.MayReplicaFence(now);
        gate.Review(now);
        return Task.CompletedTask;
    }
}
