using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting.Locks;
using Quorate.Hosting.Outbox;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Attributes;
using Quorate.Scheduler.Core.Placement;
using Quorate.Scheduler.Service.Sagas;
using Quorate.Scheduler.Service.Store;
using Quorate.Tests.Simulation.Clones;
using Quorate.Tests.Simulation.Edits;
using Quorate.Tests.Simulation.Engine;

namespace Quorate.Tests.Simulation.Placing;

/// <summary>The scheduler's statements on the simulated database. Its mutations are statements that misbehave.</summary>
internal sealed class SchedulerTransaction(SimulatedCluster cluster, SchedulerStore store, Transaction work) : ISchedulerTransaction
{
    public const string NewestMembership = "membership/newest";
    public const string EvaluatedMembership = "membership/evaluated";
    private const string EvaluatedConfiguration = "configuration/evaluated";
    public const string Attributes = "attributes";

    private readonly World _world = cluster.World;

    public long Sessions => work.Sessions;

    public IReadOnlyList<RowUnreadableException> Unreadable => [];

    public Func<CancellationToken, Task<bool>>? BeforeRetry { get; private set; }

    /// <summary>Only with edits does the database hold the configuration.</summary>
    public ConfigurationStatements Configurations => new(cluster, work);

    public void OnCommitted(Action hint) => work.OnCommitted(hint);

    public void OnVisible(Action hint) => work.OnVisible(hint);

    public CommitWait Wait { get => work.Wait; set => work.Wait = value; }

    public void RetryAfter(Func<CancellationToken, Task<bool>> wait) => BeforeRetry = wait;

    public Task RequireTokenAsync(IDistributedSynchronizationHandle handle)
    {
        work.Token = handle.FencingToken;
        return _world.Breaks(Mutation.TokenUnchecked) ? Task.CompletedTask
            : !SchedulerStore.IsAlive(handle) ? throw new StoreGoneException("the session of the lock has ended")
            : EvaluationLock.RequireAsync(work, handle.FencingToken);
    }

    public async Task OfferMembershipAsync(MembershipChanged membership, Action stored)
    {
        if ((await work.ReadAsync<MembershipChanged>(NewestMembership))?.Generation >= membership.Generation)
        {
            return;
        }

        Wait = CommitWait.AfterRelease;
        if (await work.LockAsync<MembershipChanged>(NewestMembership) is not { } known || known.Generation < membership.Generation)
        {
            work.Write(NewestMembership, CloneMutations.AsStored(_world, membership));
            work.OnVisible(stored);
        }
    }

    public async Task<MembershipView> ReadMembershipAsync() =>
        await work.ReadAsync<MembershipChanged>(NewestMembership) is { } newest ? MembershipView.From(newest) : MembershipView.Empty;

    public async Task<long?> LockMembershipAsync() => _world.Breaks(Mutation.MembershipUnchecked)
        ? store.PlannedGeneration
        : (await work.LockAsync<MembershipChanged>(NewestMembership))?.Generation;

    public async Task<EvaluationState?> ReadEvaluationStateAsync()
    {
        MembershipChanged? newest = await work.ReadAsync<MembershipChanged>(NewestMembership);
        store.PlannedGeneration = newest?.Generation;
        store.Configuration.Replace(cluster.Configuration);
        return newest is null ? null : new EvaluationState(
            newest, work.Seen<MembershipChanged>(EvaluatedMembership), cluster.Configuration, work.Seen<string>(EvaluatedConfiguration));
    }

    /// <summary>Without edits no version is stored, and only a plan is checked against the newest.</summary>
    public Task<string?> ReadConfigurationDigestAsync(bool locks) => _world.HasEdits
        ? Configurations.ReadDigestAsync(locks)
        : Task.FromResult(work.Token is null ? null : cluster.Configuration.Digest);

