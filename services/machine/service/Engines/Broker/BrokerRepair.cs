using Quorate.Machine.Core.Repair;
using Quorate.Machine.Service.Engines.Etcd;

namespace Quorate.Machine.Service.Engines.Broker;

/// <summary>Keeps this server's broker in the cluster, and forms the cluster again when no broker works.</summary>
/// <remarks>
/// Quorate sends pending work again from the database, so a new formation loses only messages that it has not yet received.
/// </remarks>
internal sealed class BrokerRepair(LocalMachine machine) : IEngineRepair
{
    private static readonly TimeSpan InspectionInterval = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan IndependentInspectionInterval = TimeSpan.FromMinutes(30);
    private static readonly TimeSpan DoubtInterval = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan StartTimeMax = TimeSpan.FromMinutes(2);

    private readonly Dictionary<string, BrokerProbe> _probes = [];
    private readonly RepairClock _clock = new(machine.Host.Time, machine.Host.ReadKernel, EngineUnit.Broker);
    private Moment _sinceInspection = machine.Mark();
    private BrokerInspection? _inspection;
    private string _inspectedFor = "";
    private BrokerFormation _formation = new(0, "");
    private int _formations;
    private BrokerOutage? _outage;
    private StartProgress? _start;

    public EngineUnit Unit => EngineUnit.Broker;

    private long OwnFormation => machine.State.BrokerFormation;

    private bool IsIndependent => machine.Cluster.HasIndependentBrokers;

    private string[] Peers => IsIndependent ? [] : machine.Layout.PeersOf(Unit);

    public async Task<bool> WorksAsync(string server) => machine.Cluster.IsPair && server != machine.Node
        ? machine.Store.FindPair() is { PeerBrokerWorks: true }
        : await Probe(server).TestAsync(machine.Cancellation) == BrokerState.Works;

    /// <summary>True if this server's broker would start with another major version, and so leave the cluster.</summary>
    public bool ChangesVersion() => Probe(machine.Node).Version is { } running && running.Major != BrokerPrograms.MajorVersion();

