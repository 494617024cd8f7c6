using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Service.Bus;
using Quorate.Executor.Service.Leases;
using Quorate.Hosting.Bus;
using Quorate.Tests.Simulation.Engine;
using Quorate.Tests.Simulation.Leasing;
using Quorate.Tests.Simulation.Successors;

namespace Quorate.Tests.Simulation.Nodes;

/// <summary>An executor's two paths: the bus, and HTTP to each quorum replica.</summary>
internal sealed class ExecutorNetwork(NodeMachine machine, Life life, LeaseJudge judge) : IExecutorBus, IQuorumEndpoints
{
    private const int LagMax = 900;

    private static readonly Task<IReadOnlyList<string>> NoProblems = Task.FromResult<IReadOnlyList<string>>([]);

    private readonly SimulatedCluster _cluster = machine.Cluster;
    private readonly World _world = machine.Cluster.World;
    private readonly MessageMutations _mutations = new(machine, judge);
    private readonly StartMessages _starts = new(machine, life);
    private readonly WitnessVotes _votes = new();
    private HeartbeatAnswer? _lastGrant;
    private bool _forgesRenewal;

    public bool IsAlive => _cluster.Network.Connects(machine.Host, Host.Broker);

    public Task<BlockedConnection[]> CheckConnectionsAsync(CancellationToken cancellation) => Task.FromResult<BlockedConnection[]>([]);

    public void Publish<T>(T message) where T : class
    {
        if (message is NodeHeartbeat heartbeat)
        {
            _cluster.Bus.Publish(machine.Host, new Envelope("quorum", AsSent(heartbeat)));
        }
        else if (message is not MessageRaised)
        {
            _cluster.Bus.Publish(machine.Host, new Envelope("scheduler", _mutations.Send(_starts.Send(message))));
        }
    }

    public void SendToClones<T>(NodeName node, Incarnation incarnation, T message) where T : class =>
        _cluster.Bus.Publish(machine.Host, new Envelope(QueueNames.Clones(node, incarnation), message));

    /// <summary>Some executors lack the broker's permission, as during an upgrade.</summary>
    public async Task<IAsyncDisposable> ConnectClonesAsync(
        NodeName node, Incarnation incarnation, Action<NotifyInstance> notify, Action<InstanceNotified> confirm,
        CancellationToken cancellation)
    {
        if (incarnation.Value.Sum(letter => letter) % 7 == 0)
        {
            await new Hosting.Timing.Signal().Task.WaitAsync(cancellation);
        }

        Subscription subscription = new(_cluster.Bus, QueueNames.Clones(node, incarnation));
        _cluster.Bus.Consume(subscription.Queue, life, envelope =>
        {
            switch (subscription.IsClosed ? null : envelope.Message)
            {
                case NotifyInstance notice: notify(notice); break;
                case InstanceNotified response: confirm(response); break;
            }

            return Task.CompletedTask;
        });
        return subscription;
    }

    public Task<SendOutcome> AskRmtabAsync(SyncRmtab request, CancellationToken cancellation) => throw new NotSupportedException();

    public Task<IAsyncDisposable> ConnectAsync(
        NodeName node, Incarnation incarnation, IIncarnationInbox inbox, CancellationToken cancellation)
    {
        Subscription subscription = new(_cluster.Bus, _cluster.QueueOf(node, incarnation));
        _cluster.Bus.Consume(subscription.Queue, life, envelope => subscription.IsClosed ? Task.CompletedTask : envelope.Message switch
        {
            HeartbeatAnswer answer => Take(answer, inbox.Take),
            OperateService order => Deliver(_mutations.Receive(order, incarnation)),
            PrepareStarts or WithdrawStarts => Deliver(_starts.Receive(envelope.Message)),
            QuorumDissolved or InspectNode => Deliver(envelope.Message),
            _ => Task.CompletedTask,
        });
        inbox.Connected();
        return Task.FromResult<IAsyncDisposable>(subscription);

        Task Deliver(object message)
        {
            inbox.Take(message);
            return Task.CompletedTask;
        }
    }