    /// <summary>Without edits, a running service keeps its version until it stops.</summary>
    public Task<ImmutableDictionary<ServiceName, ServiceChange>> FindChangesAsync(
        ClusterConfiguration active, IEnumerable<ServiceRecord> records) => _world.HasEdits
        ? Configurations.FindChangesAsync(store.Differences, active, records)
        : Task.FromResult(ImmutableDictionary<ServiceName, ServiceChange>.Empty);

    public Task MarkEvaluatedAsync(MembershipChanged membership) => PutAsync(EvaluatedMembership, membership);

    public Task MarkEvaluatedAsync(ClusterConfiguration configuration) => PutAsync(EvaluatedConfiguration, configuration.Digest);

    public async Task<AttributeTable?> ReadAttributesAsync(ClusterConfiguration configuration) =>
        configuration.UsesAttributes ? CloneMutations.AsPlanned(cluster, await ReadAttributesAsync(locks: false)) : null;

    public async Task<AttributeTable> ReadAttributesAsync(bool locks) =>
        await (locks ? work.LockAsync<AttributeTable>(Attributes) : work.ReadAsync<AttributeTable>(Attributes)) ?? AttributeTable.Empty;

    public Task WriteAttributesAsync(AttributeTable table) => PutAsync(Attributes, table);

    public Task<IReadOnlyList<StoredService>> ReadAllAsync() => ReadScopeAsync(cluster.KnownServices);

    public async Task<IReadOnlyList<StoredService>> ReadScopeAsync(IEnumerable<ServiceName> names)
    {
        IReadOnlyList<StoredService> rows = await SelectAsync(record => names.Contains(record.Name) || record.Hold is not null);
        rows.ToList().ForEach(row => store.PlannedVersions[row.Record.Name] = row.Version);
        return rows;
    }

    public async Task<ImmutableArray<NodeLoad>> ReadLoadAsync(IEnumerable<ServiceName> except) =>
    [
        .. from row in await SelectAsync(record => !except.Contains(record.Name))
           let node = row.Record.Owner ?? row.Record.Hold?.Node
           where node is not null
           select new NodeLoad(node.GetValueOrDefault(), row.Record.OwnerIncarnation, 1),
    ];

    public Task<IReadOnlyList<StoredService>> ReadOnNodeAsync(NodeName node) =>
        SelectAsync(record => record.Owner == node || record.Hold?.Node == node);

    public Task<IReadOnlyList<StoredService>> ReadWithSuccessorAsync(NodeName node) =>
        SelectAsync(record => record.Successor?.Node == node);

    public Task<bool> HasUnsentOperationsAsync() => Task.FromResult(cluster.Store.Outbox.Any(row => row.Message is OperateService));

    public async Task<int> CountDeadlinesAsync() => (await SelectAsync(record => record.Pending is not null)).Count;

    public Task<IReadOnlyList<StoredService>> ReadOverdueAsync(DateTimeOffset now) => SelectAsync(record => record.Pending?.Deadline <= now
        && !cluster.Store.Outbox.Any(waiting => waiting.Message is OperateService order && order.Service == record.Name));

    public async Task<IReadOnlyList<StoredService>> LockAsync(IEnumerable<ServiceName> names, bool skipsLocked = false)
    {
        bool isPlan = work.Token is not null;
        List<StoredService> rows = [];
        foreach (ServiceName name in names.Order())
        {
            string key = ServiceRow.KeyOf(name);
            ServiceRow? row = isPlan && _world.Breaks(Mutation.RowsUnlocked) ? await work.ReadAsync<ServiceRow>(key)
                : !skipsLocked ? await work.LockAsync<ServiceRow>(key)
                : await work.TryLockAsync(key) ? work.Seen<ServiceRow>(key) : null;
            if (row is not null)
            {
                long version = isPlan && _world.Breaks(Mutation.VersionUnchecked) ? store.PlannedVersions[name] : row.Version;
                rows.Add(new StoredService(row.Record, version, null));
            }
        }
        return rows;
    }

