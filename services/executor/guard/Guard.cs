using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Guard.Agents;
using Quorate.Executor.Guard.Containment;
using Quorate.Executor.Guard.Journal;
using Quorate.Executor.Guard.Native;
using Quorate.Executor.Guard.Session;
using Quorate.Executor.Guard.Verification;
using Quorate.Executor.Guard.Watchdogs;

namespace Quorate.Executor.Guard;

/// <summary>
/// One incarnation after another. While one serves, the executor's requests are carried out and the lease is watched. It ends when
/// the lease expires, when the executor asks, or when the guard is told to stop; then nothing is admitted until every service is
/// proven stopped, and only then there is a next one.
/// </summary>
internal sealed partial class Guard
{
    /// <summary>A longer lease than this is a mistake: 1 hour.</summary>
    private const long LeaseMaxMilliseconds = 3_600_000;

    private readonly GuardOptions _options;
    private readonly Log _log;
    private readonly StateDirectory _state;
    private readonly IContainment _containment;
    private readonly AgentRunner _runner;
    private readonly VerifyingRunner _verifying;
    private readonly ServiceJournal _journal;
    private readonly StopDeadlineFile _stopDeadline;
    private readonly IncarnationEnding _incarnationEnding;
    private readonly LeaseTimer _lease;
    private readonly Runs _runs = new();
    private readonly Lock _gate = new();
    private readonly TaskCompletionSource _left = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private WatchdogPromise _watchdog;
    private WatchdogFeeding? _feeding;
    private IncarnationRecord? _record;
    private readonly string? _machine;
    private ExecutorSession? _session;
    private Task _ending = Task.CompletedTask;
    private TaskCompletionSource _over = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private TaskCompletionSource? _ended;
    private OnLeaseLoss _onLeaseLoss;
    private bool _isServing;
    private bool _isLeaving;
    private bool _awaitsHello;
    private int _incarnations;

    public Guard(GuardOptions options, Log log, StateDirectory state, IContainment containment, AgentRunner runner)
    {
        _options = options;
        _log = log;
        _state = state;
        _containment = containment;
        _runner = runner;
        _verifying = new VerifyingRunner(runner, containment, log);
        _journal = new ServiceJournal(state);
        _stopDeadline = new StopDeadlineFile(state.Location, options.IsRebooting, log);
        if (_stopDeadline.IsOfEarlierLife)
        {
            state.ForgetAgentFiles();
        }

        _incarnationEnding = new IncarnationEnding(
            new ServiceStopping(_verifying, containment, runner.Groups, log),
            containment, _journal.Write, options.StopDeadlineMilliseconds, new Escalation(() => _stopDeadline.IsRebooting, log).Escalate, log)
        {
            DeadlineChanged = _stopDeadline.Keep,
            IsEnforced = () => _stopDeadline.IsRebooting || _feeding is not null,
            Blocked = ReportBlocked,
        };
        _record = state.ReadIncarnation();
        _machine = MachineIdentity.Read();
        _onLeaseLoss = state.ReadOnLeaseLoss();
        _lease = new LeaseTimer("lease", OnLeaseExpired);
        Silence = new ExecutorSilence(options.ExecutorTimeout, () => Volatile.Read(ref _isServing) && !HasLease(), log);
    }

    public ExecutorSilence Silence { get; }

    /// <summary>Called when an incarnation ended by a lease's end: the executor must not live on.</summary>
    public Action KillExecutor { get; set; } = () => { };

    /// <summary>True once nothing shall follow the incarnation that ends or serves now.</summary>
    public bool IsLeaving
    {
        get
        {
            lock (_gate)
            {
                return _isLeaving;
            }
        }
    }

    /// <summary>Completes once the last incarnation ended and nothing shall follow.</summary>
    public Task Left => _left.Task;

    /// <summary>The ending under way; completed where none is.</summary>
    public Task Ending
    {
        get
        {
            lock (_gate)
            {
                return _ending;
            }
        }
    }

    /// <summary>Feeds a watchdog from now on; to be called before <see cref="Start"/>, so that each incarnation's promise holds its time.</summary>
    /// <param name="watchdog">Armed.</param>
    /// <param name="trust">Which failures it covers.</param>
    public void Feed(IWatchdogDevice watchdog, WatchdogTrust trust)
    {
        _watchdog = WatchdogPromise.Of(trust, watchdog.Timeout);
        _feeding = new WatchdogFeeding(watchdog, () => _incarnationEnding.IsOverdue, _log);
        _feeding.Start();
    }

