using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Operations;
using Quorate.Executor.Core.Status;
using Quorate.Executor.Core.Trees;
using Quorate.Executor.Service.Guard;
using Quorate.Model;
using Quorate.Model.Resources;

namespace Quorate.Executor.Service.Operations;

/// <summary>The checks of one running service, and what is repaired here when one fails. One run of a service has one of these.</summary>
/// <remarks>Source: rgmanager.md 2.7 and 2.8.</remarks>
internal sealed class ServiceChecks
{
    private readonly ServiceName _service;
    private readonly ActorContext _context;
    private readonly long _startEpoch;
    private readonly long _startedAt;
    private readonly ImmutableArray<ResourceNode> _steps;
    private readonly ImmutableDictionary<StatusCheck, AgentInvocation> _runs;
    private readonly Degradations _degraded = new();
    private readonly bool _isPunctual;
    private readonly RequestChecks _requests;
    private readonly InlineRepairs _repairs;
    private volatile FirstChecks _first = FirstChecks.None;
    private StatusSchedule _schedule;
    private volatile ImmutableHashSet<StatusCheck> _failing = [];

    public ServiceChecks(ServiceName service, ActorContext context, ResourceNode tree, long startEpoch)
    {
        (_service, _context, _startEpoch, _startedAt) = (service, context, startEpoch, context.Clock.Now);
        _steps = ResourceOrder.Start(tree);
        _runs = StatusPlan.Of(tree).DistinctBy(row => row.Check).ToImmutableDictionary(row => row.Check, row => OnNode.Named(row.Run, context.Node));
        _schedule = StatusSchedule.Begin(_runs.Keys, _context.Clock.Now);
        foreach (StatusCheck check in _runs.Keys.Where(check => _runs[check].InClone is not null || RequestCheck.Is(_steps[check.Step])))
        {
            // Others wait for the scores that the agents of clones publish in their checks. A request check ends its start period.
            _schedule = _schedule.Ended(check, _context.Clock.Now - (long)(check.Interval - StatusPoll.Least).TotalMilliseconds);
            _isPunctual = true;
        }

        Units = [.. _runs.Values.Where(run => run.Class == AgentClass.Systemd).Select(run => run.Type).Distinct()];
        (_requests, _repairs) = (new(service, context.Facts), new(service, context, tree, BeginAnew));
        AwaitFirstChecks([.. _runs.Keys]);
    }

    public TimeSpan Poll { get; init; } = StatusPoll.Default;

    /// <summary>The systemd units that have checks.</summary>
    public string[] Units { get; }

    /// <inheritdoc cref="FirstChecks.Result"/>
    public string Result => _first.Result;

    /// <inheritdoc cref="InventoryEntry.ServedAfterMilliseconds"/>
    public long? ServedAfterMilliseconds => _requests.PassingSince - _startedAt;

    /// <summary>The time until the next look for due checks.</summary>
    public TimeSpan Pause => _first.NextDue is { } due && _context.Clock.Until(due) is var wait && wait < PeriodicPause
        ? StatusPoll.TimerResolution + (wait > TimeSpan.Zero ? wait : StatusPoll.Least) : PeriodicPause;

    /// <summary>With a clone's agent or a request check, the intervals apply exactly.</summary>
    private TimeSpan PeriodicPause => _schedule.NextDue is not { } due ? Timeout.InfiniteTimeSpan : StatusPoll.TimerResolution
        + (!_isPunctual ? Poll : due > _context.Clock.Now ? _context.Clock.Until(due) : StatusPoll.Least);

    /// <summary>True while something non-critical of it is left stopped.</summary>
    public bool IsPartial => Recovery.IsPartial;

    /// <summary>A resource whose check failed the service and has not passed since; null for none.</summary>
    public string? FailedResource =>
        _failing.Where(check => !Recovery.IsQuiesced(check.Step)).Select(check => check.Resource).Min(StringComparer.Ordinal);

    /// <summary>The report of an agent whose resource is degraded; null for none.</summary>
    public string? Degradation => _degraded.Reported(Recovery.IsQuiesced);

