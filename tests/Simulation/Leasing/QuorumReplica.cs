using System.Collections.Immutable;
using Quorate.Contracts.V1;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Settings;
using Quorate.Quorum.Core;
using Quorate.Quorum.Drivers;
using Quorate.Quorum.Service;
using Quorate.Quorum.Service.Configuration;
using Quorate.Quorum.Service.Failsafe;
using Quorate.Quorum.Service.Fencing;
using Quorate.Quorum.Service.Maintenance;
using Quorate.Quorum.Service.Orders;
using Quorate.Quorum.Service.Peers;
using Quorate.Quorum.Service.Position;
using Quorate.Quorum.Service.Restraints;
using Quorate.Quorum.Service.Takeovers;
using Quorate.Quorum.Service.Witnesses;
using Quorate.Tests.Simulation.Engine;
using Quorate.Tests.Simulation.Failsafe;
using Quorate.Tests.Simulation.Sites;

namespace Quorate.Tests.Simulation.Leasing;

/// <summary>Runs the real quorum service on the simulated store, bus, disk, clock and fence agents.</summary>
internal sealed class QuorumReplica : IBusSender
{
    private const long Hour = 3_600_000;

    private static readonly Delivery Delivery = new(Guid.Empty, null, IsRedelivered: false, "quorum");

    private readonly SimulatedCluster _cluster;
    private readonly World _world;
    private readonly bool _isOldVersion;
    private readonly QuorumStore _store;
    private readonly FailsafeResponder _responder;
    private readonly SilenceWitness _witness;
    private readonly EndedIncarnations _ends;
    private readonly Func<object, Task> _consume;
    private readonly Func<CancellationToken, Task>?[] _loops;
    private long _clockJump;