    /// <summary>
    /// Begins the first incarnation of this guard: what an earlier guard of this directory left is killed, stopped by its journal
    /// and proven stopped first (rule S9), by the time that guard had (rule S7).
    /// </summary>
    public void Start()
    {
        lock (_gate)
        {
            _ending = RunEnding(StartAsync);
        }
    }

    /// <summary>Takes the executor's line. The hello goes out at once, or when the incarnation begins.</summary>
    /// <returns>Completes when the incarnation of that hello has ended.</returns>
    public Task Attach(ExecutorSession session)
    {
        lock (_gate)
        {
            _session = session;
            session.Start(request => Take(session, request), (id, problem) => Refuse(session, id, "a line", problem));
            _awaitsHello = !_isServing;
            _joinBlock.SendTo(session);
            if (_isServing)
            {
                SayHello(session);
            }

            return _over.Task;
        }
    }

    /// <summary>The executor is gone: what it had under way is killed, so that the next one finds a still node.</summary>
    public async Task DetachAsync(ExecutorSession session)
    {
        lock (_gate)
        {
            if (_session == session)
            {
                _session = null;
            }
        }

        session.Close("gone");
        session.EndWriting();
        await _runs.CancelAllAsync();
    }

    /// <summary>Ends the incarnation, and then this guard.</summary>
    public void Leave(string reason)
    {
        lock (_gate)
        {
            _isLeaving = true;
            BeginEnding(reason, killsExecutor: false);
        }
    }

    /// <summary>For the end: what this guard owes nobody any more is written down.</summary>
    public void Settle()
    {
        _stopDeadline.Settle();
        _journal.Close();
    }

    private static Task RunEnding(Func<Task> ending) => Task.Run(async () =>
    {
        try
        {
            await ending();
        }
        catch (Exception bug)
        {
            // A guard that cannot end an incarnation must not look alive: its executor ends with it, the next guard stops all.
            Environment.FailFast("an incarnation could not be ended", bug);
        }
    });

    private async Task StartAsync()
    {
        // What ran has ended with the system that it ran on, where no agent is left to say so either.
        ImmutableArray<JournalEntry> entries = _stopDeadline.IsOfEarlierLife
            ? [.. _journal.Entries.Select(UnstartedResources.AfterBoot)]
            : [.. _journal.Entries.Select(static entry => entry with { Unstarted = UnstartedResources.Settled(entry) })];
        bool isUnproven = entries.Any(entry => !entry.IsStopProven);
        if (_record is { } old && isUnproven)
        {
            _log.IncarnationEnding(old.Current, "the previous guard exited unexpectedly");
        }

        long deadline = _stopDeadline.Left.DeadlineOfNext(BootClock.NowMilliseconds());
        long leaseDeadline = isUnproven && _stopDeadline.Left.Deadline != 0 ? deadline - _options.StopDeadlineMilliseconds : 0;
        if (await _incarnationEnding.EndAsync(KillAllAsync, entries, leaseDeadline, ReportUnproven, _stopDeadline.IsOfEarlierLife ? () => IsLeaving : null))
        {
            BeginNext("an earlier guard's incarnation");
            return;
        }

        GiveWay();
    }

    /// <summary>The journal stays, for the guard of the next start.</summary>
    private void GiveWay()
    {
        lock (_gate)
        {
            _feeding?.Disarm();
            _left.TrySetResult();
        }
    }

    private bool HasLease() => _lease.DeadlineMilliseconds > BootClock.NowMilliseconds();

    private string? RefuseIncarnation(GuardRequest request) =>
        !_isServing ? "this incarnation is over: everything is being stopped"
        : request.Incarnation != _record?.Current ? $"incarnation {request.Incarnation} is not the current one"
        : null;

    private Task KillAllAsync() =>
        _containment.KillAsync(ContainedGroup.Everything, TimeSpan.FromMilliseconds(_options.StopDeadlineMilliseconds));

    private void OnLeaseExpired()
    {
        lock (_gate)
        {
            long late = BootClock.NowMilliseconds() - _lease.DeadlineMilliseconds;
            if (!_isServing || _lease.DeadlineMilliseconds == 0 || late < 0 || _record is not { } record)
            {
                return;
            }

            if (_onLeaseLoss != OnLeaseLoss.Stop)
            {
                _log.LeaseHeld(record.Current, late, _onLeaseLoss);
                return;
            }

            _log.LeaseExpired(record.Current, late);
            BeginEnding("its lease expired", killsExecutor: true);
        }
    }