    /// <summary>What is not expected to run, as <c>type:name</c>.</summary>
    public ImmutableHashSet<string> NotExpected => Recovery.NotExpected;

    /// <inheritdoc cref="InlineRepairs.Unproven"/>
    public ImmutableHashSet<string> Unproven { get => _repairs.Unproven; set => _repairs.Unproven = value; }

    private InlineRecovery Recovery => _repairs.Recovery;

    /// <summary>Runs what is due; a failure that is not repaired here ends the round and is told each time it is seen again.</summary>
    /// <param name="changedUnits">Their checks are due now.</param>
    /// <param name="cancellation">An operation has arrived.</param>
    public async Task RunDueAsync(IReadOnlySet<string> changedUnits, CancellationToken cancellation)
    {
        MakeDue(_runs.Keys.Where(check => _runs[check].Class == AgentClass.Systemd && changedUnits.Contains(_runs[check].Type)));
        (string, string?) reported = (Result, Degradation);
        bool continues = true;
        foreach (StatusCheck check in _schedule.Due(_context.Clock.Now).Where(check => !Recovery.IsQuiesced(check.Step)))
        {
            continues = continues && !cancellation.IsCancellationRequested && await CheckAsync(check, cancellation);
        }

        _first = _first.Without(Recovery.IsQuiesced);
        foreach (StatusCheck check in _first.Due(_context.Clock.Now).Where(_ => continues && !cancellation.IsCancellationRequested))
        {
            // A daemon may need its whole interval to come up, so this additional check fails only a unit that has ended.
            if (await ObserveAsync(check, isCounted: false, cancellation) is { } result && !HasPassed(check, result))
            {
                _degraded.Note(check, _runs[check], result);
                continues = !HasEnded(check, result) || await CheckAsync(check, cancellation);
            }
        }

        if (reported != (Result, Degradation))
        {
            _context.ChecksChanged();
        }
    }

    /// <inheritdoc cref="InlineRepairs.ConvalesceAsync"/>
    public Task<string?> ConvalesceAsync(CancellationToken cancellation) => _repairs.ConvalesceAsync(cancellation);

    /// <summary>Restarts a resource for an operator. After a failure, all checks are due at once.</summary>
    public async Task<OperationResult> RestartAsync(string resource, CancellationToken cancellation)
    {
        int step = _steps.Select(each => each.Label).ToList().IndexOf(resource);
        if (step < 0 || Recovery.IsQuiesced(step))
        {
            return new() { Outcome = OperationOutcome.Refused, Detail = "it does not run here; see quorate convalesce" };
        }

        ResourceNode part = Recovery.RestartedWith(step);
        string? failure = await _repairs.RestartAsync(part, cancellation);
        if (failure is not null)
        {
            MakeDue(_runs.Keys);
        }

        return new()
        {
            Outcome = failure is null ? OperationOutcome.Succeeded : OperationOutcome.Failed, IsRunning = true, Resource = resource,
            Detail = failure ?? $"restarted {string.Join(", ", part.Children.Select(each => each.Label))}",
        };
    }

    /// <summary>Makes the checks due after a failed probe. False if the resource's failure needs the recovery of the service.</summary>
    public bool TryScheduleRepair(string resource)
    {
        bool isLocal = _runs.Keys.Any(check => check.Resource == resource && check.Interval > TimeSpan.Zero
            && Recovery.Failed(check.Step, _context.Clock.Now).Step is not InlineStep.Fail);
        if (isLocal)
        {
            MakeDue(_runs.Keys);
        }

        return isLocal;
    }

    private void MakeDue(IEnumerable<StatusCheck> checks) => _schedule = checks.Aggregate(
        _schedule, (schedule, check) => schedule.Ended(check, _context.Clock.Now - (long)check.Interval.TotalMilliseconds));

    private bool HasPassed(StatusCheck check, AgentResult result) =>
        AgentMeaning.Judge(_runs[check].Class, result) == ResourceRunState.Running;

