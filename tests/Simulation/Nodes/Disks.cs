using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Core.Leases;
using Quorate.Executor.Core.Operations;
using Quorate.Executor.Guard.Journal;
using Quorate.Executor.Service.Health;
using Quorate.Executor.Service.Leases;
using Quorate.Executor.Service.Operations;
using Quorate.Executor.Service.Sessions;
using Quorate.Hosting.Files;
using Quorate.Tests.Simulation.Engine;

namespace Quorate.Tests.Simulation.Nodes;

/// <summary>One guard's access to its machine's disk. Queued writes are lost with the process.</summary>
internal sealed class GuardDisk(NodeMachine machine, Life life) : IGuardDisk, IDiskWriter, IStopDeadlineFile
{
    private const int WriteMax = 20;

    private readonly World _world = machine.Cluster.World;
    private readonly Dictionary<string, Func<Action?>> _queued = [];

    public string Location => "/simulated";

    public string? Machine => null;

    public IDiskWriter Writer => this;

    public StopPromise Left { get; } = machine.StopDeadline.Boot == machine.Life ? machine.StopDeadline.Promise : default;

    public bool IsOfEarlierLife { get; } = machine.StopDeadline.Boot is { } boot && boot != machine.Life;

    public Incarnation NewIncarnation() => machine.NewIncarnation();

    public IncarnationRecord? ReadIncarnation() => machine.Record;

    public void WriteIncarnation(IncarnationRecord record) => machine.Record = record;

    public OnLeaseLoss ReadOnLeaseLoss() => _world.Breaks(Mutation.GrantAfterExpiry) ? OnLeaseLoss.Maintenance : machine.OnLeaseLoss;

    public void WriteOnLeaseLoss(OnLeaseLoss onLeaseLoss) => machine.OnLeaseLoss = onLeaseLoss;

    public IReadOnlyList<JournalEntry> ReadJournal() =>
        [.. JournalRules.Newest(_world.Breaks(Mutation.MemoryJournalLost) ? [] : machine.MemoryJournal.Values, machine.Journal.Values)];

    public bool TryWriteJournalInMemory(JournalEntry entry)
    {
        machine.MemoryJournal[entry.Service] = entry with { IsPrepared = false };
        return true;
    }

    public void DeleteJournalInMemory(ServiceName service) => machine.MemoryJournal.Remove(service);

    public Action BeginJournal(JournalEntry entry) =>
        () => machine.Resources.NoteJournaled(machine.Journal[entry.Service] = entry with { IsPrepared = false });

    public void DeleteJournal(ServiceName service) => machine.Journal.Remove(service);

    public void Write(StopPromise promise) => machine.StopDeadline = (machine.Life, promise);

    public Exception? Write(string key, Action write, TimeSpan timeout)
    {
        write();
        return null;
    }

    public async Task<Exception?> WriteAsync(string key, Func<Action?> begin, TimeSpan timeout)
    {
        _queued[key] = begin;
        await _world.Delay(Math.Max(0, machine.DiskHangsUntil - _world.Now) + _world.Chance.Between(1, WriteMax), life);
        Drain();
        return null;
    }

    public void Queue(string key, Func<Action?> begin) => _ = WriteAsync(key, begin, Timeout.InfiniteTimeSpan);

    public void Drain()
    {
        _queued.Values.ToList().ForEach(begin => begin()?.Invoke());
        _queued.Clear();
    }

    public bool IsWritten(string key) => !_queued.ContainsKey(key);

    public void Close() => Drain();

    public void Settle()
    {
    }

    public void ForgetAgentFiles()
    {
    }
}

/// <summary>One executor's access to its machine's disk.</summary>
internal sealed class ExecutorDisk(NodeMachine machine, Life life, LeaseJudge judge) : IExecutorDisk, IOperationFiles, IFailsafeFile
{
    private const int WriteMax = 30;

    /// <summary>An executor that ends meanwhile loses the write.</summary>
    private const int QueuedWriteTime = 1500;

    private readonly World _world = machine.Cluster.World;
    private readonly Dictionary<ServiceName, TakenOperation> _queued = [];
    private Incarnation _incarnation;
    private long _openedAt;

    public IOperationFiles OpenOperations(Incarnation incarnation)
    {
        _incarnation = incarnation;
        _openedAt = _world.Now;
        _queued.Clear();
        machine.Operations = machine.Operations.Of == incarnation ? machine.Operations : (incarnation, []);
        return this;
    }

    public IFailsafeFile OpenFailsafe(Incarnation incarnation) => this;

    public void UpdateShared(string path, Func<string?, string?> change) =>
        machine.Attributes = change(machine.Attributes) ?? machine.Attributes;

    public Task WatchAsync(NodeHealth health, string guardDirectory, CancellationToken cancellation) => Task.CompletedTask;

    public IEnumerable<TakenOperation> Read() => machine.Operations.Taken.Values;

    public Exception? Write(TakenOperation taken)
    {
        // A new executor at once restores the records of starts that its guard has begun. Those were judged when they were accepted.
        if (taken is { IsBusy: true, Order.Action: NodeAction.Start } && _world.Now > _openedAt)
        {
            judge.CheckStart();
            machine.Cluster.SuccessorJudge.CheckTaken(taken.Order, judge);
        }

        (ServiceName service, var files) = (taken.Order.Service, machine.Operations.Taken);
        _queued[service] = taken;
        if (taken.MayBeWrittenLater && taken.Order.Epoch % 3 > 0)
        {
            _world.After(QueuedWriteTime, life, Complete);
            return new TimeoutException("the disk does not respond");
        }

        Complete();
        return null;

        void Complete()
        {
            if (_queued.Remove(service, out TakenOperation? newest))
            {
                files[service] = newest;
            }
        }
    }

    public TakenOperation? NewestOf(ServiceName service) =>
        _queued.GetValueOrDefault(service) ?? machine.Operations.Taken?.GetValueOrDefault(service);

    public bool IsWritten(ServiceName service) => !_queued.ContainsKey(service);

    public void Close()
    {
    }

    FailsafePromise? IFailsafeFile.Read() =>
        machine.Failsafe.Of == _incarnation && !_world.Breaks(Mutation.SetNotSaved) ? machine.Failsafe.Promise : null;

    public async Task<bool> TryWriteAsync(FailsafePromise promise)
    {
        Incarnation incarnation = _incarnation;
        await _world.Delay(_world.Chance.Between(1, WriteMax), life);
        int growth = promise.Current.Ids.Length - promise.Previous.Ids.Length;
        string change = promise.IsConfirmed ? "confirmed" : promise.Current.IsEmpty ? "cleared" : growth < 0 ? "shrinks" : "grows";
        _world.Tell($"{life}: replica set {change}: {promise.Current}");
        machine.Failsafe = (incarnation, promise);
        return true;
    }
}
