using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Guard.Containment;
using Quorate.Executor.Guard.Journal;
using Quorate.Executor.Guard.Session;
using Quorate.Executor.Guard.Watchdogs;
using Quorate.Hosting.Timing;

namespace Quorate.Executor.Guard;

/// <summary>
/// Carries out the transitions of <see cref="GuardState"/>. An incarnation ends when its lease expires, when the executor asks, or at
/// shutdown. The next one begins only after every service is verified stopped.
/// </summary>
internal sealed class Guard
{
    /// <summary>A longer lease than this is a mistake: 1 hour.</summary>
    private const long LeaseMaxMilliseconds = 3_600_000;

    /// <summary>The time for moving services before a shutdown. With the ending after it, this is well below TimeoutStopSec.</summary>
    private const long HandOverMaxMilliseconds = 240_000;

    private readonly GuardParts _parts;
    private readonly GuardOptions _options;
    private readonly Log _log;
    private readonly BootClock _clock;
    private readonly ServiceJournal _journal;
    private readonly Escalation _escalation;
    private readonly IncarnationEnding _incarnationEnding;
    private readonly ExecutorAttachment _executor;
    private readonly GuardRequests _requests;
    private readonly Action<long> _setLeaseAlarm;
    private readonly Runs _runs;
    private readonly Lock _gate = new();
    private readonly Signal _left = new();
    private volatile GuardState _state;
    private IncarnationRecord? _record;
    private WatchdogPromise _watchdog;
    private WatchdogFeeding? _feeding;
    private Task _ending = Task.CompletedTask;
    private Signal _over = new();
    private Signal? _ended;
    private int _incarnations;

    public Guard(GuardParts parts)
    {
        (_parts, _options, _log, _clock) = (parts, parts.Options, parts.Log, parts.Clock);
        _journal = new ServiceJournal(parts.Disk);
        if (parts.StopDeadlineFile.IsOfEarlierLife)
        {
            parts.Disk.ForgetAgentFiles();
        }

        _escalation = new Escalation(_options.IsRebooting, parts.StopDeadlineFile, parts.System, _log);
        _incarnationEnding = new IncarnationEnding(
            new Clones.ClonesLastStopping(new ServiceStopping(parts.Agents, parts.Containment, _clock, _log), _journal, _clock),
            parts.Containment, _journal.Write, _options.StopDeadlineMilliseconds, _escalation.Escalate, parts.System, _log)
        {
            DeadlineChanged = _escalation.Keep,
            IsEnforced = () => _escalation.IsRebooting || _feeding is not null,
            Blocked = ReportBlocked,
        };
        _record = parts.Disk.ReadIncarnation();
        _state = new GuardState(_record?.Current, parts.Disk.ReadOnLeaseLoss());
        _setLeaseAlarm = parts.System.CreateAlarm("lease", OnLeaseExpired);
        Silence = new ExecutorSilence(_options.ExecutorTimeout, () => _state.IsServing && !_state.HasLease(_clock.Now), _clock, _log);
        _executor = new ExecutorAttachment(_options.IsServing, Silence);
        _runs = new Runs(parts.System);
        _requests = new GuardRequests(this, parts, _journal, _runs, _gate);
    }

    /// <summary>Changes only under the lock.</summary>
    public GuardState State => _state;

    public ExecutorSilence Silence { get; }

    /// <summary>Called when a lease has expired: its executor must not live on.</summary>
    public Action KillExecutor { get; set; } = () => { };

    /// <summary>Completes in phase <see cref="GuardPhase.Left"/>.</summary>
    public Task Left => _left.Task;

    /// <inheritdoc cref="ExecutorAttachment.TakenUp"/>
    public Task TakenUp => Locked(() => _executor.TakenUp.Task);

    private Incarnation Incarnation => _state.Incarnation ?? new Incarnation("none");

    /// <summary>Takes an armed watchdog, before <see cref="Start"/> so that each guarantee includes it. The caller feeds it.</summary>
    public WatchdogFeeding Use(IWatchdogDevice watchdog, WatchdogTrust trust)
    {
        _watchdog = WatchdogPromise.Of(trust, watchdog.Timeout);
        return _feeding = new WatchdogFeeding(watchdog, () => _incarnationEnding.IsOverdue, _log);
    }

    /// <summary>Returns when no other thread has the lock, which every request and the expiry of a lease need.</summary>
    public void AwaitTurn() => Locked(() => _state);

    /// <summary>Stops what the previous guard left (rule S9) by that guard's deadline (rule S7), and begins an incarnation.</summary>
    public void Start() => Locked(() => _ending = RunEndingAsync(RecoverAsync));