    public async Task WriteAsync(IReadOnlyList<ServiceSaga> sagas)
    {
        await cluster.Store.ReachAsync(work);
        foreach ((NodeName node, Incarnation incarnation, object message) in SuccessorBatches.Of(sagas))
        {
            work.Send(cluster.QueueOf(node, incarnation), message);
            _ = message is PrepareStarts && _world.Breaks(Mutation.PreparedBeforeCommit)
                && cluster.Bus.Publish(work.Life.Host, new(cluster.QueueOf(node, incarnation), message));
        }

        foreach (ServiceSaga saga in sagas)
        {
            if (saga.Parked is { } reason)
            {
                _world.Violate($"{work.Life}: an invariant is broken: {reason}");
            }
            if (saga.IsChanged)
            {
                work.Write(ServiceRow.KeyOf(saga.Record.Name), new ServiceRow(Mutated(saga), saga.Stored.Version + 1));
            }
            foreach ((SagaInput input, ServiceRecord old, (ServiceRecord next, _, string why)) in saga.Steps)
            {
                _world.Tell($"{work.Life}: {old.Name} {old.State} -> {next.State}, owner {next.OwnerIncarnation}, "
                    + $"epoch {next.Epoch} ({input.Cause}): {why}");
            }
            saga.Effects.ToList().ForEach(Write);
        }
        foreach ((NodeName node, Incarnation incarnation, InspectNode query) in SearchBatches.Of(sagas))
        {
            work.Send(cluster.QueueOf(node, incarnation), query);
        }
    }

    public async Task<bool> OfferSequenceAsync(NodeName node, Incarnation incarnation, long sequence, DateTimeOffset now)
    {
        string key = $"inventory/{incarnation}";
        if ((await work.LockAsync<Tuple<long>>(key))?.Item1 >= sequence)
        {
            return false;
        }
        work.Write(key, Tuple.Create(sequence));
        return true;
    }

    public async Task<OperationRow?> FindCommandAsync(string requestId) =>
        await work.LockAsync<CommandRow>(CommandRow.KeyOf(requestId)) is { } row ? OperationOf(row) : null;

    public async Task<OperationRow> AddCommandAsync(OperationRow command)
    {
        if (await FindCommandAsync(command.RequestId) is { } known)
        {
            return known;
        }
        CommandIndex index = await work.LockAsync<CommandIndex>(CommandIndex.Key) ?? new CommandIndex([]);
        work.Write(CommandIndex.Key, new CommandIndex(index.RequestIds.Add(command.RequestId)));
        work.Write(CommandRow.KeyOf(command.RequestId), new CommandRow(
            command.RequestId, new ServiceName(command.Service), command.Command, command.Node is null ? null : new NodeName(command.Node),
            DateTimeOffset.FromUnixTimeMilliseconds(command.RequestedAt)));
        return command;
    }

    public async Task<IReadOnlyList<OperationRow>> ReadEarlierCommandsAsync(OperationRow command, int limit) =>
        [.. (await UntakenAsync(command.RequestedAt)).Where(row => row.Service == command.Service).Take(limit)];

    /// <summary>Takes no simulated time, because it follows the statement that locks the rows.</summary>
    public Task<IEnumerable<OperationRow>> ReadWaitingCommandsAsync(int limit) =>
        Task.FromResult(Untaken(work.Seen<CommandIndex>(CommandIndex.Key)).Take(limit));

    public async Task<bool> TakeCommandAsync(string requestId)
    {
        string key = CommandRow.KeyOf(requestId);
        if (await work.LockAsync<CommandRow>(key) is not { } row || OperationOf(row).State != OperationRow.Accepted)
        {
            return false;
        }
        work.Write(key, row with { IsTaken = true });
        return true;
    }

    public async Task<IReadOnlyList<OperationRow>> LockUntakenCommandsAsync(DateTimeOffset before, DateTimeOffset overdue, int limit) =>
        [.. (await UntakenAsync(before.ToUnixTimeMilliseconds())).Take(limit)];

    public async Task AnswerAsync(OperationRow command, Effect.Answer answer)
    {
        await FindCommandAsync(command.RequestId);
        Write(answer);
    }

