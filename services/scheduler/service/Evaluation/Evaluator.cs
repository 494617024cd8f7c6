using System.Collections.Immutable;
using System.Data.Common;
using System.Diagnostics;
using Quorate.Contracts;
using Quorate.Contracts.Catalogue;
using Quorate.Hosting.Database;
using Quorate.Hosting.Locks;
using Quorate.Hosting.Logging;
using Quorate.Hosting.Processes;
using Quorate.Hosting.Sagas;
using Quorate.Hosting.Telemetry.Tracing;
using Quorate.Hosting.Timing;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Placement;
using Quorate.Scheduler.Service.Sagas;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Evaluation;

/// <summary>
/// Places services: under the lock <c>evaluation</c> it loads one situation, lets the planner decide about all services the event
/// concerns together, and applies the plan in one transaction (rule S12). A sweep finds what a lost hint left (rule S13).
/// It runs every ttl, unless <see cref="Calm"/> and <see cref="Standstill"/> show that it would find nothing.
/// </summary>
internal sealed class Evaluator(
    ISchedulerStore store,
    EvaluationLoader loader,
    ServiceTransitions transitions,
    PlanApplier applier,
    IFailureMessages failures,
    EvaluationSignals signals,
    ArbiterLooks looks,
    DatabaseSpeed speed,
    SchedulerTiming timing,
    Calm calm,
    TimeProvider time,
    ILogger<Evaluator> logger) : BackgroundService
{
    private const int VerificationsMax = 10;

    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(500);
    private static readonly EvaluationRequest Everything = new([], IsMembershipNew: true, IsSweep: true);

    /// <summary>While moves wait for their turn, sweeps are at least this far apart, and take at most a third of the time.</summary>
    private static readonly TimeSpan TurnPauseMin = TimeSpan.FromMilliseconds(250);

    /// <summary>Messages to publish after the lock is released.</summary>
    private readonly Queue<(CatalogueMessage Number, ServiceName Service, string Error)> _messages = [];

    private readonly SuccessorReview _successors = new();

    private ImmutableSortedSet<ServiceName> _unreadable = [];
    private ImmutableSortedSet<ServiceName> _unplanned = [];
    private long _lockRaisedAt;
    private bool _hasWaitingMoves;

    /// <summary>When the last evaluation began, if it was a sweep that found a <see cref="Standstill"/>.</summary>
    private long? _idleAt;

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => RunAsync(stoppingToken);

    /// <remarks>After an outage the same request is tried again. A sweep would also find its work in the rows.</remarks>
    public async Task RunAsync(CancellationToken stoppingToken)
    {
        PeriodicLoop loop = new("Service placement", time, logger) { IsOutage = IsOutage, LogFailure = Log.EvaluationFailed };
        EvaluationRequest request = Everything;
        long swept = time.GetTimestamp();
        (TimeSpan defectPause, TimeSpan turnPause) = (RetryPause, TurnPauseMin);
        while (!stoppingToken.IsCancellationRequested)
        {
            try
            {
                await loop.RunAsync(
                    RoundAsync, ct => loop.Failure is null ? WaitAsync(ct) : Task.Delay(RetryPause, time, ct), stoppingToken);
            }
            catch (Exception failure)
            {
                // A defect. Nothing was written. Every replica would meet it at every start, and if they all exited, the work that does
                // not need the planner would stop too.
                logger.EvaluationBroke(failure, defectPause);
                await failures.RaiseAsync(CatalogueMessage.DomainScoreInvalid, null, failure.Message, stoppingToken);
                // The request itself may be the cause, and a sweep finds all work without it.
                request = Everything;
                await Task.Delay(defectPause, time, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                defectPause = defectPause * 2 < timing.Sweep ? defectPause * 2 : timing.Sweep;
            }
        }

        async Task RoundAsync(CancellationToken ct)
        {
            long began = time.GetTimestamp();
            await EvaluateAsync(request, ct);
            defectPause = RetryPause;
            (swept, turnPause) =
                request.IsSweep ? (time.GetTimestamp(), TurnPauseMin + (2 * time.GetElapsedTime(began))) : (swept, turnPause);
        }

        async Task WaitAsync(CancellationToken ct)
        {
            TimeSpan interval = _hasWaitingMoves && turnPause < timing.Sweep ? turnPause : timing.Sweep;
            request = await signals.WaitAsync(interval - time.GetElapsedTime(swept), ct);
        }
    }

    private static bool IsOutage(Exception failure) => PeriodicLoop.IsDatabaseOutage(failure)
        || failure is StaleLockTokenException or SagaConflictException or RowUnreadableException or OperationCanceledException;

    private async Task EvaluateAsync(EvaluationRequest request, CancellationToken ct)
    {
        if (request.IsRoutine && calm.HasLastedSince(_idleAt) && looks.IsVerified(store.Sessions))
        {
            return;
        }

        _idleAt = null;
        try
        {
            for (int attempt = 1; ; attempt++)
            {
                using IDisposable? round = LoopWatchdog.Watch("service placement", timing.Sweep * LoopWatchdog.LeasesPerRound);
                bool isVerified = await looks.PrepareAsync(store.Sessions, ct);
                if (await IsIdleSweepAsync(request, ct) || await TryEvaluateLockedAsync(request, ct))
                {
                    return;
                }
                if (!isVerified || attempt == VerificationsMax)
                {
                    throw new DatabaseForgetsException(ArbiterLooks.Unverified);
                }
            }
        }
        finally
        {
            while (_messages.TryDequeue(out (CatalogueMessage Number, ServiceName Service, string Error) message))
            {
                await failures.RaiseAsync(message.Number, message.Service, message.Error, ct);
            }
        }
    }

    /// <summary>Most sweeps find nothing to do. Finding that out takes no lock and writes nothing.</summary>
    private async Task<bool> IsIdleSweepAsync(EvaluationRequest request, CancellationToken ct)
    {
        long began = time.GetTimestamp();
        if (request is not { IsMembershipNew: false, Services.IsEmpty: true }
            || await LoadAsync(request, ct) is not { IsMembershipNew: false, IsConfigurationNew: false } input
            || await DecideAsync(input, request) is not [])
        {
            calm.Disturb();
            return false;
        }

        bool lasts = calm.HasSettled && !_hasWaitingMoves && input.Newest.IsQuorate
            && Standstill.Lasts(input.Situation(time.GetUtcNow()), Calm.Interval);
        _idleAt = lasts ? began : null;
        return true;
    }

    private async Task<bool> TryEvaluateLockedAsync(EvaluationRequest request, CancellationToken ct)
    {
        await using IDistributedSynchronizationHandle handle = await LockAsync(ct);
        using CancellationTokenSource held = CancellationTokenSource.CreateLinkedTokenSource(ct, handle.HandleLostToken);
        return await TryPlanAsync(handle, request, held.Token);
    }

    private async Task<bool> TryPlanAsync(IDistributedSynchronizationHandle handle, EvaluationRequest request, CancellationToken ct)
    {
        if (await LoadAsync(request, ct) is not { } input)
        {
            return true;
        }
        ImmutableArray<string> traces = input.Traces(request);
        using Activity? span = traces.IsEmpty ? null : Traces.Begin($"evaluate membership {input.Newest.Generation}", traces[0]);
        span.LinkTo(traces.Skip(1));
        List<ServiceSaga> sagas = await DecideAsync(input, request);
        bool isPartial = speed.IsTooSlowForStarts && sagas.RemoveAll(saga => saga.Stored.Record.IsInterruptedBy(saga.Record)) > 0;
        bool isDone = (sagas.Count == 0 && (isPartial || input is { IsMembershipNew: false, IsConfigurationNew: false }))
            || await applier.TryApplyAsync(handle, input, sagas, ct, isPartial);
        return isDone && isPartial
            ? throw new TimeoutException("moves and restarts wait until the database commits faster; quorate doctor names a slow disk")
            : isDone;
    }

    /// <summary>Raises ended incarnations, then the plans made from the result. Returns the sagas that have something to write.</summary>
    private async Task<List<ServiceSaga>> DecideAsync(EvaluationInput input, EvaluationRequest request)
    {
        MembershipView membership = MembershipView.From(input.Newest);
        Dictionary<ServiceName, ServiceSaga> sagas = [];
        foreach (StoredService service in input.Services.Where(service => service.Parked is null))
        {
            foreach ((NodeName node, Incarnation incarnation) in EndedLives.Of(service.Record, membership))
            {
                await RaiseAsync(service, new SagaInput($"{node} is confirmed down", new ServiceEvent.OwnerEnded(node, incarnation)));
            }
        }
        // Without quorum nothing is placed: permission is withdrawn by the leases, the distributed state stays as it is (#69).
        if (input.Newest.IsQuorate)
        {
            Dictionary<ServiceName, ServicePlan> plans = Plan(Current(), request);
            foreach (StoredService service in input.Services.Where(service => plans.ContainsKey(service.Record.Name)))
            {
                await RaiseAsync(service, SagaInput.Of(plans[service.Record.Name]));
            }
            var choices = _successors.Find(Current(), request.IsSweep, time.GetUtcNow()).ToDictionary();
            foreach (StoredService service in input.Services.Where(service => choices.ContainsKey(service.Record.Name)))
            {
                await RaiseAsync(service, new SagaInput("review of its successor", choices[service.Record.Name]));
            }
        }
        return [.. sagas.Values.Where(saga => saga.HasWrites).OrderBy(saga => saga.Record.Name)];

        EvaluationInput Current() =>
            input with { Services = [.. input.Services.Select(row => sagas.GetValueOrDefault(row.Record.Name)?.Current ?? row)] };

        Task RaiseAsync(StoredService service, SagaInput cause)
        {
            if (!sagas.TryGetValue(service.Record.Name, out ServiceSaga? saga))
            {
                sagas[service.Record.Name] = saga = transitions.Open(service, membership, input.Configuration);
            }
            return transitions.RaiseAsync(saga, cause);
        }
    }

    /// <summary>Takes the lock; #33 is raised when it cannot be had: every sweep, or once if the database has no primary.</summary>
    private async Task<IDistributedSynchronizationHandle> LockAsync(CancellationToken ct)
    {
        try
        {
            IDistributedSynchronizationHandle handle = await store.LockEvaluationAsync(speed.LockPatience, ct);
            _lockRaisedAt = 0;
            return handle;
        }
        catch (Exception failure) when (failure is DbException or TimeoutException)
        {
            if (_lockRaisedAt == 0 || (!OutageLog.IsReported(failure) && time.GetElapsedTime(_lockRaisedAt) >= timing.Sweep))
            {
                _lockRaisedAt = time.GetTimestamp();
                await failures.RaiseAsync(CatalogueMessage.EvaluationLockFailed, null, failure.Message, ct);
            }
            throw;
        }
    }

    /// <summary>Loads the situation. A row that cannot be read is left out and raised as #34 when that begins.</summary>
    private async Task<EvaluationInput?> LoadAsync(EvaluationRequest request, CancellationToken ct)
    {
        (EvaluationInput? input, IReadOnlyList<RowUnreadableException> unreadable, long session) =
            await store.RunAsync(async work => (await loader.LoadAsync(work, request), work.Unreadable, work.Sessions), ct);
        foreach (RowUnreadableException broken in unreadable.Where(broken => !_unreadable.Contains(broken.Service)))
        {
            _messages.Enqueue((CatalogueMessage.EvaluationStatusUnknown, broken.Service, broken.Message));
        }
        _unreadable = [.. unreadable.Select(broken => broken.Service), .. input?.OtherLoad is null ? [] : _unreadable];
        return input is null ? null : input with { Session = session };
    }

    /// <summary>Plans. A service over which the planner fails is left out, and raised as #32 and #34 when that begins.</summary>
    private Dictionary<ServiceName, ServicePlan> Plan(EvaluationInput input, EvaluationRequest request)
    {
        PlacementSituation situation = input.Situation(time.GetUtcNow());
        // One plan for each service: what a membership change says about it comes before the sweep's word.
        Dictionary<ServiceName, ServicePlan> plans = [];
        Dictionary<ServiceName, Exception> leftOut = [];
        foreach (PlacementEvent cause in input.Causes(request))
        {
            PlacementPlan together = FaultIsolatingPlanner.Plan(situation with { Earlier = plans }, cause);
            foreach (ServicePlan plan in together.Services)
            {
                plans.TryAdd(plan.Service, plan);
            }
            foreach ((ServiceName service, Exception failure) in together.LeftOut)
            {
                leftOut.TryAdd(service, failure);
            }
        }
        foreach ((ServiceName service, Exception failure) in leftOut.Where(pair => !_unplanned.Contains(pair.Key)))
        {
            logger.PlanBroke(failure, service);
            _messages.Enqueue((CatalogueMessage.DomainScoreInvalid, service, failure.Message));
            _messages.Enqueue((CatalogueMessage.EvaluationStatusUnknown, service, failure.Message));
        }
        // Only a sweep asks for whatever is amiss: what another evaluation did not come across is not mended by that.
        _unplanned = request.IsSweep ? [.. leftOut.Keys] : _unplanned.Union(leftOut.Keys);
        List<ServicePlan> deferrals = MovePacing.Deferrals(situation, plans, hasTurns: input.OtherLoad is null || !_hasWaitingMoves);
        deferrals.ForEach(deferral => plans[deferral.Service] = deferral);
        _hasWaitingMoves = deferrals.Count > 0 || (_hasWaitingMoves && !request.IsSweep);
        return plans;
    }
}
