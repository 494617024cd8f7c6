using System.Diagnostics;
using System.Threading.Channels;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Core.Operations;
using Quorate.Hosting.Telemetry.Tracing;
using Quorate.Hosting.Timing;
using Quorate.Model.Resources;

namespace Quorate.Executor.Service.Operations;

/// <summary>
/// Serializes all work on one service: operations in their order of arrival, and status checks between them. New work cancels a check
/// that is in progress. Services do not wait for each other.
/// </summary>
/// <remarks>The methods named <c>Try</c> return false if the queue is full.</remarks>
internal sealed class ServiceActor
{
    /// <summary>The length of the queue. A scheduler has one operation in progress at a time.</summary>
    private const int QueuedMax = 8;

    private readonly Channel<ActorWork> _work =
        Channel.CreateBounded<ActorWork>(new BoundedChannelOptions(QueuedMax) { SingleReader = true });

    private readonly Lock _gate = new();
    private readonly ActorContext _context;
    private readonly JournalEntry? _inherited;
    private readonly LifecycleOperations _lifecycle;
    private readonly ChangeOperations _changes;
    private readonly MigrationOperations _migrations;
    private readonly StrayOperations _strays;
    private Task<ActorWork>? _nextWork;
    private CancellationTokenSource? _checking;

    /// <summary><paramref name="journal"/> is the entry that an earlier executor of this incarnation left, or null.</summary>
    public ServiceActor(ServiceName name, ActorContext context, JournalEntry? journal)
    {
        (_context, _inherited, Service) = (context, journal, new LocalService(name, context, journal));
        _lifecycle = new(Service, context);
        _changes = new(Service, context);
        _migrations = new(Service, context.Trees, context.Journal, context.Resources, context.Runner);
        _strays = new(Service, context);
    }

    public LocalService Service { get; }

    /// <summary>Queues an admitted operation.</summary>
    public bool TryOperate(OperateService order) => TryAdd(order, OperateAsync, Traces.Here);

    /// <summary>Queues an operation that an earlier executor of this incarnation left unfinished, with its trace.</summary>
    public bool TryResume(OperateService order, string? trace) => TryAdd(order, ResumeAsync, trace);

    /// <summary>Resumes the checks of a service that an earlier executor of this incarnation started.</summary>
    public bool TryAdopt() => TryAdd(_context.Starts, _lifecycle.SuperviseAsync);

    /// <summary>Probes a started service now, ahead of its checks.</summary>
    public bool TryProbeAgain() =>
        TryAdd(_context.Stops, cancellation => Service.IsStarted ? _lifecycle.SuperviseAsync(cancellation) : Task.CompletedTask);

    /// <inheritdoc cref="StrayOperations.FindAsync"/>
    public Task<CopyProbe> FindCopyAsync(ResourceNode tree, bool stopsUnits) =>
        QueueProbe(token => _strays.FindAsync(tree, stopsUnits, token), ifInterrupted: CopyProbe.Failed("the probe was interrupted"))
        ?? Task.FromResult(CopyProbe.Failed("too many operations are queued for the service"));

    /// <inheritdoc cref="StrayOperations.TryStopAsync"/>
    public Task<bool> StopStrayAsync(ResourceNode tree) =>
        QueueProbe(token => _strays.TryStopAsync(tree, token), ifInterrupted: true) ?? Task.FromResult(true);

    /// <summary>Queues work that runs in a slot of <paramref name="limit"/>.</summary>
    public bool TryAdd(SlotPool limit, Func<CancellationToken, Task> run, OperateService? order = null, string? trace = null)
    {
        bool isAdded = _work.Writer.TryWrite(new ActorWork(limit, run, order, trace));
        lock (_gate)
        {
            _checking?.Cancel();
        }

        // A node that has just joined probes every service. An operation must wait only for the probe of its own.
        if (order is not null)
        {
            _context.Looks.Advance(this);
        }

        return isAdded;
    }

    /// <summary>Works until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellation)
    {
        // The checks are no part of the trace of the message that created this actor.
        Activity.Current = null;
        if (Service.Running is { } inherited)
        {
            // The first work may be to stop what an earlier executor exported, with the locks of its clients.
            _context.Exports.Note(Service.Name, Service.StartEpoch, inherited.Tree);
        }

        while (!cancellation.IsCancellationRequested)
        {
            await (await NextAsync(cancellation) is { } work ? RunAsync(work, cancellation) : CheckAsync(cancellation));
        }
    }

    private bool TryAdd(OperateService order, Func<OperateService, CancellationToken, Task<OperationResult>> run, string? trace) =>
        TryAdd(_context.PoolOf(order), async token => _context.Ended(Answers.To(order, await run(order, token))), order, trace);

    /// <summary>Returns the future result, or null if the queue is full.</summary>
    private Task<T>? QueueProbe<T>(Func<CancellationToken, Task<T>> probe, T ifInterrupted)
    {
        TaskCompletionSource<T> result = new(TaskCreationOptions.RunContinuationsAsynchronously);
        bool isAdded = TryAdd(_context.Looks, async cancellation =>
        {
            try
            {
                result.TrySetResult(await probe(cancellation));
            }
            finally
            {
                result.TrySetResult(ifInterrupted);
            }
        });
        return isAdded ? result.Task.RelayAsync() : null;
    }