    private bool HasEnded(StatusCheck check, AgentResult result) =>
        _runs[check].Class == AgentClass.Systemd && AgentMeaning.Judge(AgentClass.Systemd, result) == ResourceRunState.NotRunning;

    /// <summary>Runs a check, and records a success. Null if it has no result.</summary>
    private async Task<AgentResult?> ObserveAsync(StatusCheck check, bool isCounted, CancellationToken cancellation)
    {
        (AgentInvocation run, long began) = (_runs[check], _context.Clock.Now);
        AgentResult? result = await RunAsync(run, isCounted, cancellation);
        if (result is null || !HasPassed(check, result))
        {
            _first = _first.Postpone(check, _context.Clock.Now);
            return result is { End: AgentEnd.Cancelled } ? null : result;
        }

        _first = result.IsUnsettled ? _first.Postpone(check, _context.Clock.Now) : _first.Pass(check, began);
        (_failing, Unproven) = (_failing.Remove(check), Unproven.Remove(check.Resource));
        _requests.Pass(check, _context.Clock.Now);
        _requests.NoteRestart(check, result, _context.Clock.Now);
        if (!AgentMeaning.IsDegraded(run.Class, result))
        {
            _degraded.Remove(check);
        }
        else if (_degraded.Note(check, run, result))
        {
            _context.Logger.ResourceDegraded(_service.Value, AgentMeaning.Describe(run, result));
        }

        return result;
    }

    private async Task<bool> CheckAsync(StatusCheck check, CancellationToken cancellation)
    {
        long began = _context.Clock.Now;
        if (await ObserveAsync(check, isCounted: _requests.Counts(check, began), cancellation) is not { } result)
        {
            return false;
        }

        _schedule = _schedule.Ended(check, _context.Clock.Now);
        if (HasPassed(check, result))
        {
            return true;
        }

        if (RequestCheck.Is(_steps[check.Step]))
        {
            // The round continues, so that a request that keeps failing does not hide a crash.
            await OnRequestFailedAsync(check, result, began, cancellation);
            return true;
        }

        _degraded.Note(check, _runs[check], result);
        return await RecoverAsync(check, result, cancellation);
    }

    private async Task OnRequestFailedAsync(StatusCheck check, AgentResult result, long began, CancellationToken cancellation)
    {
        bool isFirstSilence = !_requests.IsFailing(check) && !RequestCheck.IsResponse(result.ExitCode);
        (RequestVerdict verdict, string detail, bool isNew) = _requests.Fail(check, _runs[check], result, began);
        if (isNew)
        {
            _degraded.Replace(check, detail);
        }

        if (verdict is RequestVerdict.Starting or RequestVerdict.Tolerated)
        {
            return;
        }

        RequestAction action = RequestActions.Decide(verdict, isFirstSilence, Recovery, check.Step, _context.Clock.Now);
        if (action == RequestAction.Recover)
        {
            await RecoverAsync(check, result, cancellation);
            return;
        }

        _first = _first.Fail(check, _context.Clock.Now);
        if (isNew)
        {
            _context.Logger.StatusFailed(_service.Value, _startEpoch, detail);
        }

        if (action == RequestAction.AskForAnotherNode)
        {
            _context.Failed(_service, _startEpoch, check.Resource, result.ExitCode, detail, needsAnotherNode: true);
        }
    }

