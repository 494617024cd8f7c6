using System.Collections.Immutable;
using System.Text.Json;
using Dapper;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting.Locks;
using Quorate.Hosting.Outbox;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Attributes;
using Quorate.Scheduler.Core.Placement;
using Quorate.Scheduler.Service.Attributes;
using Quorate.Scheduler.Service.Configuration;
using Quorate.Scheduler.Service.Sagas;
using Quorate.Scheduler.Service.Status;

namespace Quorate.Scheduler.Service.Store;

/// <summary>The statements of <see cref="SqlSchedulerStore"/>.</summary>
internal sealed class SqlSchedulerTransaction(
    UnitOfWork work, ServiceCache services, MembershipCache memberships, DecisionWriter writer, ConfigurationHolder holder,
    ConfigurationLoader loader, ConfigurationDifferences differences, CancellationToken ct) : ISchedulerTransaction
{
    private const string NewestMembership = "SELECT document FROM scheduler_membership WHERE id = 1";

    private readonly List<RowUnreadableException> _unreadable = [];

    public long Sessions => work.Sessions;

    public IReadOnlyList<RowUnreadableException> Unreadable => _unreadable;

    private string IsNamed => work.Dialect.IsPostgreSql ? "name = ANY(@names)" : "name IN (SELECT value FROM json_each(@names))";

    public void OnCommitted(Action hint) => work.OnCommitted(hint);

    public void OnVisible(Action hint) => work.OnVisible(hint);

    public CommitWait Wait { get => work.Wait; set => work.Wait = value; }

    public void RetryAfter(Func<CancellationToken, Task<bool>> wait) => work.RetryAfter(wait);

    public Task RequireTokenAsync(IDistributedSynchronizationHandle handle) => work.RequireTokenAsync(handle);

    public async Task<MembershipView> ReadMembershipAsync() =>
        memberships.Parse(await SingleAsync<string>(NewestMembership))?.View ?? MembershipView.Empty;

    public Task<long?> LockMembershipAsync() =>
        SingleAsync<long?>($"SELECT generation FROM scheduler_membership WHERE id = 1{work.Dialect.ForUpdate}");

    public async Task<EvaluationState?> ReadEvaluationStateAsync()
    {
        (string? newest, string? evaluated, string? digest, long older) = await SingleAsync<(string?, string?, string?, long)>(
            $"""
            SELECT ({NewestMembership}), (SELECT document FROM scheduler_membership WHERE id = 2), evaluated,
                ({ConfirmationStore.OlderSchedulers})
            FROM scheduler_configuration_turn WHERE id = 1
            """);
        MembershipChanged? before = memberships.Parse(evaluated)?.Message;
        if (memberships.Parse(newest) is not { } current)
        {
            return null;
        }
        await loader.RefreshAsync(work, ct);
        return new EvaluationState(current.Message, before, holder.Current, digest) { HasOlderScheduler = older > 0 };
    }

    public async Task<string?> ReadConfigurationDigestAsync(bool locks)
    {
        if (locks)
        {
            await ConfigurationStore.TakeTurnAsync(work, ct);
        }
        return await ConfigurationStore.NewestDigestAsync(work, ct);
    }

    public Task<ImmutableDictionary<ServiceName, ServiceChange>> FindChangesAsync(
        ClusterConfiguration active, IEnumerable<ServiceRecord> records) => differences.FindAsync(work, active, records, ct);

    public Task MarkEvaluatedAsync(MembershipChanged membership) => MembershipStore.MarkEvaluatedAsync(work, membership, ct);

    public Task MarkEvaluatedAsync(ClusterConfiguration configuration) =>
        ConfigurationStore.MarkEvaluatedAsync(work, configuration.Digest, ct);

    public Task<AttributeTable?> ReadAttributesAsync(ClusterConfiguration configuration) =>
        AttributeStore.ReadAsync(work, configuration, ct);

    public Task<AttributeTable> ReadAttributesAsync(bool locks) => AttributeStore.ReadAsync(work, ct, locks);

    public Task WriteAttributesAsync(AttributeTable table) => AttributeStore.WriteAsync(work, table, ct);

    public Task<IReadOnlyList<StoredService>> ReadAllAsync() => services.ReadAllAsync(work, _unreadable.Add, ct);

    public Task<IReadOnlyList<StoredService>> ReadScopeAsync(IEnumerable<ServiceName> names) =>
        ServiceStore.SelectAsync(work, $"{IsNamed} OR held_on IS NOT NULL OR parked IS NOT NULL", Named(names), _unreadable.Add, ct);

    public async Task<ImmutableArray<NodeLoad>> ReadLoadAsync(IEnumerable<ServiceName> except) =>
    [
        .. (await work.Connection.QueryAsync<(string Node, string? Owner, long Count)>(new CommandDefinition(
            $"""
            SELECT COALESCE(owner, held_on), owner_incarnation, COUNT(*) FROM scheduler_service
            WHERE COALESCE(owner, held_on) IS NOT NULL AND NOT ({IsNamed}) GROUP BY 1, 2
            """,
            Named(except), work.Transaction, cancellationToken: ct)))
            .Select(row => new NodeLoad(new NodeName(row.Node), row.Owner is null ? null : new Incarnation(row.Owner), (int)row.Count)),
    ];

    public Task<IReadOnlyList<StoredService>> ReadOnNodeAsync(NodeName node) =>
        services.ReadAsync(work, ServiceStore.IsOnNode, new { node = node.Value }, _unreadable.Add, ct);

    public Task<IReadOnlyList<StoredService>> ReadWithSuccessorAsync(NodeName node) =>
        services.ReadAsync(work, "successor = @node", new { node = node.Value }, _unreadable.Add, ct);

    public async Task<int> CountDeadlinesAsync() =>
        (int)await SingleAsync<long>("SELECT COUNT(*) FROM scheduler_service WHERE deadline IS NOT NULL AND parked IS NULL");

    public async Task<bool> HasUnsentOperationsAsync() => await SingleAsync<long?>(
        $"SELECT id FROM scheduler_outbox WHERE is_parked = 0 AND message_type LIKE '%.{nameof(OperateService)},%' LIMIT 1") is not null;

    // A deadline beyond the longest timeout was set by a clock that was ahead.
    public Task<IReadOnlyList<StoredService>> ReadOverdueAsync(DateTimeOffset now) => services.ReadAsync(
        work,
        """
        (deadline <= @now OR deadline > @beyond) AND parked IS NULL
            AND NOT EXISTS (SELECT 1 FROM scheduler_outbox WHERE is_parked = 0 AND ordering_key = scheduler_service.name)
        """,
        new { now = now.ToUnixTimeMilliseconds(), beyond = (now + OperationTimeouts.ActionMax).ToUnixTimeMilliseconds() },
        _unreadable.Add,
        ct);

    public Task<IReadOnlyList<StoredService>> LockAsync(IEnumerable<ServiceName> names, bool skipsLocked = false)
    {
        string locking = skipsLocked ? work.Dialect.ForUpdateSkipLocked : work.Dialect.ForUpdate;
        return ServiceStore.SelectAsync(work, $"{IsNamed} ORDER BY name{locking}", Named(names), _unreadable.Add, ct);
    }

    public Task WriteAsync(IReadOnlyList<ServiceSaga> sagas) => writer.WriteAsync(work, sagas, ct);

    public Task<bool> OfferSequenceAsync(NodeName node, Incarnation incarnation, long sequence, DateTimeOffset now) =>
        InventorySequences.OfferAsync(work, node, incarnation, sequence, now, ct);

    public Task<OperationRow?> FindCommandAsync(string requestId) => OperationStore.FindAsync(work, requestId, ct);

    public Task<OperationRow> AddCommandAsync(OperationRow command)
    {
        // A command from HTTP has its row already, which keeps the name of the token.
        command.Author = work.Delivery?.User;
        return OperationStore.AddAsync(work, command, ct);
    }

    public Task<IReadOnlyList<OperationRow>> ReadEarlierCommandsAsync(OperationRow command, int limit) =>
        OperationStore.BeforeAsync(work, command, limit, ct);

    public Task<IEnumerable<OperationRow>> ReadWaitingCommandsAsync(int limit) => OperationStore.WaitingAsync(work, limit, ct);

    public Task<bool> TakeCommandAsync(string requestId) => OperationStore.TakeAsync(work, requestId, ct);

    public Task<IReadOnlyList<OperationRow>> LockUntakenCommandsAsync(DateTimeOffset before, DateTimeOffset overdue, int limit) =>
        OperationStore.NotTakenAsync(work, before, overdue, limit, ct);

    public Task AnswerAsync(OperationRow command, Effect.Answer answer) => command.IsForQuorum
        ? writer.AnswerAsync(work, new NodeName(command.Node ?? OperationRow.Cluster), answer, ct)
        : writer.AnswerAsync(work, new ServiceName(command.Service), answer, ct);

    public Task PublishAsync(object message, string orderingKey) => work.Outbox.PublishAsync(message, orderingKey);

    private Task<T?> SingleAsync<T>(string query) =>
        work.Connection.QuerySingleOrDefaultAsync<T>(new CommandDefinition(query, transaction: work.Transaction, cancellationToken: ct));

    private object Named(IEnumerable<ServiceName> named)
    {
        string[] names = [.. named.Select(name => name.Value)];
        return work.Dialect.IsPostgreSql ? new { names } : new { names = JsonSerializer.Serialize(names) };
    }
}