    /// <summary>The next queued work; null when checks may be due.</summary>
    private async Task<ActorWork?> NextAsync(CancellationToken cancellation)
    {
        // The read outlives a timeout: cancelling it would cost an exception per check.
        Task next = _nextWork ??= _work.Reader.ReadAsync(cancellation).RelayAsync();
        Task wake = Service.Checks is { Units.Length: > 0 } ? Service.ChangedUnits.OrAsync(next) : next;
        await _context.Clock.WaitAsync(wake, Service.Checks?.Pause ?? Timeout.InfiniteTimeSpan, CancellationToken.None);
        if (!next.IsCompleted)
        {
            return null;
        }

        ActorWork work = await _nextWork;
        _nextWork = null;
        return work;
    }

    private async Task RunAsync(ActorWork work, CancellationToken cancellation)
    {
        using Activity? span = work.BeginSpan();
        SlotPool? slow = work.Limit == _context.Migrations ? null : _context.Slow;
        try
        {
            await OperationSlots.RunAsync(
                work.Limit, slow, () => work.RunAsync(cancellation), work.Order?.Priority ?? 0, _context.Clock, cancellation, owner: this);
        }
        catch (Exception failure) when (IsInternalError(failure, cancellation))
        {
            Fail(work.Order, failure);
        }
        finally
        {
            Service.ClearReleases();
        }
    }

    /// <summary>Runs the checks that are due, until new work arrives.</summary>
    private async Task CheckAsync(CancellationToken cancellation)
    {
        using CancellationTokenSource checking = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        lock (_gate)
        {
            _checking = checking;
        }

        try
        {
            await (Service.Checks?.RunDueAsync(Service.ChangedUnits.Take(), checking.Token) ?? Task.CompletedTask);
        }
        catch (Exception failure) when (IsInternalError(failure, cancellation))
        {
            Fail(order: null, failure);
        }
        finally
        {
            lock (_gate)
            {
                _checking = null;
            }
        }
    }

    private Task<OperationResult> OperateAsync(OperateService order, CancellationToken cancellation)
    {
        _context.Logger.OperationBegins(order.Action, Service.Name.Value, order.Epoch, order.Reason);
        return order.Action switch
        {
            NodeAction.Start when order.Adopts => _strays.AdoptAsync(order, cancellation),
            NodeAction.Start => _lifecycle.StartAsync(order, cancellation),
            NodeAction.Stop => _lifecycle.StopAsync(order, cancellation),
            NodeAction.Probe when order.AnnouncesStop => Task.FromResult(OperationResult.Succeeded(Service.MayRun, "")),
            NodeAction.Probe => _lifecycle.ProbeAsync(order, cancellation),
            NodeAction.Convalesce when order.Resource is { } one && Service.Checks is { } checks => checks.RestartAsync(one, cancellation),
            NodeAction.Convalesce => _lifecycle.ConvalesceAsync(cancellation),
            NodeAction.Receive => _migrations.ReceiveAsync(order, cancellation),
            NodeAction.Migrate => _migrations.MigrateAsync(order, cancellation),
            NodeAction.Condstop => _changes.CondstopAsync(order, cancellation),
            NodeAction.Condstart when order.RenamedFrom is { } old => _changes.RenameAsync(order, old, cancellation),
            NodeAction.Condstart => _changes.CondstartAsync(order, cancellation),
            _ => throw new InvariantViolation($"an operation on {Service.Name} has an unknown action: {order.Action}"),
        };
    }

    /// <summary>Concludes a start or migration that may be half done. Any other operation is safe to repeat.</summary>
    private async Task<OperationResult> ResumeAsync(OperateService order, CancellationToken cancellation)
    {
        if (order.Action == NodeAction.Convalesce)
        {
            await _lifecycle.SuperviseAsync(cancellation);
        }

        bool hasBegun = _inherited?.Epoch == order.Epoch;
        bool isStart = order.Action == NodeAction.Start || (order.Action == NodeAction.Condstart && hasBegun);
        return order.Action == NodeAction.Migrate && hasBegun && Service.Journaled is { } local
            ? await _migrations.ConcludeAsync(order, local, cancellation)
            : await (isStart && !order.Adopts
                ? _lifecycle.ConcludeStartAsync(order, _inherited, cancellation) : OperateAsync(order, cancellation));
    }

    /// <summary>An <see cref="IOException"/> means that the guard is gone, which ends the process.</summary>
    private static bool IsInternalError(Exception failure, CancellationToken cancellation) =>
        failure is not IOException && !cancellation.IsCancellationRequested;

    /// <summary>An internal error fails only this service. Its state is then unknown, and the scheduler recovers it (rule S13).</summary>
    private void Fail(OperateService? order, Exception failure)
    {
        string detail = $"internal error of the executor, {failure.GetType().Name}: {failure.Message}";
        _context.Logger.WorkFailed(Service.Name.Value, failure);
        if (order is not null)
        {
            _context.Ended(Answers.To(order, new OperationResult { Outcome = OperationOutcome.Failed, Detail = detail }));
        }
        else
        {
            _context.Failed(Service.Name, Service.StartEpoch, Service.Name.Value, null, detail);
        }
    }
}
