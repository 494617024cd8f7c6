using System.Diagnostics;
using System.Globalization;
using Quorate.Cli.Fence;
using Quorate.Cli.Repair;
using Quorate.Cli.Setup;
using Quorate.Hosting.Settings;
using Quorate.Quorum.Core.Pair;
using Quorate.Quorum.Service.Fencing;
using Quorate.Quorum.Service.Pair;

namespace Quorate.Cli.Pair;

/// <summary>quorate-pair.service: chooses the active broker and, without a witness, takes over from the other server.</summary>
internal static class PairService
{
    public const string Unit = "quorate-pair";

    private static readonly TimeSpan ReviewInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan StatusInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan LeaveTimeMax = TimeSpan.FromSeconds(15);
    private static readonly BootFlag Permit = new(Path.GetFileName(PairMachine.PermitFile));

    public static async Task RunAsync(CancellationToken stopping)
    {
        (ClusterRecord cluster, string node) = (MachineStore.Cluster(), MachineStore.State().Node);
        if (!cluster.IsPair || cluster.Witness is not null)
        {
            PairMachine.Forget();
        }

        if (!cluster.IsPair)
        {
            return;
        }

        PairNames names = new(node, cluster.Servers.Single(server => server != node));
        FenceAgents agents = new(AgentSettings());
        await using Forwarder route = new(Ports.EtcdRoute, holds: true);
        await using PeerFacts facts = new(cluster, names, agents);
        using PairEtcd etcd = new(names, () => facts.Timing.Ttl);
        await using PeerChannel channel = new(names.Peer);
        await using BrokerGate gate = new(names);
        route.Use(null);
        PairSituation first = new(names, facts.Timing, PairMachine.ReadState()) { HasWitness = cluster.Witness is not null };
        PairMachine machine = new(names, facts, channel, route);
        machine.IsUnsure &= PairMachine.NeedsEvidence(cluster);
        PairLoop loop = new(first, machine, etcd, agents, TimeProvider.System);
        StatusFile status = new();

        // The loops outlast the stop signal, because leaving needs them.
        using CancellationTokenSource stop = new();
        Task[] loops =
        [
            loop.RunAsync(stop.Token),
            PeerChannel.ServeAsync(() => loop.Report is { } own ? gate.Complete(own, loop.Current.IsLeaving) : null, stop.Token),
            RepairService.RepeatAsync(() => facts.RefreshAsync(stop.Token), CheckInterval, stop.Token),
            RepairService.RepeatAsync(new EraWatch(loop, stop.Token).ReviewAsync, CheckInterval, stop.Token),
            RepairService.RepeatAsync(() => gate.TestAsync(stop.Token), CheckInterval, stop.Token),
            RepairService.RepeatAsync(() => ReviewAsync(loop, gate, status), ReviewInterval, stop.Token),
        ];
        Task ended = await Task.WhenAny([.. loops, Task.Delay(Timeout.Infinite, stopping)]);
        await (stopping.IsCancellationRequested ? LeaveAsync(loop) : Task.CompletedTask);
        await stop.CancelAsync();
        await Task.WhenAll(loops).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        File.Delete(PairStatus.Path);
        Permit.IsSet = false;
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
        return new(options.FenceAgentDirectoryList(), TimeSpan.FromSeconds(seconds));
    }

    /// <summary>A command that holds the lock only restarts this service.</summary>
    private static async Task LeaveAsync(PairLoop loop)
    {
        if (MachineStore.IsLocked(EngineUnit.Lock))
        {
            return;
        }

        loop.Leave();
        for (Stopwatch waited = Stopwatch.StartNew(); !loop.HasLeft && waited.Elapsed < LeaveTimeMax;)
        {
            await Task.Delay(ReviewInterval);
        }
    }

    private static Task ReviewAsync(PairLoop loop, BrokerGate gate, StatusFile file)
    {
        PairSituation now = loop.Current;
        file.Write(new(now.Names.Peer)
        {
            IsArmed = now.IsArmed,
            IsAlone = now.Etcd?.IsOnly(now.Names.Self) == true,
            IsPeerInSync = now.Etcd?.IsInSync(now.Names.Peer) == true,
            OutlivesPeer = now.OutlivesPeer,
            IsBrokerActive = gate.IsActive,
            PeerBrokerWorks = now.RecentPeer is { BrokerWorks: true },
            AwaitsPeer = now.AwaitsPeer,
        }, loop);
        Permit.IsSet = PeerPowerRules.MayReplicaFence(now);
        gate.Review(now);
        return Task.CompletedTask;
    }

    /// <summary>Writes the status when a flag changes, and regularly to show that the service runs.</summary>
    private sealed class StatusFile
    {
        private readonly Stopwatch _sinceWritten = new();
        private PairStatus? _written;

        public void Write(PairStatus flags, PairLoop loop)
        {
            if (flags != _written || _sinceWritten.Elapsed > StatusInterval)
            {
                PairStatus.Problem[] problems =
                    [.. loop.Problems.Select(problem => new PairStatus.Problem(problem.Kind, problem.Text, problem.Remedy))];
                PairMachine.Publish(PairStatus.Path, (flags with { Problems = problems }).ToJson());
                _written = flags;
                _sinceWritten.Restart();
            }
        }
    }
}
