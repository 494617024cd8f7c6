using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Guard.Containment;
using Quorate.Hosting.Timing;

namespace Quorate.Executor.Guard;

/// <summary>
/// Ends an incarnation: all services at once, round after round, until each is proven stopped. When the deadline passes first, the
/// node is destroyed, or, where it may not be, the rounds go on for ever and nothing starts meanwhile. The deadline has a thread
/// of its own: no agent, kill or disk that hangs can put it off (rule S7). Where nobody relies on the deadline, after a boot or once it
/// has passed on a node that is never reset, the agents get their own timeouts.
/// </summary>
internal sealed class IncarnationEnding
{
    private static readonly TimeSpan RoundPause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan RoundPauseAfterDeadline = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RoundPauseMax = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan StepTimeMin = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// The longest that renewed leases put the stop deadline off. Init kills a guard that takes longer than the unit's TimeoutStopSec, and nobody would
    /// enforce the deadline then: that has to be well beyond this.
    /// </summary>
    private const long PatienceMaxMilliseconds = 240_000;

    /// <summary>An escalation that had no effect is tried again after this.</summary>
    private const long EscalateAgainMilliseconds = 1_000;

    private readonly IServiceStopping _stopping;
    private readonly IContainment _containment;
    private readonly Action<JournalEntry> _write;
    private readonly long _stopDeadlineMilliseconds;
    private readonly Escalate _escalate;
    private readonly Log _log;
    private readonly BootClock _clock;
    private readonly Action<long> _setAlarm;
    private readonly Lock _gate = new();
    private string _reason = NothingToldYet;
    private EndingTimes _times;
    private long _alarmAt;
    private long _patienceEnds;
    private bool _isArmed;
    private bool _hasEscalated;

    private const string NothingToldYet = "no stop was verified by the stop deadline";

    /// <param name="stopping">Stops and proves one service.</param>
    /// <param name="containment">Kills what is left.</param>
    /// <param name="write">Writes a journal to disk; it may hang.</param>
    /// <param name="stopDeadlineMilliseconds">From the lease's end.</param>
    /// <param name="escalate">Destroys the node, or says why not.</param>
    /// <param name="system">Has the clock and the alarm.</param>
    /// <param name="log">Where it is told.</param>
    public IncarnationEnding(
        IServiceStopping stopping, IContainment containment, Action<JournalEntry> write, long stopDeadlineMilliseconds, Escalate escalate,
        IGuardSystem system, Log log)
    {
        (_stopping, _containment, _write) = (stopping, containment, write);
        (_stopDeadlineMilliseconds, _escalate, _log) = (stopDeadlineMilliseconds, escalate, log);
        (_clock, _setAlarm) = (system.Clock, system.CreateAlarm("stop deadline", OnDeadline));
    }

    /// <summary>What happens at the stop deadline; called from a thread of its own, again and again while nothing is proven.</summary>
    /// <param name="reason">What is not proven.</param>
    /// <param name="isFirst">False from the second time on.</param>
    public delegate void Escalate(string reason, bool isFirst);

    /// <summary>Told each new stop deadline, and 0 when none counts any more; must not wait.</summary>
    public Action<long> DeadlineChanged { get; init; } = static _ => { };

    /// <summary>False if a missed deadline does not reset this node. Other nodes then wait for its word or for fencing.</summary>
    public Func<bool> IsEnforced { get; init; } = static () => true;

    /// <summary>Told what keeps the node from joining, once no deadline counts.</summary>
    public Action<ImmutableArray<string>> Blocked { get; init; } = static _ => { };

    /// <summary>True from the stop deadline on until all is proven stopped, by the clock and not by the thread that watches it.</summary>
    public bool IsOverdue
    {
        get
        {
            lock (_gate)
            {
                return _isArmed && (_hasEscalated || _alarmAt <= _clock.Now);
            }
        }
    }

    /// <summary>A lease was granted: from now on its end and the stop deadline after it count, even if this guard hangs meanwhile.</summary>
    public void Arm(long leaseDeadline)
    {
        lock (_gate)
        {
            _isArmed = true;
            _setAlarm(_alarmAt = leaseDeadline + _stopDeadlineMilliseconds);
            DeadlineChanged(leaseDeadline + _stopDeadlineMilliseconds);
        }
    }

