using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.Catalogue;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Clones;
using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Core.Leases;
using Quorate.Executor.Core.Operations;
using Quorate.Executor.Service.Clones;
using Quorate.Executor.Service.Diagnostics;
using Quorate.Executor.Service.Exports;
using Quorate.Executor.Service.Fencing;
using Quorate.Executor.Service.Guard;
using Quorate.Executor.Service.Health;
using Quorate.Executor.Service.Leases;
using Quorate.Executor.Service.Operations;
using Quorate.Executor.Service.Successors;
using Quorate.Model.Configuration;

namespace Quorate.Executor.Service.Sessions;

/// <summary>Assembles the parts that serve one incarnation, and runs them until it ends. Each incarnation gets a new session.</summary>
internal sealed class ExecutorSession : IDisposable
{
    private readonly SessionWork _work = new();
    private readonly SessionParts _parts;
    private readonly GuardReport.Hello _greeting;
    private readonly LeaseKeeper _lease;
    private readonly OperationStore _store;
    private readonly ActorRegistry _actors;
    private readonly Unfencing _unfencing;
    private readonly AgentReports _reports;
    private readonly NodeReporter _reporter;
    private readonly HeartbeatLoop _heartbeats;
    private readonly OperationRecorder _recorder;
    private readonly HandOverWait _handOver;
    private readonly JoinProbe _joining;
    private readonly UnitReserver _reserver;
    private readonly ActorContext _context;
    private readonly IncarnationInbox _inbox;

    public ExecutorSession(SessionParts parts, GuardHello hello)
    {
        (_parts, _greeting) = (parts, hello.Greeting);
        FirstLease firstLease = new(parts.Clock);
        _lease = new(
            parts.Guard, parts.Clock, _greeting, reason => EndIncarnation(reason, isQuorumLost: true), TakeOnLeaseLoss, _work.Token);
        _store = new(parts.Disk.OpenOperations(Incarnation), parts.Logger);
        _actors = new(_work, CreateActor);
        _unfencing = new(parts, _greeting.Node, Incarnation, _lease);
        _reports = new(_greeting.Node, parts.Messages, service => _store.Find(service)?.Order.Epoch ?? 0, parts.Clock);
        _reporter = new(parts, _greeting, _lease, Inventory, _reports, () => _store.All.Any(InventoryRhythm.IsUnsettled));
        _heartbeats = new(parts, _greeting, _lease, _reporter, firstLease, reason => EndIncarnation(reason, isQuorumLost: false));
        FactStore facts = new(_store, _work.Gate, _actors.Find, _heartbeats.TellAgain);
        _recorder = new(parts, _work, _store, facts, _actors, _heartbeats);
        _handOver = new(parts.Guard, parts.Clock, _lease, firstLease, _store, _actors);
        _joining = new(parts, _greeting, _work, _lease, _actors, _heartbeats.TellAgain);
        _reserver = new(parts, _greeting);
        _context = CreateContext(facts);
        _reporter.Attributes = _context.Agents.Clones?.Exchange;

        OperationIntake operations = new(parts, _greeting, _work, _lease, firstLease, _store, facts, _actors, _handOver.NoteProgress);
        CopySearches searches = new(LoadAsync, _actors.FindCopyAsync, _reporter.SendFindings, parts.Clock);
        NodeInspector inspector = new(parts, _greeting, _reports, _reporter.SendInspection, IsManaged, _reserver);
        SuccessorList starts = new(parts.Clock.Now, _work, _store);
        Takeover takeover = new(parts, _greeting, starts, _lease, _heartbeats, operations);
        StartPreparation preparation = new(_greeting.Incarnation, starts, takeover, _work, _reporter, LoadAsync);
        (_reporter.Starts, _heartbeats.Responded) = (starts.Report, takeover.Note);
        _inbox = new(
            _heartbeats, _reporter, _lease, operations, _recorder, parts.Configurations, _reserver, _context.Exports, searches, _joining,
            inspector, parts.Roll, preparation, _work.Token);
        Restored.Resume(hello, _store, _actors, parts.Clock);
    }

    public Incarnation Incarnation => _greeting.Incarnation;

    /// <summary>The lease as it is now.</summary>
    public LeaseState Lease => _lease.Current;

    /// <inheritdoc cref="ActorRegistry.MayRun"/>
    public ImmutableArray<ServiceName> MayRun => _actors.MayRun;

