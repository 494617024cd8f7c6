using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Threading.Channels;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Fencing;

namespace Quorate.Quorum.Service;

/// <summary>What this replica knows at the moment, for answers and for its own tasks. A hint: the rows decide.</summary>
internal sealed class ReplicaView
{
    private readonly Lock _lock = new();
    private readonly Channel<bool> _kicks = Channel.CreateBounded<bool>(1);
    private readonly TaskCompletionSource _firstLook = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private TaskCompletionSource _nextLook = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task? _firstLookRelay;
    private ArbiterSight _highest;
    private bool _renewalsFailed;
    private bool _isBeatRequired;
    private volatile CommitTimes _commits = CommitTimes.None;

    public ArbiterState Arbiter { get; private set; } = ArbiterState.New;

    public MembershipChanged? Membership { get; private set; }

    public ImmutableDictionary<NodeName, LeaseRow> Rows { get; private set; } = [];

    /// <summary>Ends once this replica has compared the database with what it remembers: before that it grants nothing (rule S14).</summary>
    public Task FirstLook => _firstLook.Task;

    /// <summary>
    /// Ends with the next look of this replica that has not begun yet: a beat, compared with what is remembered, and what follows from it
    /// stored (rule S14). The look may fail, so the wait needs a bound.
    /// </summary>
    public Task NextLook
    {
        get
        {
            lock (_lock)
            {
                return RelayAsync(_nextLook.Task);
            }
        }
    }

    /// <summary>As of the last tick that succeeded.</summary>
    public Calm Calm { get; set; } = Calm.None;

    /// <summary>How long the arbiter has been distrusted, as this replica saw it; null while it is trusted.</summary>
    public TimeSpan? DistrustedFor { get; set; }

    /// <summary>When the granted leases run out, as of the last look; null before the first.</summary>
    public SeenLeases? Leases { get; set; }

    /// <summary>The nodes for which a fence agent may be running, as of the last tick.</summary>
    public FenceActivity Fencing { get; set; } = FenceActivity.None;

    /// <summary>The nodes whose first fence method has a device that failed this replica's last check.</summary>
    public ImmutableHashSet<NodeName> FailingFenceChecks { get; set; } = [];

    public PowerFencing? PowerFencing { get; set; }

    /// <summary>What has been seen of the nodes' power devices, as of the last tick.</summary>
    public ImmutableDictionary<NodeName, FenceEvidence> FenceEvidence { get; set; } = [];

    /// <summary>The last heartbeat that arrived from each node, whether it was refused or not.</summary>
    public ConcurrentDictionary<NodeName, NodeHeartbeat> Heartbeats { get; } = new();

    /// <summary>Each node's newest renewal that this replica handled, and a timestamp taken after its commit.</summary>
    public ConcurrentDictionary<NodeName, (Fact Silence, long SeenAt)> Renewals { get; } = new();

    /// <summary>The ids of the schedulers' requests that wait for <see cref="NextLook"/>.</summary>
    public ConcurrentDictionary<string, bool> AwaitedLooks { get; } = new();

    /// <summary>Why the last beat failed; null when it did not.</summary>
    public string? BeatFailure { get; set; }

    /// <summary>The highest count of the arbiter that any replica is known to have seen.</summary>
    public ArbiterSight Highest
    {
        get
        {
            lock (_lock)
            {
                return _highest;
            }
        }
    }

    /// <summary>A look begins; whoever asks from now on waits for the one after it.</summary>
    /// <returns>To be ended when it is done; left alone when it failed.</returns>
    public TaskCompletionSource BeginLook()
    {
        lock (_lock)
        {
            TaskCompletionSource begun = _nextLook;
            _nextLook = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return begun;
        }
    }

