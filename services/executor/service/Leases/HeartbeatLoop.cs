using Quorate.Contracts;
using Quorate.Contracts.Catalogue;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Core.Leases;
using Quorate.Executor.Service.Sessions;
using Quorate.Hosting.Logging;
using Quorate.Hosting.Timing;

namespace Quorate.Executor.Service.Leases;

/// <summary>
/// Sends the heartbeats of one incarnation on both paths, takes their answers, and offers the inventory on admission and every ttl.
/// Nothing here waits for an agent, a broker or a slow replica.
/// </summary>
internal sealed class HeartbeatLoop(
    SessionParts parts, GuardReport.Hello greeting, LeaseKeeper lease, NodeReporter reporter, FirstLease starts,
    Action<string> rejected) : IDisposable
{
    /// <summary>HTTP heartbeats under way at a time; while so many hang, the bus carries them alone.</summary>
    private const int InFlightMax = 8;

    /// <summary>Successive heartbeats that every replica must respond to, so that a slow replica counts as one outage.</summary>
    private const int OutageEndSuccesses = 5;

    /// <summary>How long the last heartbeat may take.</summary>
    private static readonly TimeSpan GoodbyePatience = TimeSpan.FromSeconds(2);

    /// <summary>How often the same trouble is told again.</summary>
    private static readonly TimeSpan TellAgainAfter = TimeSpan.FromSeconds(30);

    /// <summary>How much longer a queue may be silent each time it was connected anew in vain: perhaps it is the quorum service whose bus is away.</summary>
    private static readonly TimeSpan PauseInVain = TimeSpan.FromSeconds(30);

    /// <summary>It grows so often and no more.</summary>
    private const int InVainMax = 20;

    private readonly CancellationTokenSource _farewell = new();
    private readonly Signal _silent = new();
    private readonly ChangeSignal _hurry = new();
    private readonly OutageLog _httpOutage = new(parts.Logger, "Sending heartbeats over HTTP", parts.Clock);
    private readonly FailsafeTracker _failsafe = new(lease, parts.Disk.OpenFailsafe(greeting.Incarnation), parts.Clock, parts.Logger);
    private volatile bool _isHandingOver;
    private volatile Signal? _deaf;
    private long? _busWorksSince;
    private long _queueSince;
    private long? _heardBefore;
    private int _inVain;
    private int _inFlight;
    private long _httpSuccesses;
    private long _lastInventory = long.MinValue;
    private long _lastTold = long.MinValue;
    private long _begunAt;
    private bool _isUnreachableTold;
    private bool _isRejected;

    /// <summary>Called with each response, after the lease has taken it.</summary>
    public Action<HeartbeatAnswer>? Responded { get; set; }

    /// <inheritdoc cref="NodeHeartbeat.IsUrgent"/>
    public bool IsUrgent { get; set; }

    public bool IsHandingOver => _isHandingOver;

    /// <summary>Sends the next heartbeat at once.</summary>
    public void Hurry() => _hurry.Raise();

    /// <summary>Beats until cancelled, or until goodbye is to be said.</summary>
    public async Task RunAsync(CancellationToken cancellation)
    {
        using CancellationTokenSource life = CancellationTokenSource.CreateLinkedTokenSource(cancellation, _farewell.Token);
        try
        {
            await BeatAsync(life.Token);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            // Goodbye is the last word.
        }
        finally
        {
            _silent.Set();
        }
    }

    private async Task BeatAsync(CancellationToken cancellation)
    {
        _begunAt = parts.Clock.Now;
        _failsafe.Restore();
        List<Task> sending = [];
        try
        {
            for (int beats = 1; ; beats++)
            {
                Task hurry = _hurry.Next;
                (long sequence, LeaseState state, LeaseLossState loss) = lease.NextBeat();
                NodeHeartbeat heartbeat = Heartbeat(sequence, state, loss, isLeaving: false);
                if (HeartbeatRhythm.UsesBus(state, sequence))
                {
                    parts.Bus.Publish(heartbeat);
                }

                sending.RemoveAll(task => task.IsCompleted);
                // A late response still extends the lease, and a timeout costs a busy replica another TLS handshake.
                sending.Add(SendAsync(heartbeat, state.Ttl, cancellation));
                if (starts.IsAwaited && state.IsInFailsafeAt(parts.Clock.Now) && state.Failsafe.Promise is { IsConfirmed: true })
                {
                    sending.Add(AskForGrantAsync(heartbeat, state.Ttl, cancellation));
                }

                sending.Add(_failsafe.SaveAsync(_hurry.Raise, cancellation));
                TimeSpan pause = HeartbeatRhythm.Pause(state, beats);
                pause = state.IsAdmitted && parts.TimeOfDay is { } time ? HeartbeatRhythm.Align(pause, time.GetUtcNow()) : pause;
                await parts.Clock.WaitAsync(hurry, pause, cancellation);
                Review();
            }
        }
        finally
        {
            await Task.WhenAll(sending);
        }
    }

    /// <summary>Takes an answer from either path.</summary>
    public void Take(HeartbeatAnswer answer, bool overBus)
    {
        if (answer.Node != greeting.Node || answer.Incarnation != greeting.Incarnation || lease.Current.Ignores(answer, parts.Clock.Now))
        {
            return;
        }

        parts.Witness.Note(answer.Arbiter);
        if (answer.IsFenced && !Interlocked.Exchange(ref _isRejected, true))
        {
            // Neither the rest of a lease nor maintenance mode may delay this. The next heartbeat refutes the fence.
            _hurry.Raise();
            rejected($"its services may already run on other nodes, because {answer.Reason}");
        }

        LeaseState before = lease.Current;
        if (lease.Take(answer, overBus))
        {
            parts.Logger.Admitted(greeting.Node.Value, greeting.Incarnation.Value, answer.Generation, answer.TtlMilliseconds);
            starts.Grant();
            TellInventory();
        }

        if (before.IsAdmitted && lease.Current is { Wanted: not null } after && after.Ttl < before.Ttl)
        {
            // The pause that is running was chosen for the longer lease.
            _hurry.Raise();
        }

        if (_failsafe.Review())
        {
            // The inventory makes the scheduler repeat the starts that failsafe did not permit.
            TellInventory();
        }

        Responded?.Invoke(answer);
    }

    /// <summary>An order may have got lost: says what runs here out of turn, and the scheduler sees from it what this node has not heard of.</summary>
    public void TellAgain()
    {
        if (lease.Current.IsAdmitted)
        {
            TellInventory();
        }
    }

    /// <summary>Makes the inventory due at the next heartbeat.</summary>
    public void TellSoon() => Volatile.Write(ref _lastInventory, parts.Clock.Now - (long)lease.Current.Ttl.TotalMilliseconds);

    /// <summary>From now on the queue is connected. Ends when it brings nothing although the broker is there (rule S3).</summary>
    public Task UntilDeafAsync(CancellationToken cancellation)
    {
        long heard = lease.Current.NewestBusAnswer;
        _inVain = heard == _heardBefore ? Math.Min(_inVain + 1, InVainMax) : 0;
        _heardBefore = heard;
        Volatile.Write(ref _queueSince, parts.Clock.Now + (long)(_inVain * PauseInVain).TotalMilliseconds);
        Signal deaf = new();
        _deaf = deaf;
        return deaf.Task.WaitAsync(cancellation);
    }

    /// <summary>
    /// The last heartbeat of an incarnation that proved everything stopped; tried on both paths, once. The beats end before it, so
    /// that none can overtake it and make the node look present again.
    /// </summary>
    public async Task SayGoodbyeAsync(CancellationToken cancellation)
    {
        _farewell.Cancel();
        await _silent.Task.WaitAsync(cancellation);
        (long sequence, LeaseState state, LeaseLossState loss) = lease.NextBeat();
        NodeHeartbeat heartbeat = Heartbeat(sequence, state, loss, isLeaving: true);
        parts.Bus.Publish(heartbeat);
        await parts.Quorum.SendAsync(heartbeat, GoodbyePatience, static _ => { }, cancellation);
    }

    /// <summary>From now on each heartbeat says that the services here are to move to other nodes; the next one goes out at once.</summary>
    public void HandOver()
    {
        _isHandingOver = true;
        _hurry.Raise();
    }

    /// <summary>To be called after <see cref="RunAsync"/> has ended.</summary>
    public void Dispose() => _farewell.Dispose();

    private NodeHeartbeat Heartbeat(long sequence, LeaseState state, LeaseLossState loss, bool isLeaving) => new()
    {
        Node = greeting.Node,
        Incarnation = greeting.Incarnation,
        Sequence = sequence,
        NewestAnswer = state.NewestAnswer,
        NewestBusAnswer = state.NewestBusAnswer,
        Promise = new NodePromise
        {
            StopDeadlineMilliseconds = greeting.StopDeadlineMilliseconds,
            WatchdogMilliseconds = greeting.WatchdogMilliseconds,
            IsSelfFencing = greeting.IsSelfFencing && loss.Said == OnLeaseLoss.Stop,
            OnLeaseLoss = loss.Said,
            IsOnLeaseLossApplied = loss.Said == loss.Applied,
            CanEnforceRideThrough = loss.CanLimit,
            RideThroughMilliseconds = loss.SaidLimit,
            TtlMilliseconds = state.Wanted?.Request(Deadline(state), state.Sent[sequence]),
            LeaseLeftMilliseconds = Math.Max(0, Deadline(state) - state.Sent[sequence]),
        },
        FailsafeReplicas = state.Failsafe.Promise?.Current.Ids.ToArray(),
        ProvenEnded = greeting.ProvenEnded,
        HighestArbiter = parts.Witness.Highest,
        HasHeldLease = greeting.LeaseDeadlineMilliseconds != 0 || state.IsAdmitted,
        HandingOver = _isHandingOver,
        HeuristicsPending = parts.Health.AreHeuristicsPending,
        Problems = parts.Health.Problems,
        Leaving = isLeaving,
        CanSearch = true,
        StartsOnExtension = state.StartsOnExtension && state.IsValidAt(parts.Clock.Now),
        IsUrgent = IsUrgent,
        IsRoutine = state.Routine.IsRoutine && !IsUrgent,
        Boot = parts.Boot,
        IsAdopting = parts.Adoption.IsOpen,
    };

    private long Deadline(LeaseState state) => Math.Max(state.DeadlineMilliseconds ?? 0, greeting.LeaseDeadlineMilliseconds);

    private async Task SendAsync(NodeHeartbeat heartbeat, TimeSpan patience, CancellationToken cancellation)
    {
        try
        {
            if (Interlocked.Increment(ref _inFlight) > InFlightMax)
            {
                return;
            }

            IReadOnlyList<string> problems =
                await parts.Quorum.SendAsync(heartbeat, patience, answer => Take(answer, overBus: false), cancellation);
            if (problems.Count > 0)
            {
                Volatile.Write(ref _httpSuccesses, 0);
                string told = string.Join("; ", problems);
                _httpOutage.Failed(told).HeartbeatUnanswered(told);
            }
            else if (Interlocked.Increment(ref _httpSuccesses) >= OutageEndSuccesses)
            {
                _httpOutage.Succeeded();
            }
        }
        catch (OperationCanceledException)
        {
            // The session ends.
        }
        finally
        {
            Interlocked.Decrement(ref _inFlight);
        }
    }

    /// <summary>Sends a copy that names no replicas. It cannot be extended, so its response waits for the commit.</summary>
    /// <remarks>The bus also carries late grants, but a busy broker uses up the rest of their time.</remarks>
    private async Task AskForGrantAsync(NodeHeartbeat heartbeat, TimeSpan ttl, CancellationToken cancellation)
    {
        try
        {
            NodeHeartbeat copy = heartbeat with { FailsafeReplicas = null };
            await parts.Quorum.SendAsync(copy, ttl, answer => Take(answer, overBus: false), cancellation);
        }
        catch (OperationCanceledException)
        {
            // The session ends.
        }
    }

    /// <summary>Looks at what the last beats brought.</summary>
    private void Review()
    {
        LeaseState state = lease.Current;
        long now = parts.Clock.Now;
        if (state.IsAdmitted && now - _lastInventory >= (long)state.Ttl.TotalMilliseconds)
        {
            Volatile.Write(ref _lastInventory, now);
            reporter.RepeatInventory();
        }

        _busWorksSince = parts.Bus.IsAlive ? _busWorksSince ?? now : null;
        if (_busWorksSince is { } since && state.IsDeafSince(Math.Max(since, Volatile.Read(ref _queueSince))))
        {
            _deaf?.Set();
        }

        HeartbeatAnswer? newest = lease.NewestAnswer;
        if (newest is { Verdict: HeartbeatVerdict.Present or HeartbeatVerdict.Refused } && MayTell())
        {
            parts.Logger.NotGranted(newest.Verdict, newest.Reason, newest.Blocking is { } other ? $" ({other})" : "");
        }

        if (newest is not null)
        {
            _isUnreachableTold = false;
        }
        else if (!_isUnreachableTold && now - _begunAt >= (long)state.Ttl.TotalMilliseconds)
        {
            _isUnreachableTold = true;
            parts.Messages.Raise(CatalogueMessage.ClusterUnreachable, service: null);
        }

        if (state.IsRejectedForGood(now) && !lease.OnLoss.IsSuspended && !Interlocked.Exchange(ref _isRejected, true))
        {
            rejected($"the quorum service refuses this incarnation: {newest?.Reason}");
        }
    }

    private void TellInventory()
    {
        Volatile.Write(ref _lastInventory, parts.Clock.Now);
        reporter.SendInventory();
    }

    private bool MayTell()
    {
        long now = parts.Clock.Now;
        long last = Volatile.Read(ref _lastTold);
        return (last == long.MinValue || now - last >= (long)TellAgainAfter.TotalMilliseconds)
            && Interlocked.CompareExchange(ref _lastTold, now, last) == last;
    }
}