    /// <summary>Serves the incarnation until cancelled.</summary>
    /// <exception cref="InvariantViolation">The process must end.</exception>
    public async Task RunAsync(CancellationToken cancellation)
    {
        using CancellationTokenSource life = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        Task consuming = ConsumeAsync(life.Token);
        Task unfencing = _unfencing.RunAsync(life.Token);
        Task beating = JoinAsync(life.Token);
        try
        {
            await await Task.WhenAny(consuming, unfencing, beating, _work.Broken.Task);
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
            await _work.WhenAllAsync();
        }
    }

    /// <summary>Cancels all work, without waiting. Heartbeats continue to renew the lease until the session ends.</summary>
    public void Close()
    {
        _lease.Close();
        _work.End();
    }

    /// <summary>Asks the scheduler, through the heartbeats, to move the services away. Does not wait.</summary>
    public void HandOver()
    {
        _heartbeats.HandOver();
        _work.Start(() => _handOver.RunAsync(Incarnation, _work.Token).SettleAsync());
    }

    /// <summary>The guard has reported a change of a unit.</summary>
    public void NoteChange(string unit)
    {
        foreach ((_, ServiceActor actor) in _actors.All)
        {
            actor.Service.NoteChange(unit);
        }
    }

    /// <summary>Raises #69 for every service that is stopped without an operation.</summary>
    public void TellUncleanStops()
    {
        foreach (ServiceName service in MayRun)
        {
            _parts.Messages.Raise(CatalogueMessage.UncleanStop, service, "stop", service);
        }
    }

    /// <summary>Sends the last heartbeat. Call it once all services are verified stopped.</summary>
    public Task SayGoodbyeAsync(CancellationToken cancellation) => _heartbeats.SayGoodbyeAsync(cancellation);

    /// <summary>Call it after <see cref="RunAsync"/> has ended.</summary>
    public void Dispose()
    {
        _work.Dispose();
        _store.Close();
        _heartbeats.Dispose();
    }

    private ServiceActor CreateActor(ServiceName service, JournalEntry? journal) => new(service, _context, journal);

    private ActorContext CreateContext(FactStore facts)
    {
        (ILogger logger, ConcurrencyLimits limits) = (_parts.Logger, _parts.Settings.Concurrency);
        ExportHandshake exports = new(_greeting.Node, Incarnation, _parts.Bus, _parts.Messages, logger) { Unit = _parts.Rmtab };
        AgentRuns agents = new(_parts.Guard, _parts.Instruments, exports, _reports, facts) { Clones = CreateClones() };
        ResourceRunner resources = new(agents, logger);
        SharedMounts mounts = new(resources, _parts.Guard, _actors.IsMountedForOthers, _parts.Clock);
        return new ActorContext
        {
            Node = _greeting.Node,
            Clock = _parts.Clock,
            Agents = agents,
            Facts = facts,
            Journal = new OperationJournal(_parts.Guard, logger),
            Resources = resources,
            Mounts = mounts,
            Runner = new TreeRunner(_greeting.Node, resources, mounts, _parts.Clock, logger),
            Exports = exports,
            Trees = new TreeSource(_parts.Configurations, _parts.Bus, _parts.Messages, _unfencing),
            Starts = new SlotPool(limits.Starts),
            Stops = new SlotPool(limits.Stops),
            Checks = new SlotPool(limits.Checks),
            Looks = new SlotPool(limits.Checks),
            Migrations = new SlotPool(limits.Migrations),
            Slow = new SlotPool(limits.Slow),
            Messages = _parts.Messages,
            Logger = logger,
            Ended = EndOperation,
            InventoryChanged = _heartbeats.TellAgain,
            ChecksChanged = _heartbeats.TellSoon,
            Failed = new FailureReporter(_parts, _greeting, _store, _reports, _lease).Report,
            LeftStopped = _recorder.SetLeftStopped,
            WasLeftStopped = service => _store.Find(service)?.LeftStopped ?? [],
            IsRepairSuspended = service => _lease.OnLoss.IsSuspended || _store.Find(service) is { IsFrozen: true },
            IsRecorded = _store.IsWritten,
            Actors = _actors.All,
        };
    }

    private CloneActions? CreateClones()
    {
        if (_greeting.AttributeFile is not { } file)
        {
            return null;
        }

        LocalAttributes empty = LocalAttributes.Empty(_greeting.Node, Incarnation);
        AttributeExchange exchange = new(_parts.Disk, file, empty, _reporter.SendAttributes, _parts.Clock, _parts.Logger);
        LocalInstances instances = new(exchange, _actors.All, _parts.Guard);
        NoticeQueue queue = new(exchange, instances, _parts.Clock, _parts.Logger);
        return new(exchange, instances, new(exchange, queue, _parts.Bus, _parts.Clock, _parts.Logger), name => _store.Find(name)?.Order);
    }