    /// <summary>Takes an executor's connection. The hello goes out at once, or when the incarnation begins.</summary>
    /// <returns>Completes when the incarnation of that hello has ended.</returns>
    public Task Attach(IExecutorConnection connection)
    {
        lock (_gate)
        {
            _requests.Serve(connection);
            _executor.Attach(connection, _state.IsServing);
            SayHello();
            return _over.Task;
        }
    }

    /// <summary>The executor is gone. Its agent runs are killed, so that the next one finds nothing in progress.</summary>
    public async Task DetachAsync(IExecutorConnection connection)
    {
        lock (_gate)
        {
            _executor.Detach(connection);
        }

        connection.Close("gone");
        connection.EndWriting();
        await _runs.CancelAllAsync();
    }

    /// <summary>Completes when an executor has work: to serve an incarnation, or to report why none can begin.</summary>
    public async Task UntilExecutorIsNeededAsync()
    {
        await Locked(() => Task.WhenAny(_ending, _executor.Blocked.Task));
        if (_state.IsLeaving)
        {
            await Left;
        }
    }

    /// <summary>Completes when the incarnation that an executor serves now has ended; null if it serves none, nor will.</summary>
    public Task? Served(IExecutorConnection connection) => Locked(() =>
        _executor.Current != connection || _left.IsSet ? null : _state.IsServing ? _over.Task : _ended?.Task);

    /// <summary>Ends the incarnation, and then this guard.</summary>
    public void Leave(string reason)
    {
        lock (_gate)
        {
            Become(_state.End(isLeaving: true), reason);
        }
    }

    /// <summary>As <see cref="Leave"/>, but the services may first move to other nodes. A second call leaves at once.</summary>
    public void HandOver(string reason)
    {
        lock (_gate)
        {
            Become(_state.Shutdown(_journal.Entries.Any(entry => !entry.IsStopProven), _clock.Now), reason);
            if (_state.Phase == GuardPhase.HandingOver)
            {
                _log.HandingOver(reason);
                Action<long> setAlarm = _parts.System.CreateAlarm("handing over", () => Leave($"{reason}, and the handover timed out"));
                setAlarm(_clock.Now + HandOverMaxMilliseconds);
                _executor.Current?.Send(new GuardReport.HandOver { Incarnation = Incarnation });
            }
        }
    }

    /// <summary>Ends the incarnation at an executor's request. Returns the reason for a refusal.</summary>
    public string? End(IExecutorConnection connection, Incarnation incarnation, string reason, bool isLeaving)
    {
        lock (_gate)
        {
            if (incarnation != _state.Incarnation)
            {
                return _state.Refuse(incarnation);
            }

            _executor.Requester = _state.IsServing ? connection : _executor.Requester;
            Become(_state.End(isLeaving), reason);
            return null;
        }
    }

    public void Renew(GuardRequest.Lease lease)
    {
        lock (_gate)
        {
            (long now, long deadline) = (_clock.Now, lease.DeadlineMilliseconds);
            if (lease.Incarnation == _state.Incarnation)
            {
                _executor.TakenUp.Set();
            }

            if (_state.Renew(lease, now) is not { } renewed)
            {
                return;
            }

            if (deadline > now + LeaseMaxMilliseconds)
            {
                _log.RequestRefused("a lease", $"it would last until {deadline}, more than {LeaseMaxMilliseconds} ms from {now}");
                return;
            }

            _state = renewed;
            _setLeaseAlarm(deadline);
            if (renewed.IsLeaving)
            {
                _incarnationEnding.Extend(deadline);
            }
            else if (renewed.PromisedStop is { } stop)
            {
                _incarnationEnding.Arm(stop);
            }
        }
    }

    /// <summary>Enforces another lease loss policy. Call it under the lock, after <see cref="GuardState.RefusePolicy"/>.</summary>
    public void Enforce(OnLeaseLoss policy, long? rideThrough)
    {
        _state = _state with { OnLeaseLoss = policy, RideThrough = rideThrough };
        if (_state.PromisedStop is { } stop)
        {
            _incarnationEnding.Arm(stop);
        }
        else if (policy != OnLeaseLoss.Stop)
        {
            _incarnationEnding.Relax();
        }

        _log.OnLeaseLossSet(policy);
    }

    /// <summary>Waits briefly for outstanding writes before the process exits.</summary>
    public void Settle()
    {
        _parts.StopDeadlineFile.Settle();
        _journal.Close();
    }

    private T Locked<T>(Func<T> action)
    {
        lock (_gate)
        {
            return action();
        }
    }

    private Task RunEndingAsync(Func<Task> ending) => Background.RunAsync(async () =>
    {
        try
        {
            await ending();
        }
        catch (Exception bug)
        {
            _parts.System.Abort("an incarnation could not be ended", bug);
        }
    });