    /// <summary>Results have no subscriber here.</summary>
    public Task PublishAsync(object message, string orderingKey)
    {
        if (message is IServiceCommand)
        {
            work.Send("scheduler", message);
        }
        return Task.CompletedTask;
    }

    private async Task PutAsync(string key, object row)
    {
        await cluster.Store.ReachAsync(work);
        work.Write(key, row);
    }

    private async Task<IReadOnlyList<StoredService>> SelectAsync(Func<ServiceRecord, bool> condition) =>
    [
        .. (await work.ReadAllAsync<ServiceRow>(cluster.KnownServices.Select(ServiceRow.KeyOf))).OfType<ServiceRow>()
            .Where(row => condition(row.Record)).Select(row => new StoredService(row.Record, row.Version, null)),
    ];

    private async Task<IEnumerable<OperationRow>> UntakenAsync(long before) =>
        Untaken(await work.ReadAsync<CommandIndex>(CommandIndex.Key)).Where(row => row.RequestedAt < before);

    private IEnumerable<OperationRow> Untaken(CommandIndex? index) =>
        (index?.RequestIds ?? []).Select(id => work.Seen<CommandRow>(CommandRow.KeyOf(id))).OfType<CommandRow>()
            .Where(row => row is { IsTaken: false, Answers: 0 }).Select(OperationOf).OrderBy(row => row.RequestedAt);

    private OperationRow OperationOf(CommandRow row) => new()
    {
        RequestId = row.RequestId,
        Service = row.Service.Value,
        Command = row.Kind,
        Node = row.Node?.Value,
        RequestedAt = row.RequestedAt.ToUnixTimeMilliseconds(),
        Result = row.Result.ToString(),
        State = _world.Breaks(Mutation.CommandTakenAgain) ? OperationRow.Accepted
            : row.Answers > 0 ? OperationRow.Answered
            : row.IsTaken ? OperationRow.Taken : OperationRow.Accepted,
    };

    private ServiceRecord Mutated(ServiceSaga saga) => saga switch
    {
        { Steps: [{ Input.Event: ServiceEvent.DeadlineDue }], Record.Pending.Attempt: > 2 }
            when _world.Breaks(Mutation.OwnerReplacedOnDeadline) && saga.Record.Journey is null or { RequestIds.IsEmpty: true } =>
            saga.Record with { State = ServiceState.Stopped, Owner = null, OwnerIncarnation = null, Pending = null, Journey = null },
        { Record.Successor.Withdrawal: not null } when _world.Breaks(Mutation.SuccessorForgotten) => saga.Record with { Successor = null },
        { Record.Successor: { } successor } when _world.Breaks(Mutation.NoReservedEpoch) && saga.Record.NewestEpoch == successor.Epoch =>
            saga.Record with { NewestEpoch = successor.Epoch - 1 },
        _ => _world.Breaks(Mutation.HoldForgotten) ? saga.Record with { Hold = null } : saga.Record,
    };

    private void Write(Effect effect)
    {
        switch (effect)
        {
            // Both a deadline and an inventory can cause a resend.
            case Effect.Operate { Command.Attempt: > 1 } when _world.Breaks(Mutation.DeadlineDoneWhenPublished):
                break;
            case Effect.Operate { Command: var order }:
                work.Send(cluster.QueueOf(order.Node, order.Incarnation), order);
                break;
            case Effect.Fence { Command: var order }:
                work.Send("quorum", order);
                break;
            case Effect.Answer answer when work.Seen<CommandRow>(CommandRow.KeyOf(answer.RequestId)) is { } row
                && (row.Answers == 0 || _world.Breaks(Mutation.AnswerUnchecked)):
                work.Write(CommandRow.KeyOf(row.RequestId), row with { Answers = row.Answers + 1, Result = answer.Result });
                _world.Tell($"{work.Life}: answers {answer.RequestId}: {answer.Result} {string.Join("; ", answer.Reasons)}");
                break;
        }
    }
}