    public QuorumReplica(SimulatedCluster cluster, Host host, QuorumTiming first)
    {
        (_cluster, _world, Timing) = (cluster, cluster.World, first);
        ReplicaTiming timing = new(first, followsConfiguration: _world.HasChangingTerms);
        SiteMachine? machine = cluster.Site?.MachineOf(host);
        Life = _world.NewProcess($"quorum {cluster.QuorumHosts.IndexOf(host) + 1}", host, machine?.Daemons);
        ReplicaInstallation installation = cluster.Installations[host];
        _isOldVersion = !_world.HasFailsafe || installation.IsOldVersion;
        QuorateOptions options = machine?.Options ?? new() { Replica = Life.ToString() };
        SimulatedTime time = new(_world, Life, () => cluster.WallOf(host), Monotonic);
        ActiveConfiguration configuration = new(cluster.Configuration, "", isPair: machine?.Pair is not null);
        ReplicaDisk disk = new(cluster, Life, _isOldVersion);
        ReplicaView view = new()
        {
            PowerFencing = new(cluster.Configuration.Digest, cluster.Configuration.Nodes.ToImmutableDictionary(
                node => node.Name, node => (bool?)(node.HasFenceDevice && (!_world.HasFabric || _world.Breaks(Mutation.StartInFailsafe))))),
        };
        Tick = view.Kick;
        view.Note(cluster.SavedPositions.GetValueOrDefault(host));
        _store = new QuorumStore(cluster, Life, view, _isOldVersion) { Mutations = new(cluster, installation.Id, first, view) };

        // Mutations change a clock once the keeper has noted its start: two date extensions back, one makes the process seem old.
        long lag = 0;
        FailsafeKeeper keeper = new(disk, new SimulatedTime(_world, Life, time.GetUtcNow, () => Monotonic() - lag), Log<FailsafeKeeper>());
        lag = _world.Breaks(Mutation.ExtendedNodeIsSilent) ? (long)StoreMutations.ExtensionLag.TotalMilliseconds
            : _world.Breaks(Mutation.ReportTooEarly) ? Hour : 0;
        _clockJump = _world.Breaks(Mutation.RestartSkipsWait) ? Hour : 0;
        WitnessLink link = new(view, timing);
        Voter = options.IsWitness ? new(installation.Id, $"{_world.Now}", view, time) : null;
        FailsafeReporter failsafe = new(keeper, link, timing, Log<FailsafeReporter>());
        _witness = new SilenceWitness(timing, options, static () => null, keeper.Begun, time);
        MisledWitness witness = new(_world, _witness, _isOldVersion);
        PeerNetwork peers = new(
            _world, cluster.Network, Life, _isOldVersion ? 0 : cluster.QuorumHosts.Length,
            at => cluster.QuorumReplicas.ElementAtOrDefault(at) is { _isOldVersion: false } other ? (other.Life, other._witness) : null)
        {
            Witness = cluster.Site?.Layout != Layout.Witness ? null
                : () => cluster.QuorumReplicas.LastOrDefault() is { Voter: { } voter } other ? (other.Life, voter.Respond) : null,
        };
        if (_world.Breaks(Mutation.SilenceDuringPause))
        {
            _world.After(0, null, peers.KeepAlive);
        }

        HeartbeatIntake intake = new(
            _store, configuration, timing, view, () => cluster.Network.Connects(host, Host.Broker), witness, time, Log<HeartbeatIntake>());
        _ends = Life.Create(() => new EndedIncarnations(_witness, view, timing, time));
        RoutineRenewals routine = new(intake, keeper, view, configuration, timing, time);
        _responder = new FailsafeResponder(intake, keeper, view, configuration, options, _ends, routine, time, Log<FailsafeResponder>());
        OrderKeeper orders = new(time);
        Generations generations = new(configuration, timing, view, time, Log<MembershipTicker>());
        (FencingWorker fencing, FenceNodeConsumer fenceOrders, PowerDebts debts, VotedFence voted) =
            NewFencing(options, configuration, view, orders, generations, time);
        MaintenanceAnswers maintenance = new(_store, configuration, time, Log<MaintenanceAnswers>());
        ReplicaReporter reporter = new(timing, options, view, keeper, this, time);
        MembershipTicker ticker = new(
            _store, configuration, timing, options, failsafe, view, fencing, maintenance, witness, time, generations,
            Log<MembershipTicker>());
        FenceRecorder recorder = new(_store, configuration, view, options, time, generations, _ends, fencing, Log<FenceRecorder>());
        PositionKeeper position = new(disk, view, timing, time, Log<PositionKeeper>());
        _loops = options.IsWitness ? [position.RunAsync] :
        [
            intake.RunAsync, fencing.RunAsync, keeper.RunAsync, ticker.RunAsync, reporter.RunAsync,
            _cluster.Site is null ? null : debts.RunAsync,
            new MembershipRepublisher(timing, view, this, time).RunAsync,
            position.RunAsync,
            new PeerPoller(peers, _witness, new LeaderReleaser(null, timing, Log<LeaderReleaser>()), link, timing, new(time), time)
                .RunAsync,
            _ => cluster.SendOutboxAsync(Life),
            machine?.Pair is null ? null : _ => machine.Facts.RecordAsync(recorder, Life),
            _world.HasSuccessors && machine?.Pair is null ? recorder.RecordVotedAsync : null,
            _world.HasSuccessors
                ? new FenceVoter(_ends, _witness, voted, keeper, configuration, view, timing, options, time).RunAsync : null,
        ];

        RestraintKeeper restraints = new(orders, view, Log<RestraintKeeper>());
        ReplicaTiming acceptance = _world.Breaks(Mutation.AcceptanceTooEarly) ? new(first with { Ttl = StoreMutations.NoWait }) : timing;
        FailsafeReporter reports = _world.Breaks(Mutation.AcceptanceWithoutReports)
            ? new(keeper, link, timing, Log<FailsafeReporter>()) // Never ticked, so it misses no report.
            : failsafe;
        _consume = message => message switch
        {
            NodeHeartbeat heartbeat => new HeartbeatHandler(intake, routine, this).HandleAsync(Received(heartbeat), Delivery, default),
            ArbiterSeen seen => new PeerPositionHandler(view).HandleAsync(seen, Delivery, default),
            RequestMembership request =>
                new RequestMembershipHandler(view, timing, options, this, time, new(reporter), _store, Log<RequestMembershipHandler>())
                    .HandleAsync(request, Delivery, default),
            FenceNode order => ConsumeAsync(order, fenceOrders),
            AcknowledgeFence order =>
                ConsumeAsync(order, new AcknowledgeFenceConsumer(_store, orders, view, time, Log<AcknowledgeFenceConsumer>())),
            DrainNode order => ConsumeAsync(order, new DrainNodeConsumer(_store, restraints, configuration, Log<DrainNodeConsumer>())),
            UndrainNode order =>
                ConsumeAsync(order, new UndrainNodeConsumer(_store, restraints, configuration, Log<UndrainNodeConsumer>())),
            AcceptArbiter order => ConsumeAsync(
                order, new AcceptArbiterConsumer(_store, orders, view, configuration, acceptance, time, reports, Log<AcceptArbiter>())),
            _ => throw new NotSupportedException($"quorum has no consumer for {message.GetType().Name}"),
        };
    }

    public Life Life { get; }

    public QuorumTiming Timing { get; }

    /// <summary>Makes the replica beat now.</summary>
    public Action Tick { get; }

    /// <summary>All that runs on a witness; null on a server.</summary>
    public WitnessVoter? Voter { get; }

    public void Start()
    {
        _world.Tell($"{Life}: starts, ttl {Timing.Ttl.TotalMilliseconds} ms");
        foreach (string queue in Voter is null ? ["quorum", SimulatedCluster.SeenQueueOf(Life.Host)] : (string[])[])
        {
            _cluster.Bus.Consume(queue, Life, envelope => _consume(envelope.Message));
        }

        _loops.OfType<Func<CancellationToken, Task>>().ToList().ForEach(loop => _world.Begin(Life, () => loop(CancellationToken.None)));
    }