    /// <summary>Responses may come after the timeout that a real client has, which only makes a schedule harder.</summary>
    public Task<IReadOnlyList<string>> SendAsync(
        NodeHeartbeat heartbeat, TimeSpan timeout, Action<HeartbeatAnswer> answered, CancellationToken cancellation)
    {
        Action<HeartbeatAnswer>? Receiver() => cancellation.IsCancellationRequested ? null : answered;
        if (_forgesRenewal && _lastGrant is { } grant)
        {
            _forgesRenewal = false;
            _world.After(0, life, () => Receiver()?.Invoke(grant with { Sequence = heartbeat.Sequence }));
            return NoProblems;
        }

        WitnessVotes.Round round = _votes.Begin(heartbeat, answer => Take(answer, Receiver()));
        foreach (QuorumReplica replica in _cluster.QuorumReplicas)
        {
            Ask(replica, heartbeat, replica.Voter is null ? TakeOfServer : round.TakeOfWitness);
        }

        return NoProblems;

        void Ask(QuorumReplica replica, NodeHeartbeat request, Action<HeartbeatAnswer> take) =>
            _cluster.Network.Post(machine.Host, replica.Life, LagMax, () => replica.Hear(AsSent(request), answer =>
                _cluster.Network.Post(replica.Life.Host, life, LagMax, () => take(answer))));

        void TakeOfServer(HeartbeatAnswer answer)
        {
            if (round.TakeOfServer(answer) is { } request && _cluster.QuorumReplicas.Last() is { Voter: not null } witness
                && !_world.Breaks(Mutation.WitnessNotAsked))
            {
                Ask(witness, request, round.TakeOfWitness);
            }
        }
    }

    public Task AwaitEndAsync(
        EndedIncarnation owner, TimeSpan timeout, Action<EndedIncarnation[]> responded, CancellationToken cancellation)
    {
        foreach (var replica in _cluster.QuorumReplicas.Where(each => each.Voter is null && !_world.Breaks(Mutation.NeverTakesOver)))
        {
            _cluster.Network.Post(machine.Host, replica.Life, LagMax, () => replica.AwaitEnd(owner, ends =>
                _cluster.Network.Post(replica.Life.Host, life, LagMax, () => Respond(ends))));
        }

        TaskCompletionSource done = new();
        _world.After((long)timeout.TotalMilliseconds, life, done.SetResult);
        return done.Task.WaitAsync(cancellation);

        void Respond(EndedIncarnation[] ends)
        {
            if (!cancellation.IsCancellationRequested)
            {
                ends = _world.Breaks(Mutation.TakenWithoutEnd) ? [owner] : ends;
                if (ends.Any(end => end.Incarnation == owner.Incarnation))
                {
                    judge.NoteEnd(owner.Incarnation);
                    _forgesRenewal = _world.Breaks(Mutation.TakenWithoutRenewal);
                }

                responded(ends);
            }
        }
    }

    private NodeHeartbeat AsSent(NodeHeartbeat heartbeat) => _world.HasSearch ? heartbeat : heartbeat with { CanSearch = false };

    private Task Take(HeartbeatAnswer answer, Action<HeartbeatAnswer>? deliver)
    {
        if (deliver is not null)
        {
            _lastGrant = answer.Verdict == HeartbeatVerdict.Granted ? answer : _lastGrant;
            judge.Check(answer, () => _mutations.Receive(answer, deliver));
        }

        return Task.CompletedTask;
    }

    private sealed class Subscription(Bus bus, string queue) : IAsyncDisposable
    {
        public string Queue => queue;

        public bool IsClosed { get; private set; }

        public ValueTask DisposeAsync()
        {
            IsClosed = true;
            bus.Remove(queue);
            return ValueTask.CompletedTask;
        }
    }
}