    /// <summary>
    /// The lease was renewed while its incarnation ends: nobody takes over yet, so a service that stops slowly has the time that its agents may take by
    /// their own timeouts. No longer, and not once something failed to stop: what cannot be stopped would stay here for ever, and run nowhere.
    /// </summary>
    /// <param name="leaseDeadline">Of an incarnation that leaves; its lease has not run out.</param>
    public void Extend(long leaseDeadline)
    {
        lock (_gate)
        {
            EndingTimes times = EndingTimes.First(_clock.Now, leaseDeadline, _stopDeadlineMilliseconds);
            if (_clock.Now < _patienceEnds && !_hasEscalated && times.Deadline > _times.Deadline)
            {
                _times = times;
                Arm(leaseDeadline);
            }
        }
    }

    /// <summary>The lease is held from now on: neither its end nor a stop deadline counts until <see cref="Arm"/>. Never while an incarnation is being ended.</summary>
    public void Relax() => Disarm();

    /// <summary>Returns once all is proven stopped, and on a disk that takes it; false where that was given up.</summary>
    /// <param name="prepare">What comes before the first round, within the same deadline.</param>
    /// <param name="entries">The journals of this incarnation, those proven included.</param>
    /// <param name="leaseDeadline">When the lease ends or ended; 0 where none was granted.</param>
    /// <param name="report">Gets what each round could not prove.</param>
    /// <param name="isGivenUp">
    /// Only where no deadline counts: asked every second. A machine that has just started has ended all that ran on it; it must not be
    /// destroyed, again and again, because what an agent asks is not up yet.
    /// </param>
    public async Task<bool> EndAsync(
        Func<Task> prepare, IReadOnlyList<JournalEntry> entries, long leaseDeadline, Action<ImmutableArray<string>> report, Func<bool>? isGivenUp = null)
    {
        List<JournalEntry> left = [.. entries.Where(entry => !entry.IsStopProven)];
        Begin(leaseDeadline, left, isDue: isGivenUp is null);
        await prepare();
        Dictionary<ServiceName, Task<string?>> underWay = [];
        while (isGivenUp is null)
        {
            ImmutableArray<string> reasons = await RoundAsync(left, underWay);
            if (Conclude(reasons, report))
            {
                return true;
            }

            bool isOver = CloseRound();
            await _clock.DelayAsync(isOver ? RoundPauseAfterDeadline : RoundPause);
            if (isOver && !IsEnforced())
            {
                Blocked(reasons);
                return await CleanUpAsync(left, underWay, isGivenUp: static () => false, reportsProgress: false);
            }

            BeginNextRound(isOver);
        }

        if (await CleanUpAsync(left, underWay, isGivenUp, reportsProgress: true))
        {
            return true;
        }

        // No agent of the abandoned round may outlive the guard.
        SetTimes(default);
        await prepare();
        return false;
    }

    /// <summary>Rounds without a deadline, with a growing pause. Only the first reports progress, which would hide a failure.</summary>
    private async Task<bool> CleanUpAsync(
        List<JournalEntry> left, Dictionary<ServiceName, Task<string?>> underWay, Func<bool> isGivenUp, bool reportsProgress)
    {
        for (TimeSpan pause = RoundPauseAfterDeadline; ; pause = pause * 2 < RoundPauseMax ? pause * 2 : RoundPauseMax)
        {
            SetTimes(EndingTimes.Unhurried(_clock.Now, left, _stopDeadlineMilliseconds));
            Task<ImmutableArray<string>> round = RoundAsync(left, underWay);
            if (!await WaitAsync(round))
            {
                return false;
            }

            if (Conclude(await round, Blocked))
            {
                return true;
            }

            reportsProgress = false;
            if (isGivenUp() || !await WaitAsync(_clock.DelayAsync(pause)))
            {
                return false;
            }
        }

        async Task<bool> WaitAsync(Task work)
        {
            while (!await _clock.WaitAsync(work, PollInterval))
            {
                if (isGivenUp())
                {
                    return false;
                }

                if (reportsProgress && _stopping.Progress is { IsEmpty: false } progress)
                {
                    Blocked(progress);
                }
            }

            return true;
        }
    }

    /// <summary>True if the round verified everything; otherwise reports what it did not.</summary>
    private bool Conclude(ImmutableArray<string> reasons, Action<ImmutableArray<string>> report)
    {
        if (reasons.IsEmpty)
        {
            Disarm();
            return true;
        }

        Volatile.Write(ref _reason, reasons[0]);
        foreach (string reason in reasons)
        {
            _log.StopUnproven(reason);
        }

        report(reasons);
        return false;
    }

