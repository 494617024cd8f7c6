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

namespace Quorate.Scheduler.Service.Store;

/// <summary>The statements of one transaction. Services are returned in name order. Nothing here decides anything.</summary>
internal interface ISchedulerTransaction
{
    /// <inheritdoc cref="Hosting.Outbox.UnitOfWork.Sessions"/>
    long Sessions { get; }

    /// <summary>The service rows that reads have left out so far.</summary>
    IReadOnlyList<RowUnreadableException> Unreadable { get; }

    /// <inheritdoc cref="Hosting.Outbox.UnitOfWork.OnCommitted"/>
    void OnCommitted(Action hint);

    /// <inheritdoc cref="UnitOfWork.OnVisible"/>
    void OnVisible(Action hint);

    /// <inheritdoc cref="UnitOfWork.Wait"/>
    CommitWait Wait { get; set; }

    /// <inheritdoc cref="Hosting.Outbox.UnitOfWork.RetryAfter"/>
    void RetryAfter(Func<CancellationToken, Task<bool>> wait);

    /// <inheritdoc cref="Hosting.Outbox.UnitOfWork.RequireTokenAsync"/>
    Task RequireTokenAsync(IDistributedSynchronizationHandle handle);

    Task<MembershipView> ReadMembershipAsync();

    /// <summary>Locks the newest membership and returns its generation.</summary>
    Task<long?> LockMembershipAsync();

    /// <summary>Null before the first membership. Activates a newer configuration in this process.</summary>
    Task<EvaluationState?> ReadEvaluationStateAsync();

    /// <summary>The active configuration's digest. With <paramref name="locks"/>, it stays active until the commit.</summary>
    Task<string?> ReadConfigurationDigestAsync(bool locks);

    /// <inheritdoc cref="Configuration.ConfigurationDifferences.FindAsync"/>
    Task<ImmutableDictionary<ServiceName, ServiceChange>> FindChangesAsync(ClusterConfiguration active, IEnumerable<ServiceRecord> records);

    Task MarkEvaluatedAsync(MembershipChanged membership);

    Task MarkEvaluatedAsync(ClusterConfiguration configuration);

    /// <summary>Null if the configuration has no use for them.</summary>
    Task<AttributeTable?> ReadAttributesAsync(ClusterConfiguration configuration);

    /// <summary>With <paramref name="locks"/>, no other transaction changes them until the commit.</summary>
    Task<AttributeTable> ReadAttributesAsync(bool locks);

    /// <inheritdoc cref="Attributes.AttributeStore.WriteAsync"/>
    Task WriteAttributesAsync(AttributeTable table);

    Task<IReadOnlyList<StoredService>> ReadAllAsync();

    /// <summary>The named services, and all held or parked ones.</summary>
    Task<IReadOnlyList<StoredService>> ReadScopeAsync(IEnumerable<ServiceName> names);

    /// <summary>Counts the owned and held services per node.</summary>
    Task<ImmutableArray<NodeLoad>> ReadLoadAsync(IEnumerable<ServiceName> except);

    /// <summary>The services that a node owns or holds.</summary>
    Task<IReadOnlyList<StoredService>> ReadOnNodeAsync(NodeName node);

    /// <summary>The services whose successor is this node.</summary>
    Task<IReadOnlyList<StoredService>> ReadWithSuccessorAsync(NodeName node);

    /// <summary>The number of services that have a pending operation and are not parked.</summary>
    Task<int> CountDeadlinesAsync();

    /// <summary>True while an operation for any node waits in the outbox.</summary>
    Task<bool> HasUnsentOperationsAsync();

    /// <summary>The services whose deadline has passed, unless they are parked or have a message in the outbox.</summary>
    Task<IReadOnlyList<StoredService>> ReadOverdueAsync(DateTimeOffset now);

    /// <summary>Locks rows in name order, which avoids deadlocks (rule S12).</summary>
    Task<IReadOnlyList<StoredService>> LockAsync(IEnumerable<ServiceName> names, bool skipsLocked = false);

    /// <summary>Writes the records, history and messages of sagas whose rows are locked.</summary>
    Task WriteAsync(IReadOnlyList<ServiceSaga> sagas);

    /// <inheritdoc cref="InventorySequences.OfferAsync"/>
    Task<bool> OfferSequenceAsync(NodeName node, Incarnation incarnation, long sequence, DateTimeOffset now);

    Task<OperationRow?> FindCommandAsync(string requestId);

    /// <inheritdoc cref="OperationStore.AddAsync"/>
    Task<OperationRow> AddCommandAsync(OperationRow command);

    /// <inheritdoc cref="OperationStore.BeforeAsync"/>
    Task<IReadOnlyList<OperationRow>> ReadEarlierCommandsAsync(OperationRow command, int limit);

    /// <inheritdoc cref="OperationStore.WaitingAsync"/>
    Task<IEnumerable<OperationRow>> ReadWaitingCommandsAsync(int limit);

    /// <inheritdoc cref="OperationStore.TakeAsync"/>
    Task<bool> TakeCommandAsync(string requestId);

    /// <inheritdoc cref="OperationStore.NotTakenAsync"/>
    Task<IReadOnlyList<OperationRow>> LockUntakenCommandsAsync(DateTimeOffset before, DateTimeOffset overdue, int limit);

    /// <summary>Stores and publishes a command's result, unless it has one.</summary>
    Task AnswerAsync(OperationRow command, Effect.Answer answer);

    /// <summary>Publishes through the outbox.</summary>
    Task PublishAsync(object message, string orderingKey);
}
