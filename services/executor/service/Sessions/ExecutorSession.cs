using System.Collections.Concurrent;
using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.Catalogue;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Core.Leases;
using Quorate.Executor.Core.Operations;
using Quorate.Executor.Service.Bus;
using Quorate.Executor.Service.Diagnostics;
using Quorate.Executor.Service.Exports;
using Quorate.Executor.Service.Fencing;
using Quorate.Executor.Service.Guard;
using Quorate.Executor.Service.Leases;
using Quorate.Executor.Service.Operations;
using Quorate.Hosting.Crashing;
using Quorate.Hosting.Timing;

namespace Quorate.Executor.Service.Sessions;

/// <summary>
/// One incarnation as this process serves it: its queue, its heartbeats, its services. A new incarnation gets a new session; nothing
/// is carried over but configurations.
/// </summary>
internal sealed partial class ExecutorSession : IIncarnationInbox, IDisposable
{
    private readonly SessionParts _parts;
    private readonly GuardReport.Hello _greeting;
    private readonly ILogger _logger;
    private readonly LeaseKeeper _lease;
    private readonly Unfencing _unfencing;
    private readonly OperationStore _store;
    private readonly FactStore _facts;
    private readonly ActorContext _context;
    private readonly HeartbeatLoop _heartbeats;
    private readonly AgentReports _reports;
    private readonly NodeInspector _inspector;
    private readonly FirstLease _firstLease;
    private readonly CancellationTokenSource _work = new();
    private readonly ConcurrentDictionary<ServiceName, ServiceActor> _actors = new();
    private readonly ConcurrentBag<Task> _running = [];
    private readonly Signal _broken = new();
    private readonly Lock _gate = new();
    private bool _isEnding;

    public ExecutorSession(SessionParts parts, GuardHello hello)
    {
        _parts = parts;
        _greeting = hello.Greeting;
        _logger = parts.Logger;
        _firstLease = new FirstLease(parts.Clock);
        _lease = new LeaseKeeper(
            parts.Guard, parts.Clock, _greeting, reason => EndIncarnation(reason, isQuorumLost: true), TakeOnLeaseLoss, _work.Token);
        _store = new OperationStore(parts.Disk.OpenOperations(_greeting.Incarnation));
        _facts = new FactStore(_store, _gate, _actors, NoteFacts);
        _unfencing = new Unfencing(parts, _greeting.Node, _greeting.Incarnation, _lease);
        ExportHandshake exports = new(_greeting.Node, _greeting.Incarnation, parts.Bus, parts.Messages, _logger) { Unit = parts.Rmtab };
        _reports = new AgentReports(_greeting.Node, parts.Messages, service => _store.Find(service)?.Order.Epoch ?? 0, parts.Clock);
        AgentRuns agents = new(parts.Guard, parts.Instruments, exports, _reports, _facts) { Clones = OpenClones() };
        _context = new ActorContext
        {
            Node = _greeting.Node,
            Clock = parts.Clock,
            Agents = agents,
            Facts = _facts,
            Runner = new TreeRunner(parts.Guard, agents, IsMountedForOthers, parts.Clock, _logger),
            Exports = exports,
            Trees = new TreeSource(parts.Configurations, parts.Bus, parts.Messages, _unfencing),
            Starts = new SlotPool(parts.Settings.Concurrency.Starts),
            Stops = new SlotPool(parts.Settings.Concurrency.Stops),
            Checks = new SlotPool(parts.Settings.Concurrency.Checks),
            Looks = new SlotPool(parts.Settings.Concurrency.Checks),
            Migrations = new SlotPool(parts.Settings.Concurrency.Migrations),
            Slow = new SlotPool(parts.Settings.Concurrency.Slow),
            Messages = parts.Messages,
            Logger = _logger,
            Ended = End,
            InventoryChanged = () => _heartbeats?.TellAgain(),
            ChecksChanged = () => _heartbeats?.TellSoon(),
            Failed = new FailureReporter(parts, _greeting, _store, _reports, _lease).Report,
            LeftStopped = NoteLeftStopped,
            WasLeftStopped = service => _store.Find(service)?.LeftStopped ?? [],
            IsRepairSuspended = service => _lease.OnLoss.IsSuspended || _store.Find(service) is { IsFrozen: true },
            IsRecorded = _store.IsWritten,
            Actors = _actors,
        };
        _heartbeats = new HeartbeatLoop(
            parts, _greeting, _lease, Inventory, _firstLease, reason => EndIncarnation(reason, isQuorumLost: false), _reports);
        _heartbeats.Attributes = agents.Clones?.Exchange;
        _inspector = new NodeInspector(parts, _greeting, _reports, _heartbeats.Respond, IsManaged, _reserver = new(parts, _greeting));
        Restore(hello.Journal);
    }

    /// <summary>This session's incarnation.</summary>
    public Incarnation Incarnation => _greeting.Incarnation;

    /// <summary>The lease as it is now.</summary>
    public LeaseState Lease => _lease.Current;

    /// <summary>The services that may run here, by name.</summary>
    public ImmutableArray<ServiceName> MayRun => [.. _actors.Where(pair => pair.Value.MayRun).Select(pair => pair.Key).Order()];