    private void SetTimes(EndingTimes times)
    {
        lock (_gate)
        {
            _times = times;
        }
    }

    private EndingTimes Times()
    {
        lock (_gate)
        {
            return _times;
        }
    }

    private void Begin(long leaseDeadline, List<JournalEntry> entries, bool isDue)
    {
        lock (_gate)
        {
            long now = _clock.Now;
            _times = EndingTimes.First(now, leaseDeadline, _stopDeadlineMilliseconds);
            long longest = entries.Select(entry => entry.Stop.Sum(stop => stop.TimeoutMilliseconds)).DefaultIfEmpty().Max();
            _patienceEnds = now + Math.Min(longest, PatienceMaxMilliseconds);
            if (isDue)
            {
                Arm(_times.Deadline - _stopDeadlineMilliseconds);
            }
        }
    }

    /// <summary>Something is left: from now on the deadline stands. True when it has passed.</summary>
    private bool CloseRound()
    {
        lock (_gate)
        {
            _patienceEnds = 0;
            return _clock.Now >= _times.Deadline;
        }
    }

    private void BeginNextRound(bool isOver)
    {
        lock (_gate)
        {
            long now = _clock.Now;
            _times = isOver ? EndingTimes.First(now, 0, _stopDeadlineMilliseconds) : _times.Again(now);
        }
    }

    private async Task<ImmutableArray<string>> RoundAsync(List<JournalEntry> left, Dictionary<ServiceName, Task<string?>> underWay)
    {
        string?[] problems = await Task.WhenAll(left.Select(entry => AwaitOneAsync(entry, underWay)).ToArray());
        for (int index = left.Count - 1; index >= 0; index--)
        {
            if (problems[index] is null)
            {
                left.RemoveAt(index);
            }
        }

        // What ran without a journal (a probe, a status check of a stopped service) ends here too.
        TimeSpan limit = Limit();
        Task<bool> kill = Background.RunAsync(() => _containment.KillAsync(ContainedGroup.Services, limit));
        bool isEmpty = await _clock.WaitAsync(kill, limit + StepTimeMin) && await kill;
        ImmutableArray<string> reasons = [.. problems.OfType<string>()];
        return isEmpty ? reasons : reasons.Add("a service process hangs in the kernel and cannot be killed");
    }

    /// <summary>Waits for a service until the round is over. One that hangs is not begun a second time, and keeps no other waiting.</summary>
    private async Task<string?> AwaitOneAsync(JournalEntry entry, Dictionary<ServiceName, Task<string?>> underWay)
    {
        Task<string?> work;
        lock (underWay)
        {
            if (!underWay.Remove(entry.Service, out Task<string?>? known))
            {
                known = Background.RunAsync(() => StopOneAsync(entry));
            }

            work = known;
        }

        do
        {
            if (await _clock.WaitAsync(work, Limit()))
            {
                return await work;
            }
        }
        while (_clock.Until(Times().Deadline) > TimeSpan.Zero); // a lease was renewed meanwhile

        lock (underWay)
        {
            underWay[entry.Service] = work;
        }

        return $"{entry.Service}: the stop hangs";
    }

    private async Task<string?> StopOneAsync(JournalEntry entry)
    {
        if (await _stopping.StopAsync(entry, Times) is { } problem)
        {
            return problem;
        }

        try
        {
            _write(ServiceStopping.Proven(entry));
            return null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // Nothing runs, which is what counts. The next guard stops it once more.
            _log.JournalUnwritable(entry.Service.Value, failure.Message);
            return null;
        }
    }

    private TimeSpan Limit()
    {
        TimeSpan limit = _clock.Until(Times().Deadline);
        return limit > StepTimeMin ? limit : StepTimeMin;
    }

    private void Disarm()
    {
        lock (_gate)
        {
            _setAlarm(_alarmAt = 0);
            DeadlineChanged(0);
            _reason = NothingToldYet;
            _patienceEnds = 0;
            _isArmed = _hasEscalated = false;
        }
    }

    /// <summary>On the alarm's thread. The gate is held by nothing that waits.</summary>
    private void OnDeadline()
    {
        lock (_gate)
        {
            // A lease renewed at this very moment has moved the alarm.
            if (!_isArmed || _alarmAt > _clock.Now)
            {
                return;
            }

            _escalate(Volatile.Read(ref _reason), !_hasEscalated);
            _hasEscalated = true;
            _setAlarm(_alarmAt = _clock.Now + EscalateAgainMilliseconds);
        }
    }
}