    /// <summary>Under the gate.</summary>
    private void BeginEnding(string reason, bool killsExecutor)
    {
        if (!_isServing || _record is not { } record)
        {
            return;
        }

        _isServing = false;
        _isLeaving |= _handOver is not null;
        _handOver?.Set(0);
        _ended = _over;
        _over = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _log.IncarnationEnding(record.Current, reason);
        _session?.Send(new GuardReport.Ending { Incarnation = record.Current, Reason = reason });
        _ending = RunEnding(() => EndAsync(reason, killsExecutor));
    }

    private async Task EndAsync(string reason, bool killsExecutor)
    {
        // A lease that was held beyond its end is no reason to hurry: the time for stopping begins now.
        long lease = _lease.DeadlineMilliseconds;
        long leaseDeadline = _onLeaseLoss != OnLeaseLoss.Stop && lease < BootClock.NowMilliseconds() ? 0 : lease;
        await _incarnationEnding.EndAsync(() => KillRunsAsync(killsExecutor), _journal.Entries, leaseDeadline, ReportUnproven);
        BeginNext(reason);
    }

    private async Task KillRunsAsync(bool killsExecutor)
    {
        if (killsExecutor)
        {
            KillExecutor();
        }

        await _runs.CancelAllAsync();
    }

    private void ReportUnproven(ImmutableArray<string> reasons)
    {
        lock (_gate)
        {
            _session?.Send(new GuardReport.Unproven { Incarnation = _record?.Current ?? new Incarnation("none"), Reasons = reasons });
        }
    }

    private void BeginNext(string reason)
    {
        // On disk first; nobody changes these while no incarnation serves.
        IncarnationRecord? before = _record;
        IncarnationRecord next = StateDirectory.NextIncarnation(before, _machine);
        if (_journal.Save(next) is { } failure)
        {
            // Other nodes wait for the report that this one stopped its services. If the record is lost, the node only needs fencing.
            _log.JournalUnwritable("the incarnation", failure.Message);
        }

        _journal.Clear();
        lock (_gate)
        {
            _lease.Set(0);
            _ended?.TrySetResult();
            if (before is not null)
            {
                _log.IncarnationEnded(before.Current);
                _session?.Send(new GuardReport.Ended { Incarnation = before.Current, Reason = reason, IsLeaving = _isLeaving });
            }

            if (_isLeaving)
            {
                _feeding?.Disarm();
                _left.TrySetResult();
                return;
            }

            _record = next;
            _joinBlock.Clear();
            _isServing = true;
            _incarnations++;
            _log.IncarnationBegun(next.Current);

            _session = Successor();
            if (_session is { } session)
            {
                SayHello(session);
            }
        }
    }

    /// <summary>Under the gate, while serving.</summary>
    private void SayHello(ExecutorSession session)
    {
        if (_record is not { } record)
        {
            return;
        }

        ImmutableArray<JournalEntry> entries = _journal.Entries;
        session.Send(new GuardReport.Hello
        {
            Protocol = GuardLine.ProtocolVersion,
            Node = _options.Node,
            Incarnation = record.Current,
            ProvenEnded = record.Ended,
            StopDeadlineMilliseconds = _options.StopDeadlineMilliseconds + _watchdog.ExtraStopMilliseconds,
            IsSelfFencing = _options.IsRebooting || _watchdog.IsSelfFencing,
            WatchdogMilliseconds = _watchdog.WatchdogMilliseconds,
            OnLeaseLoss = _onLeaseLoss,
            BootTimeMilliseconds = BootClock.NowMilliseconds(),
            LeaseDeadlineMilliseconds = _lease.DeadlineMilliseconds,
            Containment = _containment.Name,
            StateDirectory = _state.Location,
            ChecksInstallation = true,
            AgentDirectories = _options.AgentDirectories,
            IsFirst = _incarnations == 1,
            Entries = entries.Length,
        });
        foreach (JournalEntry entry in entries)
        {
            session.Send(new GuardReport.Entry { Journal = entry });
        }

        if (_handOver is not null)
        {
            // An earlier executor was told, and is gone.
            session.Send(new GuardReport.HandOver { Incarnation = record.Current });
        }
    }
}
