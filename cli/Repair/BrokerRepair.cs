using System.Diagnostics;
using Quorate.Cli.Fence;
using Quorate.Cli.Setup;

namespace Quorate.Cli.Repair;

/// <summary>Keeps this server's broker in the cluster, and forms the cluster again when no broker works.</summary>
/// <remarks>
/// Quorate sends pending work again from the database, so a new formation loses only messages that it has not yet received.
/// </remarks>
internal sealed class BrokerRepair(string node, CancellationToken cancellation) : IEngineRepair, IAsyncDisposable
{
    private static readonly TimeSpan InspectionInterval = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan DoubtInterval = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan StartTimeMax = TimeSpan.FromMinutes(2);

    /// <summary>A broker that waits for the others uses less between two checks.</summary>
    private static readonly TimeSpan LoadingProcessorMin = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan LoadingTimeMax = TimeSpan.FromMinutes(4);

    private readonly Dictionary<string, BrokerProbe> _probes = [];
    private readonly RepairClock _clock = new();
    private readonly Stopwatch _sinceInspection = new();
    private BrokerInspection? _inspection;
    private string _inspectedFor = "";
    private BrokerFormation _formation = new(0, "");
    private int _formations;
    private BrokerOutage? _outage;
    private EngineProcess? _firstStart;

    public EngineUnit Unit => EngineUnit.Broker;

    private static long OwnFormation => MachineStore.State().BrokerFormation;

    private static bool IsIndependent => MachineStore.Cluster().IsPair;

    private string[] Peers => IsIndependent ? [] : [.. MachineStore.Cluster().JoinedServers().Except([node])];

    public async Task<bool> WorksAsync(string server) => IsIndependent && server != node
        ? PairStatus.Read() is { PeerBrokerWorks: true }
        : await Probe(server).TestAsync(cancellation) == BrokerState.Works;

    /// <summary>True if this server's broker would start with another major version, and so leave the cluster.</summary>
    public bool ChangesVersion() => Probe(node).Version is { } running && running.Major != RabbitCluster.InstalledVersion();

    public async Task<Diagnosis> DiagnoseAsync(bool mayChange)
    {
        string[] servers = [node, .. Peers];
        bool isUsed = PairStatus.Read() is not { IsBrokerActive: false };
        BrokerState[] states = await Task.WhenAll(servers.Select(server => Probe(server).TestAsync(cancellation, isUsed)));
        await InspectAsync(servers, states, mayChange);
        bool isStarting = states[0] == BrokerState.Down && await Unit.StateAsync(cancellation) == "activating";
        BrokerSituation situation = new(states[0], states[1..])
        {
            Inspection = _inspection,
            IsStarting = isStarting,
            IsLoading = await IsLoadingAsync(isStarting, states[0]),
            IsSuspended = Unit.IsSuspended,
            IsIndependent = IsIndependent,
            FreeBytes = MachineChecks.FreeBytes(Unit),
            InstalledVersion = RabbitCluster.InstalledVersion(),
            ClusterVersion =
                servers.Where((_, index) => index > 0 && states[index] == BrokerState.Works).Max(peer => Probe(peer).Version?.Major),
        };
        if (situation.IsIndependent)
        {
            return situation.Diagnose();
        }

        TimeSpan now = _clock.Read();
        _outage = situation.IsOutage ? BrokerOutage.Continue(_outage, now, await CountPeersAsync()) : null;
        _formations = situation.IsOutage || situation.IsLoading ? _formations : 0;

        if (situation.Diagnose().Problem is not null || _inspection?.Running < servers.Length || states.Contains(BrokerState.Empty))
        {
            await FollowFormationAsync(mayChange && situation.NeedsFormation(now - (_outage?.Since ?? now), _formations), servers);
        }

        return (situation with { IsSuperseded = _formation.Number > OwnFormation }).Diagnose() with { Occasion = _formation.Number };
    }