    /// <summary>Serves the incarnation until cancelled.</summary>
    /// <exception cref="InvariantViolation">Something that must be true was not; the process must end.</exception>
    public async Task RunAsync(CancellationToken cancellation)
    {
        using CancellationTokenSource life = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        Task consuming = ConsumeAsync(life.Token);
        Task unfencing = _unfencing.RunAsync(life.Token);
        Task beating = BeginAsync(life.Token);
        try
        {
            await await Task.WhenAny(consuming, unfencing, beating, _broken.Task);
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            // The end of this session.
        }
        finally
        {
            Close();
            life.Cancel();
            await Task.WhenAll(consuming, unfencing, beating).SettleAsync();
            await _lease.SettleAsync();
            await Task.WhenAll(_running);
        }
    }

    /// <summary>The incarnation ends: no work begins any more. Heartbeats go on until the session ends, and leases with them. Returns at once.</summary>
    public void Close()
    {
        _lease.Close();
        lock (_gate)
        {
            _isEnding = true;
        }

        if (!_work.IsCancellationRequested)
        {
            _work.Cancel();
        }
    }

    /// <summary>Raises #69 for every service that is stopped without an order.</summary>
    public void TellUncleanStops()
    {
        foreach (ServiceName service in MayRun)
        {
            _parts.Messages.Raise(CatalogueMessage.UncleanStop, service, "stop", service);
        }
    }

    /// <summary>Says goodbye: to be called once everything is proven stopped.</summary>
    public Task SayGoodbyeAsync(CancellationToken cancellation) => _heartbeats.SayGoodbyeAsync(cancellation);

    /// <summary>To be called after <see cref="RunAsync(CancellationToken)"/> has ended.</summary>
    public void Dispose()
    {
        _work.Dispose();
        _store.Close();
        _heartbeats.Dispose();
    }

    private void Take(OperateService order, int waits)
    {
        lock (_gate)
        {
            if (_isEnding)
            {
                // This incarnation's end is the answer; the scheduler learns it from the membership.
                return;
            }

            TakenOperation? newest = _store.Find(order.Service);
            switch (OperationAdmission.Decide(newest, order, _greeting.Node, Incarnation, Lease, _parts.Clock.Now, mayWait: waits > 0))
            {
                case Admission.Run when OperationAdmission.FindBlocking(newest, order, _parts.Health.Problems) is { } problem:
                    Refuse(order, takesEpoch: true, problem.Reason);
                    break;
                case Admission.Run:
                    Run(order);
                    break;
                case Admission.Wait:
                    _running.Add(Background.RunAsync(() => TakeLaterAsync(order, waits)));
                    break;
                case Admission.Repeat repeat:
                    _logger.OperationRepeated(order.Service.Value, order.Epoch, order.Attempt);
                    _parts.Bus.Publish(repeat.Answer);
                    break;
                case Admission.Busy:
                    _actors.GetValueOrDefault(order.Service)?.LastStop?.Update(order);
                    _logger.OperationBusy(order.Service.Value, order.Epoch, order.Attempt);
                    break;
                case Admission.Ignore ignore:
                    _logger.OperationIgnored(order.Action, order.Service.Value, order.Epoch, ignore.Reason);
                    break;
                case Admission.Refuse refuse:
                    Refuse(order, refuse.TakesEpoch, refuse.Reason);
                    break;
                case var other:
                    throw new InvariantViolation($"unknown admission {other.GetType().Name}");
            }
        }
    }

    private async Task TakeLaterAsync(OperateService order, int waits)
    {
        try
        {
            Take(order, await _firstLease.WaitAsync(_lease, _work.Token) ? waits - 1 : 0);
        }
        catch (OperationCanceledException) when (_work.IsCancellationRequested)
        {
            // The incarnation ends; that is the answer.
        }
        catch (Exception failure)
        {
            _broken.Fail(new InvariantViolation(
                $"cannot accept an operation that was waiting for the lease: {failure.Message}", failure));
        }
    }

    private void Run(OperateService order)
    {
        _parts.Crash.Reached(CrashPoints.Decided, nameof(OperateService));
        bool isStart = OperationAdmission.StartsService(_store.Find(order.Service), order);
        TakenOperation taken = _store.Begin(order) with { Facts = _facts.For(order) };
        if (_store.Put(taken) is { } failure and not TimeoutException && isStart) // A slow disk is left to the guard.
        {
            Refuse(order, takesEpoch: true, $"this node cannot save the operation record: {failure.Message}");
            return;
        }

        _parts.Crash.Reached(CrashPoints.Committed, nameof(OperateService));
        if (!ActorOf(order.Service, journal: null).TryOperate(order))
        {
            Refuse(order, takesEpoch: true, "too many operations are queued for this service on this node");
        }

        _worked.Raise();
    }

    private void Refuse(OperateService order, bool takesEpoch, string reason)
    {
        _logger.OperationRefused(order.Action, order.Service.Value, order.Epoch, reason);
        OperationEnded answer = Answers.To(order, new OperationResult { Outcome = OperationOutcome.Refused, Detail = reason });
        if (takesEpoch)
        {
            Keep(new(order, answer) { LeftStopped = _store.Find(order.Service)?.LeftStopped ?? [], Facts = _facts.For(order) });
        }

        _parts.Bus.Publish(answer);
    }