    /// <summary>Starts the background loops and the probes of a joining node, and then sends heartbeats until cancelled.</summary>
    private async Task JoinAsync(CancellationToken cancellation)
    {
        _work.Add(_context.Agents.Clones?.RunAsync(Incarnation, cancellation).SettleAsync() ?? Task.CompletedTask);
        _work.Add(_parts.Disk.WatchAsync(_parts.Health, _greeting.StateDirectory, cancellation));
        _work.Add(new HeuristicsCheck(_parts, _greeting, _lease).RunAsync(cancellation).SettleAsync());
        _work.Add(_reserver.RunAsync(_lease, LoadActiveAsync, _work.Token));
        await _joining.BeginAsync(cancellation);
        if (_parts.Settings.StrayCheckInterval is { } interval)
        {
            _work.Add(new StrayWatch(_parts, _reports, IsManaged, LoadActiveAsync, _reporter.SendSurvey).RunAsync(interval, _work.Token));
        }

        await _heartbeats.RunAsync(cancellation);
    }

    /// <summary>Consumes until cancelled. A silent queue is connected again, because the node would otherwise lose its lease.</summary>
    private async Task ConsumeAsync(CancellationToken cancellation)
    {
        string name = QueueNames.Executor(_greeting.Node, Incarnation);
        while (true)
        {
            await using IAsyncDisposable queue = await _parts.Bus.ConnectAsync(_greeting.Node, Incarnation, _inbox, cancellation);
            _parts.Logger.QueueConnected(name);
            await _heartbeats.UntilDeafAsync(cancellation);
            _parts.Logger.QueueSilent(name);
        }
    }

    private async Task<ClusterConfiguration?> LoadAsync(string digest, CancellationToken cancellation) =>
        (await _parts.FetchConfigurationAsync(digest, _greeting.Node, Incarnation, cancellation))?.Configuration;

    private async Task<ClusterConfiguration?> LoadActiveAsync(CancellationToken cancellation) =>
        Lease.IsAdmitted && _lease.NewestAnswer?.ConfigurationDigest is [_, ..] digest && digest.All(char.IsAsciiHexDigitLower)
            ? await LoadAsync(digest, cancellation)
            : null;

    /// <summary>Does not take the gate, whose holder may wait for a disk, because heartbeats call it.</summary>
    private ImmutableArray<InventoryEntry> Inventory() =>
        [.. _store.All.Select(taken => InventoryOf.Entry(taken, _actors.Find(taken.Order.Service)))];

    private bool IsManaged(ServiceDefinition service, string resource) =>
        _actors.Find(service.Name) is { MayRun: true } || _context.IsUsedByOthers(service.Name, service.Tree, resource);

    private void EndOperation(OperationEnded result)
    {
        _reports.Of(result.Service).End(result);
        if (result.RequestsFencing && _greeting.IsSelfFencing && _lease.OnLoss.HasDeadline)
        {
            // The guard stops all services and resets the node unless that succeeds. The end of the incarnation replaces the response.
            EndIncarnation($"self_fence: cannot stop {result.Service}: {result.Detail}", isQuorumLost: false);
            return;
        }

        _recorder.End(result);
        _handOver.NoteProgress();
    }

    /// <summary>After maintenance, every service is probed, because an operator may have changed anything (rule S9).</summary>
    private void TakeOnLeaseLoss(OnLeaseLoss before, OnLeaseLoss now)
    {
        _parts.Logger.OnLeaseLossChanged(_greeting.Node.Value, now);
        if (before != OnLeaseLoss.Maintenance)
        {
            return;
        }

        _joining.ResumeAfterMaintenance();
        foreach (ServiceActor actor in _actors.All.Values)
        {
            // A service with a full queue is being worked on, and its next check follows soon.
            _ = actor.TryProbeAgain();
        }
    }

    private void EndIncarnation(string reason, bool isQuorumLost)
    {
        if (isQuorumLost)
        {
            _parts.Logger.QuorumDissolved();
        }

        _parts.Logger.IncarnationGivenUp(Incarnation.Value, reason);
        _work.Start(async () =>
        {
            try
            {
                await _parts.Guard.EndIncarnationAsync(reason, CancellationToken.None);
            }
            catch (Exception failure) when (failure is IOException or GuardRefusedException)
            {
                _work.Broken.Fail(failure);
            }
        });
    }
}