    public async Task RebuildAsync()
    {
        if (IsIndependent)
        {
            await Unit.ClearAsync(cancellation);
            await new RabbitCluster(cancellation).FoundAsync(MachineStore.Cluster(), node);
            return;
        }

        _formation = await BrokerFormations.Of(MachineStore.Cluster(), cancellation).ReadAsync(OwnFormation);
        bool isNew = _formation.Number > OwnFormation;
        // The old formation has nothing to hand over, and a broker that waits for the others does not stop when asked.
        await (isNew ? Unit.KillAsync(cancellation) : Task.CompletedTask);
        await Unit.ClearAsync(cancellation);
        MachineStore.Save(MachineStore.State() with { BrokerFormation = _formation.Number });
        await MachineStore.RegenerateAsync(cancellation);
        _formations += isNew ? 1 : 0;
        (_inspection, _inspectedFor) = (null, "");
        try
        {
            await (isNew && _formation.Founder == node ? FoundAsync() : JoinAsync(wasMember: !isNew));
        }
        finally
        {
            _outage = null;
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (BrokerProbe probe in _probes.Values)
        {
            await probe.DisposeAsync();
        }
    }

    private BrokerProbe Probe(string server) => _probes.TryGetValue(server, out BrokerProbe? probe) ? probe : _probes[server] = new(server);

    /// <summary>etcd is the first engine to respond after a boot.</summary>
    private async Task<int> CountPeersAsync() =>
        (await Task.WhenAll(Peers.Where(MachineStore.Cluster().RunsEtcd)
            .Select(peer => new EtcdCluster(peer, cancellation).RespondsAsync()))).Count(responds => responds);

    /// <summary>A broker of an earlier formation can still work, but has another cookie.</summary>
    private async Task<bool> CanSponsorAsync(string peer) => await WorksAsync(peer) && await SystemProgram.TryRunAsync(
        [RabbitCluster.Control, "eval", "ok.", "--node", RabbitCluster.NameOf(peer)], cancellation, StartTimeMax) is not null;

    private async Task<bool> IsLoadingAsync(bool isStarting, BrokerState state)
    {
        EngineProcess? before = _firstStart = state == BrokerState.Down ? _firstStart : null;
        if (!isStarting || await Unit.FindProcessAsync(cancellation) is not { } process || process.Id != (before ?? process).Id)
        {
            return false;
        }

        _firstStart = process;
        return DateTime.UtcNow - process.Start < LoadingTimeMax && !(process.Processor - before?.Processor < LoadingProcessorMin);
    }

    /// <summary>Inspects the broker after any change in the tests, and then until nothing is in doubt.</summary>
    private async Task InspectAsync(string[] servers, BrokerState[] states, bool mayChange)
    {
        if (states[0] is BrokerState.Down or BrokerState.Empty or BrokerState.Stalled)
        {
            (_inspection, _inspectedFor) = (null, "");
            return;
        }

        string tests =
            string.Join(' ', servers.Select((server, index) => states[index] == BrokerState.Works ? Probe(server).Connections : 0));
        bool isInDoubt = states[0] != BrokerState.Works || Probe(node).LacksConsumers || _inspection is null
            || _inspection.HasAlarm || _inspection.Running < states.Count(state => state == BrokerState.Works)
            || _inspection.Queues.Any(queue => (queue.IsShared || queue.IsTemporary) && !(queue.Runs && queue.HasLeader));
        bool isUrgent = _inspectedFor.Length == 0
            || (tests != _inspectedFor && (states[0] == BrokerState.Blocked || _inspection?.Members == 1));
        if (!isUrgent && _sinceInspection.Elapsed < (isInDoubt || tests != _inspectedFor ? DoubtInterval : InspectionInterval))
        {
            return;
        }

        BrokerInspection? before = _inspection;
        (_inspection, _inspectedFor) = (await BrokerInspection.ReadAsync(cancellation, cleans: mayChange), tests);
        _sinceInspection.Restart();
        if (mayChange && _inspection is { } seen && seen.Running > seen.Members / 2)
        {
            await RepairQueuesAsync(before, seen);
        }
    }

    private async Task RepairQueuesAsync(BrokerInspection? before, BrokerInspection seen)
    {
        RabbitCluster broker = new(cancellation);
        static IEnumerable<string> Leaderless(BrokerInspection? inspection) =>
            (inspection?.Queues ?? []).Where(queue => queue is { IsTemporary: true, HasLeader: false }).Select(queue => queue.Name);

        foreach (string queue in Leaderless(seen).Intersect(Leaderless(before)))
        {
            RepairLog.Write(RepairLog.Warning, $"deleting queue {queue}, which has no leader");
            await broker.DiscardQueueAsync(queue);
        }

        if (seen.Queues.Any(queue => queue is { IsMember: false, HasLeader: true } && (queue.IsShared || queue.IsTemporary)))
        {
            await broker.TryGrowAsync(node);
            _inspection = await BrokerInspection.ReadAsync(cancellation);
        }
    }

    private async Task FollowFormationAsync(bool requestsNew, string[] servers)
    {
        try
        {
            BrokerFormations stored = BrokerFormations.Of(MachineStore.Cluster(), cancellation);
            _formation = await stored.ReadAsync(OwnFormation);
            if (requestsNew && _formation.Number == OwnFormation)
            {
                _formation = await stored.RequestAsync(_formation, node, RabbitCluster.InstalledVersion(), servers);
            }
        }
        catch (Exception failure) when (SetupException.IsExpected(failure))
        {
            // The database's own check reports this. Nothing needs a broker until the database is back.
        }
    }

    private async Task FoundAsync()
    {
        RepairLog.Write(RepairLog.Warning, "no broker works, so this server forms the brokers again; messages that they stored are lost");
        await new RabbitCluster(cancellation).FoundAsync(MachineStore.Cluster(), node);
    }

    /// <param name="wasMember">The cluster may still list this broker, and forgets it only while it is stopped.</param>
    private async Task JoinAsync(bool wasMember)
    {
        if (!wasMember)
        {
            // Awaited: RabbitMQ 3.10 has failed to boot with no_epmd_port while rabbitmqctl, which also starts epmd, ran beside it.
            await Unit.StartAsync(cancellation);
            await SystemProgram.RunAsync(["systemctl", "start", Unit.Name], cancellation, StartTimeMax);
        }

        string sponsor = "";
        await Retry.UntilAsync("a working broker", async () =>
        {
            await FollowFormationAsync(requestsNew: false, []);
            if (_formation.Number > OwnFormation)
            {
                throw new SetupException("the brokers were formed again meanwhile");
            }

            string[] peers = [.. Peers.OrderBy(peer => peer != _formation.Founder)];
            bool[] works = await Task.WhenAll(peers.Select(CanSponsorAsync));
            sponsor = peers.Where((_, index) => works[index]).FirstOrDefault("");
            return sponsor.Length > 0;
        }, cancellation, StartTimeMax);
        if (RabbitCluster.InstalledVersion() is var own && (own == 0 || own == Probe(sponsor).Version?.Major))
        {
            await (wasMember ? new RabbitCluster(cancellation, sponsor).RemoveAsync(node) : Task.CompletedTask);
            await SystemProgram.RunAsync(["systemctl", "start", Unit.Name], cancellation, StartTimeMax);
            RabbitCluster broker = new(cancellation);
            await broker.JoinAsync(sponsor);
            await broker.TryGrowAsync(node);
        }
    }
}