    public async Task<Diagnosis> DiagnoseAsync(bool mayChange)
    {
        string[] servers = [machine.Node, .. Peers];
        bool isUsed = !machine.Store.IsBrokerStandby();
        BrokerState[] states = await Task.WhenAll(servers.Select(server => Probe(server).TestAsync(machine.Cancellation, isUsed)));
        await InspectAsync(servers, states, mayChange);
        bool isStarting = states[0] == BrokerState.Down && await machine.Units.ShowAsync(Unit.Name) == "activating";
        BrokerSituation situation = new(states[0], states[1..])
        {
            Inspection = _inspection,
            IsStarting = isStarting,
            IsLoading = await IsLoadingAsync(isStarting, states[0]),
            IsSuspended = Unit.IsSuspended(machine),
            IsIndependent = IsIndependent,
            AwaitsLayout = machine.State.Layout != machine.Layout.Key,
            FreeBytes = machine.Host.FreeBytes(Unit.Home),
            InstalledVersion = BrokerPrograms.MajorVersion(),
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
        _start = null;
        if (IsIndependent)
        {
            await Unit.ClearAsync(machine);
            await new RabbitCluster(machine).FoundAsync();
            return;
        }

        _formation = await BrokerFormations.Of(machine).ReadAsync(OwnFormation);
        bool isNew = _formation.Number > OwnFormation;
        // The old formation has nothing to hand over, and a broker that waits for the others does not stop when asked.
        await (isNew ? Unit.KillAsync(machine) : Task.CompletedTask);
        await Unit.ClearAsync(machine);
        await new BrokerEngine(machine).EnterAsync(_formation.Number);
        _formations += isNew ? 1 : 0;
        (_inspection, _inspectedFor) = (null, "");
        try
        {
            await (isNew && _formation.Founder == machine.Node ? FoundAsync() : JoinAsync(wasMember: !isNew));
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

    private BrokerProbe Probe(string server) =>
        _probes.TryGetValue(server, out BrokerProbe? probe) ? probe : _probes[server] = new(server, machine);

    /// <summary>etcd is the first engine to respond after a boot.</summary>
    private async Task<int> CountPeersAsync() =>
        (await Task.WhenAll(Peers.Where(machine.Cluster.RunsEtcd)
            .Select(peer => new EtcdCluster(peer, machine).RespondsAsync()))).Count(responds => responds);

    /// <summary>A broker of an earlier formation can still work, but has another cookie.</summary>
    private async Task<bool> CanSponsorAsync(string peer) => await WorksAsync(peer) && await machine.TryRunAsync(
        [RabbitCluster.Control, "eval", "ok.", "--node", EngineFiles.BrokerName(peer)], StartTimeMax) is not null;

    private async Task<bool> IsLoadingAsync(bool isStarting, BrokerState state)
    {
        _start = state == BrokerState.Down ? _start : null;
        return isStarting && await Unit.FindProcessAsync(machine) is { } process
            && (_start = StartProgress.After(_start, process.Id, process.Processor + _clock.EngineStalls, _clock.Read())).IsAdvancing;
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
        bool isInDoubt = states[0] != BrokerState.Works || Probe(machine.Node).LacksConsumers || _inspection is null
            || _inspection.HasAlarm || _inspection.Running < states.Count(state => state == BrokerState.Works)
            || _inspection.Queues.Any(queue => (queue.IsShared || queue.IsTemporary) && !(queue.Runs && queue.HasLeader));
        bool isUrgent = _inspectedFor.Length == 0
            || (tests != _inspectedFor && (states[0] == BrokerState.Blocked || _inspection?.Members == 1));

        // Only a cluster has queues that an inspection must remove before they expire.
        TimeSpan usual = IsIndependent ? IndependentInspectionInterval : InspectionInterval;
        if (!isUrgent && _sinceInspection.Elapsed < (isInDoubt || tests != _inspectedFor ? DoubtInterval : usual))
        {
            return;
        }

        BrokerInspection? before = _inspection;
        (_inspection, _inspectedFor) = (await BrokerInspector.ReadAsync(machine, cleans: mayChange), tests);
        _sinceInspection = machine.Mark();
        if (mayChange && _inspection is { } seen && seen.Running > seen.Members / 2)
        {
            await RepairQueuesAsync(before, seen);
        }
    }

    private async Task RepairQueuesAsync(BrokerInspection? before, BrokerInspection seen)
    {
        RabbitCluster broker = new(machine);
        static IEnumerable<string> Leaderless(BrokerInspection? inspection) =>
            (inspection?.Queues ?? []).Where(queue => queue is { IsTemporary: true, HasLeader: false }).Select(queue => queue.Name);

        foreach (string queue in Leaderless(seen).Intersect(Leaderless(before)))
        {
            machine.Host.Log(LogEvent.Repair, $"deleting queue {queue}, which has no leader");
            await broker.DiscardQueueAsync(queue);
        }

        if (seen.Queues.Any(queue => queue is { IsMember: false, HasLeader: true } && (queue.IsShared || queue.IsTemporary)))
        {
            await broker.TryGrowAsync(machine.Node);
            _inspection = await BrokerInspector.ReadAsync(machine);
        }
    }

    private async Task FollowFormationAsync(bool requestsNew, string[] servers)
    {
        try
        {
            BrokerFormations stored = BrokerFormations.Of(machine);
            _formation = await stored.ReadAsync(OwnFormation);
            if (requestsNew && _formation.Number == OwnFormation)
            {
                _formation = await stored.RequestAsync(_formation, machine.Node, BrokerPrograms.MajorVersion(), servers);
            }
        }
        catch (Exception failure) when (Failure.IsExpected(failure))
        {
            // The database's own check reports this. Nothing needs a broker until the database is back.
        }
    }

    private async Task FoundAsync()
    {
        machine.Host.Log(LogEvent.Repair, "no broker works, so this server forms the brokers again; messages that they stored are lost");
        await new RabbitCluster(machine).FoundAsync();
    }

    /// <param name="wasMember">The cluster may still list this broker, and forgets it only while it is stopped.</param>
    private async Task JoinAsync(bool wasMember)
    {
        if (!wasMember)
        {
            await Unit.StartAsync(machine);
            await machine.Units.StartAsync(Unit.Name, StartTimeMax);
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
        }, machine, StartTimeMax);
        if (BrokerPrograms.MajorVersion() is var own && (own == 0 || own == Probe(sponsor).Version?.Major))
        {
            await (wasMember ? new RabbitCluster(machine, sponsor).RemoveAsync(machine.Node) : Task.CompletedTask);
            await machine.Units.StartAsync(Unit.Name, StartTimeMax);
            RabbitCluster broker = new(machine);
            await broker.JoinAsync(sponsor);
            await broker.TryGrowAsync(machine.Node);
        }
    }
}