    private async Task RecoverAsync()
    {
        // What ran before a boot has ended with it.
        (bool hasBooted, StopPromise left) = (_parts.StopDeadlineFile.IsOfEarlierLife, _parts.StopDeadlineFile.Left);
        ImmutableArray<JournalEntry> entries = hasBooted
            ? [.. _journal.Entries.Select(UnstartedResources.AfterBoot)]
            : [.. _journal.Entries.Select(static entry => entry with { Unstarted = UnstartedResources.Settled(entry) })];
        bool isUnproven = entries.Any(entry => !entry.IsStopProven);
        if (_record is { } old && isUnproven)
        {
            _log.IncarnationEnding(old.Current, "the previous guard exited unexpectedly");
        }

        long leaseDeadline = isUnproven && left.Deadline != 0 ? left.DeadlineOfNext(_clock.Now) - _options.StopDeadlineMilliseconds : 0;
        Func<bool>? isGivenUp = hasBooted ? () => _state.IsLeaving : null;
        if (await _incarnationEnding.EndAsync(KillAllAsync, entries, leaseDeadline, ReportUnproven, isGivenUp))
        {
            BeginNext("an earlier guard's incarnation");
            return;
        }

        // The journal stays for the next guard.
        lock (_gate)
        {
            Become(_state.Exit(), "");
        }
    }

    private Task KillAllAsync() =>
        _parts.Containment.KillAsync(ContainedGroup.Everything, TimeSpan.FromMilliseconds(_options.StopDeadlineMilliseconds));

    private void OnLeaseExpired()
    {
        lock (_gate)
        {
            long now = _clock.Now;
            if (_state.IsServing && _state.StopsAt <= now)
            {
                _log.LeaseExpired(Incarnation, now - _state.LeaseDeadline);
                Become(_state.End(isLeaving: false), "its lease expired", killsExecutor: true);
            }
            else if (_state.IsServing && _state.HasExpired(now))
            {
                _log.LeaseHeld(Incarnation, now - _state.LeaseDeadline, _state.OnLeaseLoss, _state.StopsAt - now);
                _setLeaseAlarm(_state.StopsAt ?? 0);
            }
        }
    }

    /// <summary>Under the lock: enters a phase, and begins the ending or the exit that it implies.</summary>
    private void Become(GuardState next, string reason, bool killsExecutor = false)
    {
        bool wasServing = _state.IsServing;
        _state = next;
        if (next.Phase == GuardPhase.Left)
        {
            _feeding?.Disarm();
            _left.Set();
        }
        else if (wasServing && !next.IsServing)
        {
            (_ended, _over) = (_over, new());
            _log.IncarnationEnding(Incarnation, reason);
            _executor.Current?.Send(new GuardReport.Ending { Incarnation = Incarnation, Reason = reason });
            _ending = RunEndingAsync(async () =>
            {
                await _incarnationEnding.EndAsync(KillRunsAsync, _journal.Entries, _state.StopCountsFrom(_clock.Now), ReportUnproven);
                BeginNext(reason);
            });
        }

        Task KillRunsAsync()
        {
            if (killsExecutor)
            {
                KillExecutor();
            }

            return _runs.CancelAllAsync();
        }
    }

    private void ReportUnproven(ImmutableArray<string> reasons)
    {
        lock (_gate)
        {
            _executor.Current?.Send(new GuardReport.Unproven { Incarnation = Incarnation, Reasons = reasons });
        }
    }

    private void ReportBlocked(ImmutableArray<string> reasons)
    {
        lock (_gate)
        {
            _executor.Block(Incarnation, reasons);
        }
    }

    private void BeginNext(string reason)
    {
        // The disk comes first. Nothing else changes the record or the journal while no incarnation serves.
        IncarnationRecord next = IncarnationRecord.After(_record, _parts.Disk.NewIncarnation(), _parts.Disk.Machine);
        if (_journal.Save(next) is { } failure)
        {
            // Other nodes wait for the report that this one stopped its services. If the record is lost, the node only needs fencing.
            _log.JournalUnwritable("the incarnation", failure.Message);
        }

        _journal.Clear();
        lock (_gate)
        {
            _setLeaseAlarm(0);
            _ended?.Set();
            if (_record is { Current: var before })
            {
                _log.IncarnationEnded(before);
                _executor.Current?.Send(new GuardReport.Ended { Incarnation = before, Reason = reason, IsLeaving = _state.IsLeaving });
            }

            Become(_state.Finish(next.Current), reason);
            if (_state.IsServing)
            {
                _record = next;
                _incarnations++;
                _log.IncarnationBegun(next.Current);
                _executor.BeginIncarnation();
                SayHello();
            }
        }
    }

    /// <summary>Under the lock.</summary>
    private void SayHello()
    {
        if (_state.IsServing && _record is not null && _executor.Current is { } connection)
        {
            Greeting.Send(connection, _parts, _state, _record, _watchdog, _journal.Entries, isFirst: _incarnations == 1);
        }
    }
}
