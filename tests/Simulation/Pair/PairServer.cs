using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Machine.Core.Layout;
using Quorate.Machine.Core.Pair;
using Quorate.Machine.Core.Returning;
using Quorate.Machine.Service.Pair;
using Quorate.Model.Configuration;
using Quorate.Model.Fencing;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Fencing;
using Quorate.Quorum.Drivers;
using Quorate.Quorum.Service.Fencing;
using Quorate.Tests.Simulation.Engine;
using Quorate.Tests.Simulation.Failover;
using Quorate.Tests.Simulation.Sites;

namespace Quorate.Tests.Simulation.Pair;

/// <summary>A machine of a pair. Its database, its reports and its etcd member have separate links, so that each can fail alone.</summary>
internal sealed class PairServer : IPairMachine, IFenceAgents
{
    private static readonly ImmutableArray<FenceMethod> Methods =
    [
        new("power", [new("switch", "fence_test", StaysOff: false, ImmutableSortedDictionary<string, string>.Empty) { CutsPower = true }]),
    ];

    private readonly PairCluster _cluster;
    private readonly World _world;
    private EtcdRoute _route;
    private int _boots;

    public PairServer(PairCluster cluster, Host database, Host reports, Host etcd)
    {
        (_cluster, _world, ReportHost, EtcdHost) = (cluster, cluster.World, reports, etcd);
        Database = new(_world, cluster.Network, database);
        Member = new(cluster, this);
        Process = Database.Machine;
    }

    /// <summary>Raised when this server's agent has found the peer off, before the result arrives.</summary>
    public event Action? Verified;

    public string Name => Database.Name;

    public Host ReportHost { get; }

    public Host EtcdHost { get; }

    public PostgresServer Database { get; }

    public EtcdMember Member { get; }

    public PatroniProcess? Patroni { get; private set; }

    /// <summary>quorate-pair.</summary>
    public Life Process { get; private set; }

    public PairLoop? Loop { get; private set; }

    /// <summary>The machine with its node and devices; null where only the pair is simulated.</summary>
    public SiteMachine? Whole { get; set; }

    public PairServer Peer => _cluster.Machines.Single(other => other != this);

    public bool IsRunning => _boots > 0 && Database.Machine is { IsDead: false, IsPaused: false };

    public bool ReachesDevice { get; set; } = true;

    public PeerConfirmation Confirmation { get; set; }

    public bool WasArmed { get; set; }

    public bool IsUnsure
    {
        get;
        set
        {
            // A server that was alone and finds its peer off cannot know that an operator had started that peer in between.
            if (field && !value && Loop is { Current.IsPeerOff: true } && PairTerm.EraOf(Peer.Term) > PairTerm.EraOf(Term))
            {
                _cluster.Judge.AcceptLoss(Database);
            }

            field = value;
        }
    }

    public bool IsMaintenance => Whole is { Facts.IsMaintenance: true } && !_world.Breaks(Mutation.PairIgnoresMaintenance);

    public bool IsAlarmed => _world.HasPairAlarm;

    public PairState? State { get; private set; }

    public bool IsUncompared => Database.IsUncompared();

    public bool IsBehind => Whole?.Service?.Has(BootFiles.Behind) == true;

    public bool HasSpace => true;

    public bool HasDatabase => Database.HasData;

    public QuorumTiming Timing => DatabaseCluster.Timing;

    public PeerFencing Fencing =>
        Whole?.Facts.Fencing ?? PeerFencing.Of(Methods, Methods, isPeerFirst: Peer == _cluster.Machines[0], TimeSpan.Zero);

    /// <summary>Without a node, each boot is one incarnation.</summary>
    public Incarnation? PeerIncarnation => Whole is null ? new($"{Peer._boots}") : Whole.Facts.PeerIncarnation;

    public void Boot()
    {
        if (IsRunning)
        {
            return;
        }

        _world.Tell($"{Name} boots");
        _boots++;
        WasArmed &= _world.Breaks(Mutation.ArmedAcrossBoot);
        IsUnsure = State is not null && !_world.Breaks(Mutation.BootWithoutEvidence);
        Database.Boot();
        Member.Boot();
        StartPatroni();
        StartProcess();
    }

    public void PowerOff(string reason)
    {
        _world.Tell($"{Name}: power off ({reason})");
        _world.Kill(Database.Machine);
    }

    public void StartProcess()
    {
        Life process = Process = _world.NewProcess($"pair {Name}", ReportHost, Database.Machine);
        (_route, Loop) = (EtcdRoute.Closed, null);
        _world.Begin(process, () =>
        {
            PairState state = State ?? (Member.Group is null ? PairState.OfNewcomer : PairState.OfMember);
            SimulatedTime time = new(_world, process, () => SimulatedCluster.Epoch.AddMilliseconds(_world.Now));
            Loop = new(new(new(Name, Peer.Name), Timing, state), this, Member, Whole?.AgentsOf(process) ?? this, time);
            return Loop.RunAsync(default);
        });
    }