    private async Task<bool> RecoverAsync(StatusCheck check, AgentResult result, CancellationToken cancellation)
    {
        string detail = AgentMeaning.Describe(_runs[check], result);
        _context.Logger.StatusFailed(_service.Value, _startEpoch, detail);
        (InlineStep step, InlineRecovery next) = Recovery.Failed(check.Step, _context.Clock.Now, result.NeedsAnotherNode);
        bool isRepair = step is InlineStep.Fail ? Unproven.Contains(check.Resource) : step is not InlineStep.Tolerate;
        if (isRepair && _context.IsRepairSuspended(_service))
        {
            // Only the inventory reports it. A scheduler that resumes before this node would otherwise recover the whole service.
            _first = _first.Fail(check, _context.Clock.Now);
            _failing = step is InlineStep.Fail || !Recovery.IsCritical(check.Step) ? _failing : _failing.Add(check);
            return true;
        }

        if (step is InlineStep.Recover recover)
        {
            if (await RecoversAsync(recover.Resource, cancellation))
            {
                AwaitFirstChecks([check]);
                return true;
            }

            (step, next) = Recovery.FailedAfterRecover(check.Step, _context.Clock.Now);
        }

        _first = step is InlineStep.Tolerate ? _first : _first.Fail(check, _context.Clock.Now);
        try
        {
            // What an operation cut short has not failed.
            string? why = await _repairs.RepairAsync(check.Step, step, next, cancellation);
            if (why is not null && !cancellation.IsCancellationRequested && Unproven.Contains(check.Resource))
            {
                InlineStep.Quiesce leaveOut = new(_steps[check.Step]);
                why = await _repairs.RepairAsync(check.Step, leaveOut, Recovery.LeavingOut([check.Resource]), cancellation);
            }

            return why is null
                || (!cancellation.IsCancellationRequested && Fail(check, result, why.Length == 0 ? detail : $"{detail}; {why}"));
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            // An operation came in between: it stops, or looks at, the whole tree.
            return false;
        }
    }

    /// <summary>What was started just now is checked one interval later.</summary>
    private void BeginAnew(ResourceNode subtree)
    {
        HashSet<string> below = [.. ResourceOrder.Start(subtree).Select(node => node.Label)];
        long now = _context.Clock.Now;
        StatusCheck[] checks = [.. _runs.Keys.Where(check => below.Contains(check.Resource))];
        _schedule = checks.Aggregate(_schedule, (schedule, check) => schedule.Ended(check, now));
        AwaitFirstChecks(checks);
    }

    /// <summary>A request may depend on any resource, so each start also begins the start periods.</summary>
    private void AwaitFirstChecks(IReadOnlyList<StatusCheck> started)
    {
        _failing = _failing.Except(started);
        foreach (StatusCheck check in _runs.Keys)
        {
            if (RequestCheck.Of(_steps[check.Step]) is { } request)
            {
                _requests.Begin(check, request, _context.Clock.Now);
                started = [.. started, check];
            }
        }

        _first = _first.Begin(started, _context.Clock.Now).Without(Recovery.IsQuiesced);
    }

    /// <summary>No OCF agent knows <c>recover</c>. One that is started while part of it is gone brings that back.</summary>
    private async Task<bool> RecoversAsync(ResourceNode resource, CancellationToken cancellation) =>
        InvocationOf.Action(resource, AgentCall.For(resource) is { Class: AgentClass.Ocf } ? "start" : "recover") is { } recover
        && await RunAsync(
            OnNode.Named(recover with { Environment = recover.Environment.Add("OCF_RESKEY_CRM_meta_recover", "true") }, _context.Node),
            isCounted: true, cancellation) is { IsSuccess: true };

    private bool Fail(StatusCheck check, AgentResult result, string detail)
    {
        _failing = _failing.Add(check);
        _context.Failed(_service, _startEpoch, _runs[check].Resource, result.ExitCode, detail, result.NeedsAnotherNode);
        return false;
    }

    /// <returns>Null when an operation came in between, or the guard did not run it.</returns>
    private async Task<AgentResult?> RunAsync(AgentInvocation run, bool isCounted, CancellationToken cancellation)
    {
        try
        {
            AgentResult? result = null;
            await OperationSlots.RunAsync(
                _context.Checks, _context.Slow,
                async () => result = await _context.Agents.RunAsync(_service, run, isPeriodic: isCounted, cancellation),
                priority: 0, _context.Clock, cancellation);
            return result;
        }
        catch (OperationCanceledException)
        {
            return null;
        }
        catch (GuardRefusedException refusal)
        {
            _context.Logger.CheckNotRun(_service.Value, run.Resource, refusal.Message);
            return null;
        }
    }
}
