using Quorate.Machine.Core.Pair;

namespace Quorate.Machine.Service.Pair;

/// <summary>Keeps asking the peer and reading etcd, each in its own loop, because both hang when the peer is lost.</summary>
internal sealed class PairSensors(IPairMachine machine, IPairEtcd etcd, TimeProvider time)
{
    private static readonly TimeSpan ReadIntervalMax = TimeSpan.FromSeconds(1);

    /// <summary>Between two readings without an alarm, while the last one and the peer's reports show that all is well.</summary>
    private static readonly TimeSpan CalmInterval = TimeSpan.FromSeconds(5);

    private volatile Heard? _heard;
    private volatile Read? _read;
    private volatile bool _hasAsked;
    private volatile object? _silence;
    private volatile Checked? _checked;
    private volatile Read? _calmRead;
    private volatile bool _isResting;
    private long _readAt;
    private int _changes;
    private Heard? _countedReport;
    private Read? _countedRead;
    private long _countedAt = time.GetTimestamp();

    /// <summary>False until the first request to the peer has ended.</summary>
    public bool HasAsked => _hasAsked;

    public Task RunAsync(CancellationToken cancellation) => Task.WhenAll(
        Loops.RunAsync(() => AskAsync(cancellation), time, cancellation),
        Loops.RunAsync(() => ReadAsync(cancellation), time, cancellation),
        Loops.RunAsync(() => CheckAsync(cancellation), time, cancellation));

    /// <summary>Call after changing etcd. Readings that began earlier no longer count.</summary>
    public void NoteChange() => Interlocked.Increment(ref _changes);

    /// <summary>Adds the newest results and the time since the last call. Not thread-safe.</summary>
    public PairSituation Update(PairSituation before)
    {
        (Heard? heard, Read? read, long now) = (_heard, _read, time.GetTimestamp());

        // A pause of this process is not the peer's silence.
        TimeSpan elapsed = time.GetElapsedTime(_countedAt, now);
        TimeSpan step = TimeSpan.FromTicks(Math.Min(elapsed.Ticks, before.Timing.HeartbeatInterval.Ticks));
        bool hasReport = !ReferenceEquals(heard, _countedReport);
        EtcdReading? fresh = ReferenceEquals(read, _countedRead) ? null : read?.Reading;
        EtcdReading? reading = read?.Changes == Volatile.Read(ref _changes) ? read.Reading : null;
        bool isPeerAlive = hasReport || fresh is { Voters.Length: 2 };
        bool isAwaited = reading is { Keys: { IsStrict: true, IsPaused: false } } && !reading.IsInSync(before.Names.Self);
        (_countedReport, _countedRead, _countedAt) = (heard, read, now);
        _silence = before.IsArmed && !isPeerAlive && before.Silence >= before.Timing.HeartbeatInterval * 2 ? _silence ?? new() : null;
        _calmRead = reading is not null && IsCalm(before, reading) ? read : null;
        return before with
        {
            Peer = heard?.Report,
            Etcd = reading,
            PeerAge = hasReport ? TimeSpan.Zero : before.PeerAge + step,
            Silence = isPeerAlive ? TimeSpan.Zero : before.Silence + step,
            Paused = isPeerAlive ? TimeSpan.Zero : before.Paused + elapsed - step,
            Handicap = _silence is null ? null
                : _checked is { } last && last.Silence == _silence ? last.Handicap : new("has not finished its heuristics"),
            SinceFenceFailure = isPeerAlive ? null : before.SinceFenceFailure + step,
            WithoutQuorum = fresh is not null || _isResting || before.RecentPeer is null
                ? TimeSpan.Zero : before.WithoutQuorum + step,
            Unread = fresh is null ? before.Unread + step : TimeSpan.Zero,
            OutOfSync = isAwaited ? before.OutOfSync + step : TimeSpan.Zero,
            IsLeader = reading is null ? before.IsLeader : reading.Keys.Leader == before.Names.Self,
        };
    }

    private static bool IsCalm(PairSituation now, EtcdReading reading) =>
        (now.IsArmed || now.HasWitness) && !now.IsLeaving && now.PeerAge < now.Timing.HeartbeatInterval
        && now.Peer is { Phase: PairPhase.Member, MissesPeer: false } peer && peer.Term == now.State.Term && peer.IsLeader != now.IsLeader
        && reading is { Voters.Length: > 1, Learners.IsEmpty: true, Keys.Leader: not null } && reading.AreInSync(now.Names);

    private async Task<TimeSpan> AskAsync(CancellationToken cancellation)
    {
        if (await machine.AskPeerAsync(machine.Timing.Ttl, cancellation) is { } report)
        {
            _heard = new(report);
        }

        _hasAsked = true;
        return machine.Timing.TickInterval;
    }

    private async Task<TimeSpan> ReadAsync(CancellationToken cancellation)
    {
        int changes = Volatile.Read(ref _changes);
        _isResting = !machine.IsAlarmed && _calmRead is { } calm && ReferenceEquals(calm, _read) && calm.Changes == changes
            && time.GetElapsedTime(_readAt) < CalmInterval;
        if (!_isResting)
        {
            _readAt = time.GetTimestamp();
            _read = new(await etcd.ReadAsync(cancellation), changes);
        }

        TimeSpan interval = machine.Timing.HeartbeatInterval;
        return interval < ReadIntervalMax ? interval : ReadIntervalMax;
    }

    /// <summary>Checks this machine while a race may come. A handicap lasts for the rest of that silence.</summary>
    private async Task<TimeSpan> CheckAsync(CancellationToken cancellation)
    {
        if (_silence is { } silence && !(_checked is { Handicap: not null } last && last.Silence == silence))
        {
            _checked = new(silence, await machine.FindHandicapAsync(cancellation));
            await Task.Delay(machine.Timing.HeartbeatInterval, time, cancellation);
        }

        return machine.Timing.TickInterval;
    }

    private sealed record Checked(object Silence, Handicap? Handicap);

    private sealed record Heard(PairReport Report);

    private sealed record Read(EtcdReading? Reading, int Changes);
}