    /// <summary>The newest durable membership that is to be published beside the outbox.</summary>
    public Channel<MembershipChanged?> Announcements { get; } =
        Channel.CreateBounded<MembershipChanged?>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropOldest });

    public void Show(ArbiterState arbiter, MembershipChanged? membership, IEnumerable<LeaseRow> rows)
    {
        lock (_lock)
        {
            if (membership?.Generation != Membership?.Generation)
            {
                Announcements.Writer.TryWrite(membership);
            }

            Arbiter = arbiter;
            Membership = membership;
            Rows = rows.ToImmutableDictionary(row => row.Node);
        }

        _firstLook.TrySetResult();
    }

    /// <summary>What this replica says about the arbiter.</summary>
    /// <param name="replica">Its name.</param>
    /// <param name="look">Of the request that its newest look answers; empty when nobody asked.</param>
    public ArbiterSeen Seen(string replica, string look = "")
    {
        lock (_lock)
        {
            return new ArbiterSeen
            {
                Replica = replica,
                Era = _highest.Era,
                Sequence = _highest.Sequence,
                Generation = _highest.Generation,
                Stored = ArbiterSight.Of(Arbiter).ToPoint(),
                IsTrusted = Arbiter.IsTrusted,
                Look = look,
                CommitMilliseconds = (long)CommitTime.TotalMilliseconds,
                IsTooSlowForLeases = _commits.IsTooSlowForLeases,
                AllNodesStartOnExtension = BeatFailure is null && !NeedsTimelyGrants,
            };
        }
    }

    /// <summary>True unless every live node can start services on an extended lease (rule S15).</summary>
    public bool NeedsTimelyGrants =>
        Rows.Values.Any(row => row.State == LeaseState.Live && Heartbeats.GetValueOrDefault(row.Node) is not { StartsOnExtension: true });

    public TimeSpan LastCommitTime => _commits.Recent[^1];

    /// <inheritdoc cref="CommitTimes.Shortest"/>
    public TimeSpan CommitTime => _commits.Shortest;

    /// <summary>The time since the last tick read the database; null if that exceeds <paramref name="limit"/>, or it failed.</summary>
    public TimeSpan? DatabaseAge(TimeProvider time, TimeSpan limit) =>
        BeatFailure is null && Leases is { } seen && time.GetElapsedTime(seen.Begun) - seen.LookedAt is var age && age <= limit
            ? age : null;

    /// <summary>Records the commit of a tick.</summary>
    public void NoteCommit(TimeSpan duration, TimeSpan ttl) => _commits = _commits.With(duration, ttl);

    /// <summary>Remembers how far somebody saw the arbiter count (rule S14).</summary>
    public void Note(ArbiterSight sight)
    {
        lock (_lock)
        {
            _highest = _highest.With(sight);
        }
    }

    public void RenewalsFailed()
    {
        lock (_lock)
        {
            _renewalsFailed = true;
        }
    }

    /// <summary>True once after heartbeats could not be stored.</summary>
    public bool TakeRenewalsFailed()
    {
        lock (_lock)
        {
            (bool failed, _renewalsFailed) = (_renewalsFailed, false);
            return failed;
        }
    }

    /// <summary>Something changed: evaluate now instead of at the next tick. Many kicks before that are one.</summary>
    public void Kick()
    {
        Volatile.Write(ref _isBeatRequired, true);
        _kicks.Writer.TryWrite(true);
    }

    /// <summary>Makes the next tick commit a beat. It begins at once if the last one did not.</summary>
    public void RequireBeat()
    {
        if (!Interlocked.Exchange(ref _isBeatRequired, true) && Calm.HasOnlyRead)
        {
            _kicks.Writer.TryWrite(true);
        }
    }

    /// <summary>True once after <see cref="Kick"/> or <see cref="RequireBeat"/>.</summary>
    public bool TakeBeatRequired() => Interlocked.Exchange(ref _isBeatRequired, false);

    /// <summary>When the next look at the database begins, unless something happens before; null during one.</summary>
    public DateTimeOffset? LooksAgainAt { get; private set; }

    public async Task WaitForTickAsync(TimeSpan interval, TimeProvider time, CancellationToken cancellationToken)
    {
        using ITimer tick = time.CreateTimer(_ => _kicks.Writer.TryWrite(true), null, interval, Timeout.InfiniteTimeSpan);
        LooksAgainAt = time.GetUtcNow() + interval;
        try
        {
            await _kicks.Reader.ReadAsync(cancellationToken);
        }
        finally
        {
            LooksAgainAt = null;
        }
    }

    /// <exception cref="TimeoutException"><see cref="FirstLook"/> did not end in time.</exception>
    public Task WaitForFirstLookAsync(TimeSpan timeout, TimeProvider time, CancellationToken cancellationToken) =>
        (_firstLookRelay ??= RelayAsync(FirstLook)).WaitAsync(timeout, time, cancellationToken);

    // WaitAsync on the signal itself would continue on the thread pool, outside the caller's synchronization context.
    private static async Task RelayAsync(Task signal) => await signal;
}