    /// <summary>The cluster that serves this server's Patroni now.</summary>
    public EtcdGroup? FindRoutedGroup() => Routed switch
    {
        EtcdRoute.Local => Member.Serving,
        EtcdRoute.Peer when Peer.Routed == EtcdRoute.Local && _cluster.Network.Connects(EtcdHost, Peer.EtcdHost) => Peer.Member.Serving,
        _ => null,
    };

    public void Save(PairState state) => State = state;

    public void Erase() => (State, Member.Group) = (null, null);

    public Action TakeImage()
    {
        PairState? state = State;
        return Member.TakeImage() + (() => State = state);
    }

    public void Record(CompletedFence fence)
    {
        if (Whole is not null)
        {
            Whole.Facts.Fence = fence;
        }
        else if (Peer.IsRunning && fence.Incarnation == PeerIncarnation)
        {
            _world.Violate($"two owners: {Name} releases the services of {Peer.Name}, which still runs them");
        }
    }

    public PeerConfirmation TakeConfirmation()
    {
        (PeerConfirmation given, Confirmation) = (Confirmation, PeerConfirmation.None);
        return given;
    }

    public void Route(EtcdRoute route) => _route = route;

    public Task<PairReport?> AskPeerAsync(TimeSpan timeout, CancellationToken cancellation)
    {
        TaskCompletionSource<PairReport?> response = new();
        (Life process, PairLoop? asked) = (Process, Peer.Loop);
        World.Event timer = _world.After((long)timeout.TotalMilliseconds, process, () => response.TrySetResult(null));
        _cluster.Network.Post(ReportHost, Peer.Process, 900, () =>
        {
            PairReport? report = asked?.Report;
            _cluster.Network.Post(Peer.ReportHost, process, 900, () =>
            {
                timer.Cancel();
                response.TrySetResult(report);
            });
        });
        return response.Task;
    }

    public Task<Handicap?> FindHandicapAsync(CancellationToken cancellation) => Task.FromResult<Handicap?>(
        Whole is { IsFit: false } && !_world.Breaks(Mutation.HandicapIgnored)
            ? new("has no carrier, fails its heuristics, or is drained", IsOfNetwork: !Whole.HasNetwork)
        : Whole is { IsStopping: true } ? new("is shutting down") : null);

    public async Task DiscardAsync(CancellationToken cancellation)
    {
        _world.Kill(Patroni!.Life); // Each boot starts it.
        Database.Discard();
        if (_cluster.Judge.IsLossAccepted)
        {
            _cluster.Judge.AcceptLoss(Peer.Database);
        }

        await (Whole?.DiscardAsync(mayHaveContinued: !IsUnsure) ?? Task.CompletedTask);
        await _world.Delay(_world.Chance.Between(200, 2_000), Process);
        StartPatroni();
        Whole?.StartReplicas();
    }

    public void Log(string text) => _world.Tell($"{Process}: {text}");

    public Task<ImmutableArray<FenceMethod>> MethodsOfAsync(ClusterNode node, CancellationToken cancellation) => Task.FromResult(Methods);

    public TimeSpan LimitOf(FenceDevice device, FenceAction action) => TimeSpan.FromMinutes(1);

    public async Task<(FenceOutcome Outcome, string Detail)> RunAsync(
        NodeName node, FenceDevice device, FenceAction action, CancellationToken cancellation)
    {
        Life process = Process;
        await _world.Delay(_world.Chance.Between(50, 700), process);
        FenceOutcome outcome = action == FenceAction.Status && _world.Breaks(Mutation.AloneBeforeStatus) ? FenceOutcome.IsOff
            : !ReachesDevice || cancellation.IsCancellationRequested ? FenceOutcome.Failed
            : action != FenceAction.Status ? FenceOutcome.Done
            : Peer.IsRunning ? FenceOutcome.IsOn : FenceOutcome.IsOff;
        Action? effect = (action, outcome) switch
        {
            (FenceAction.Off, FenceOutcome.Done) => () => Peer.PowerOff("fenced"),
            (FenceAction.On, FenceOutcome.Done) => Peer.Boot,
            (_, FenceOutcome.IsOff) => Verified,
            _ => null,
        };
        effect?.Invoke();
        await _world.Delay(_world.Chance.Between(1, 100), process);
        return (outcome, "");
    }

    public void StartPatroni()
    {
        Patroni = new(_cluster, Database);
        Patroni.Start();
    }

    private long Term => State?.Term ?? 0;

    private EtcdRoute Routed => Process is { IsDead: false, IsPaused: false } ? _route : EtcdRoute.Closed;
}