    private void End(OperationEnded result)
    {
        _reports.Of(result.Service).End(result);
        if (result.RequestsFencing && _greeting.IsSelfFencing && _lease.OnLoss.HasDeadline)
        {
            // The guard stops all services and resets the node unless that succeeds. The end of the incarnation replaces the response.
            EndIncarnation($"self_fence: cannot stop {result.Service}: {result.Detail}", isQuorumLost: false);
            return;
        }

        OperationEnded answer = result with
        {
            EndedAt = _parts.Clock.Now, CheckResult = _actors.GetValueOrDefault(result.Service)?.CheckResult, Facts = _facts.After(result),
        };
        lock (_gate)
        {
            if (_store.Find(answer.Service) is { } newest && newest.Order.Epoch == answer.Epoch)
            {
                Keep(newest with { Answer = answer, Facts = answer.Facts });
            }
        }

        _logger.OperationEnded(answer.Action, answer.Service.Value, answer.Epoch, answer.Outcome, answer.Detail);
        _parts.Bus.Publish(answer);
        _parts.Crash.Reached(CrashPoints.Sent, nameof(OperationEnded));
        _worked.Raise();
    }

    /// <summary>An answer that the disk does not take is an answer all the same; an executor started anew finds it out again by probing.</summary>
    private void Keep(TakenOperation answered)
    {
        if (_store.Put(answered) is { } failure and not TimeoutException) // the write is still queued
        {
            _logger.AnswerNotKept(answered.Order.Service.Value, answered.Order.Epoch, failure.Message);
        }
    }

    private void NoteLeftStopped(ServiceName service, ImmutableArray<string> resources)
    {
        lock (_gate)
        {
            if (_store.Find(service) is not { } newest || newest.LeftStopped.SequenceEqual(resources))
            {
                return;
            }

            Keep(newest with { LeftStopped = resources });
        }

        _heartbeats.TellAgain();
    }

    /// <summary>The result of an operation carries the facts, so that many starts do not each cause an inventory.</summary>
    private void NoteFacts(TakenOperation taken)
    {
        Keep(taken);
        if (!taken.IsBusy)
        {
            _heartbeats.TellAgain();
        }
    }

    /// <summary>Without the gate: heartbeats tell it, and whoever holds the gate may wait for a disk.</summary>
    private ImmutableArray<InventoryEntry> Inventory() => [.. _store.All.Select(taken => InventoryOf.Entry(taken, _actors.GetValueOrDefault(taken.Order.Service)))];

    /// <summary>Carries on what an earlier executor of this incarnation left: the guard's journal and our own operations say what that is.</summary>
    private void Restore(ImmutableArray<JournalEntry> journal)
    {
        foreach (JournalEntry entry in journal)
        {
            if (_store.Find(entry.Service) is not { } known || known.Order.Epoch < entry.Epoch)
            {
                _store.Put(Restored.From(entry, _greeting.Node, _greeting.Incarnation, _parts.Clock.Now));
            }

            ActorOf(entry.Service, entry);
        }

        foreach (TakenOperation taken in _store.All)
        {
            ServiceActor actor = ActorOf(taken.Order.Service, journal: null);
            if (!Restored.TryCarryOn(taken, journal, actor))
            {
                throw new InvariantViolation($"the queue of {taken.Order.Service} was full before its first operation");
            }
        }
    }

    private ServiceActor ActorOf(ServiceName service, JournalEntry? journal)
    {
        if (_actors.TryGetValue(service, out ServiceActor? known))
        {
            return known;
        }

        ServiceActor actor = new(service, _context, journal);
        _actors[service] = actor;
        _running.Add(Background.RunAsync(() => RunAsync(actor)));
        return actor;
    }

    private async Task RunAsync(ServiceActor actor)
    {
        try
        {
            await actor.RunAsync(_work.Token);
        }
        catch (Exception failure) when (_work.IsCancellationRequested && failure is OperationCanceledException or GuardRefusedException or IOException)
        {
            // The incarnation ended under it; the guard stops what it left.
        }
        catch (IOException failure)
        {
            // Without its guard this process ends, and the guard's successor carries on.
            _broken.Fail(failure);
        }
        catch (Exception failure)
        {
            _broken.Fail(new InvariantViolation($"a service operation ended unexpectedly: {failure.Message}", failure));
        }
    }

    private void EndIncarnation(string reason, bool isQuorumLost)
    {
        if (isQuorumLost)
        {
            _logger.QuorumDissolved();
        }

        _logger.IncarnationGivenUp(_greeting.Incarnation.Value, reason);
        _running.Add(Background.RunAsync(async () =>
        {
            try
            {
                await _parts.Guard.EndIncarnationAsync(reason, CancellationToken.None);
            }
            catch (Exception failure) when (failure is IOException or GuardRefusedException)
            {
                _broken.Fail(failure);
            }
        }));
    }
}