    /// <summary>Takes a heartbeat over HTTP. <paramref name="respond"/> is not called where the status would be 503.</summary>
    public void Hear(NodeHeartbeat heartbeat, Action<HeartbeatAnswer> respond) => _world.Begin(Life, async () =>
    {
        _cluster.SuccessorJudge.NoteHeartbeat(Life.Host, heartbeat.Incarnation);
        if ((Voter?.Respond(heartbeat) ?? await _responder.RespondAsync(Received(heartbeat), CancellationToken.None)) is not { } answer)
        {
            return;
        }

        if (answer is { Verdict: HeartbeatVerdict.Extended, TtlMilliseconds: > 0, FailsafeReplica: { } id })
        {
            _cluster.FailsafeJudge.CheckExtension(id, answer);
        }

        if (answer.Verdict != HeartbeatVerdict.Extended || !_world.Breaks(Mutation.NeverExtends))
        {
            respond(Sent(answer));
        }
    });

    /// <summary>Takes a successor's request over HTTP. The older release has no such route.</summary>
    public void AwaitEnd(EndedIncarnation owner, Action<EndedIncarnation[]> respond) =>
        _world.Begin(Life, async () => respond(_isOldVersion ? [] : await _ends.WaitAsync(owner, CancellationToken.None)));

    public Task<bool> TryPublishAsync<T>(T message, CancellationToken cancellationToken = default) where T : class =>
        Task.FromResult(_cluster.SubscribersOf(message).All(queue => _cluster.Bus.Publish(Life.Host, new Envelope(queue, message))));

    public Task<bool> TrySendAsync<T>(T message, string exchangeName, CancellationToken cancellationToken = default) where T : class =>
        message is HeartbeatAnswer answer
            ? Task.FromResult(_cluster.Bus.Publish(Life.Host, new(_cluster.QueueOf(answer.Node, answer.Incarnation), Sent(answer))))
            : throw new NotSupportedException();

    Task<SendOutcome> IBusSender.AskAsync<T>(T message, string exchangeName, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    private (FencingWorker, FenceNodeConsumer, PowerDebts, VotedFence) NewFencing(
        QuorateOptions options, ActiveConfiguration configuration, ReplicaView view, OrderKeeper orders, Generations generations,
        TimeProvider time)
    {
        SiteMachine? machine = _cluster.Site?.MachineOf(Life.Host);
        ActiveConfiguration votes = _world.Breaks(Mutation.LastDatabaseFenced)
            ? new(configuration.Current with { Quorum = new(1, IsTwoNode: true, null) }, "") : configuration;
        FencePermit permit = new(options, new EtcdSurvey(_cluster.Site, Life), votes, view)
        {
            OutlivesPeer = () => machine is { OutlivesPeer: true },
            FindVoted = _witness.FindFenced,
        };
        FenceWaits waits = new(options, time, Log<FenceWaits>());
        IFenceAgents agents = machine?.AgentsOf(Life) ?? new PowerSwitches(_cluster, Life);
        FenceAgentSettings settings = machine is null ? PowerSwitches.Settings : DeviceAgents.Settings;
        PowerDebtDisk disk = machine is null || _world.Breaks(Mutation.FenceOrderForgotten) ? new() : machine.PowerDebts;
        PowerDebts debts = new(disk, agents, view, time, Log<PowerDebts>());
        FencingWorker worker =
            new(_store, configuration, agents, settings, options, view, permit, waits, debts, generations, time, Log<FencingWorker>());
        return (worker, new(_store, orders, configuration, view, permit, waits, Log<FenceNodeConsumer>()), debts,
            new(_ends, worker, permit, agents, debts, configuration, view, options, time, Log<FencingWorker>()));
    }

    // The release before failsafe does not know these two fields.
    private NodeHeartbeat Received(NodeHeartbeat heartbeat) => heartbeat with
    {
        FailsafeReplicas = _isOldVersion ? null : heartbeat.FailsafeReplicas,
        IsRoutine = !_isOldVersion && (heartbeat.IsRoutine || _world.Breaks(Mutation.AlwaysRoutine)),
        Promise = _world.Breaks(Mutation.TtlLoweredAtOnce) ? heartbeat.Promise with { TtlMilliseconds = _cluster.Ttl } : heartbeat.Promise,
    };

    private HeartbeatAnswer Sent(HeartbeatAnswer answer) => _isOldVersion ? answer with { StoredFailsafeReplicas = null }
        : _world.Breaks(Mutation.FencedNodeWaits) ? answer with { IsFenced = false } : answer;

    private long Monotonic() => _world.Now + (_world.Breaks(Mutation.LossByWallClock) ? _cluster.SkewOf(Life.Host) : _clockJump);

    private Task ConsumeAsync<T>(T order, OrderConsumer<T> consumer) where T : class, ICommand =>
        _store.ConsumeAsync(work => consumer.HandleAsync(order, Delivery, work));

    private ReplicaLog<T> Log<T>() => new(_world, Life);
}
