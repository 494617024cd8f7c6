using System.Data.Common;
using System.Text.Json;
using Dapper;
using Quorate.Contracts;
using Quorate.Hosting.Outbox;
using Quorate.Hosting.Sagas;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Service.Health;

namespace Quorate.Scheduler.Service.Store;

/// <summary>The rows of the services. The document is the record; the columns beside it serve queries.</summary>
internal static class ServiceStore
{
    /// <summary>Selects the services that the node <c>@node</c> owns or may still run (rule S11).</summary>
    public const string IsOnNode = "owner = @node OR held_on = @node";

    private const string Columns = "id, name, version, document, parked, trace";

    private const string Written = "id, name, state, owner, owner_incarnation, last_owner, epoch#, flags, restarts#, since#, reason, "
        + "deadline#, retry_at#, awaits_transition#, held_on, document, version#, parked, trace, verdict, verdict_version#, "
        + "successor";

    /// <summary>The id a service's saga has in every process.</summary>
    public static Guid IdOf(ServiceName name) => DeterministicGuid.From(name.Value);

    /// <summary>Locks one row to the end of the transaction and reads it; null when there is none.</summary>
    public static async Task<StoredService?> LockAsync(UnitOfWork uow, Guid id, CancellationToken ct) =>
        (await SelectAsync(uow, $"id = @id{uow.Dialect.ForUpdate}", new { id = Key(id) }, static broken => throw broken, ct))
            .SingleOrDefault();

    /// <summary>The readable rows that meet an SQL condition, in name order.</summary>
    public static async Task<IReadOnlyList<StoredService>> SelectAsync(
        UnitOfWork uow, string condition, object? values, Action<RowUnreadableException> unreadable, CancellationToken ct) =>
        Readable(
            await uow.Connection.QueryAsync<Row>(new CommandDefinition(
                $"SELECT {Columns} FROM scheduler_service WHERE {condition}", values, uow.Transaction, cancellationToken: ct)),
            unreadable);

    /// <summary>Every row that can be read, unlocked, in the order of names; <paramref name="unreadable"/> hears of each of the others.</summary>
    public static Task<IReadOnlyList<StoredService>> ReadAllAsync(
        UnitOfWork uow, Action<RowUnreadableException> unreadable, CancellationToken ct) => SelectAsync(uow, "1 = 1", null, unreadable, ct);

    public static List<StoredService> Readable(IEnumerable<Row> rows, Action<RowUnreadableException> unreadable)
    {
        List<StoredService> services = [];
        foreach (Row row in rows)
        {
            try
            {
                services.Add(StoredService.From(row)!); // a row is there
            }
            catch (RowUnreadableException broken)
            {
                unreadable(broken);
            }
        }
        // Sorted here: the two databases compare text differently.
        services.Sort(static (left, right) => left.Record.Name.CompareTo(right.Record.Name));
        return services;
    }

    /// <summary>One row, unlocked; null when there is none.</summary>
    public static async Task<StoredService?> ReadAsync(DbConnection connection, ServiceName name, CancellationToken ct) =>
        StoredService.From(await connection.QuerySingleOrDefaultAsync<Row>(new CommandDefinition(
            $"SELECT {Columns} FROM scheduler_service WHERE name = @name", new { name = name.Value }, cancellationToken: ct)));

    /// <summary>Adds the rows of new services. Existing rows are left unchanged.</summary>
    public static Task AddAsync(UnitOfWork uow, IEnumerable<ServiceRecord> records, CancellationToken ct)
    {
        SqlBatch batch = new(uow);
        batch.Insert(
            "scheduler_service", Written, records.Select(record => Values(new StoredService(record, 0, null))), "(id) DO NOTHING");
        return batch.ExecuteAsync(ct);
    }

    /// <summary>Writes each service over the version it was loaded at.</summary>
    public static void Update(SqlBatch batch, IEnumerable<StoredService> services) => batch.Add(
        """
        UPDATE scheduler_service AS s SET state = r.state, owner = r.owner, owner_incarnation = r.owner_incarnation,
            last_owner = r.last_owner, epoch = r.epoch, flags = r.flags, restarts = r.restarts, since = r.since, reason = r.reason,
            deadline = r.deadline, retry_at = r.retry_at, awaits_transition = r.awaits_transition, held_on = r.held_on,
            document = r.document, version = s.version + 1, parked = r.parked, trace = r.trace,
            verdict = r.verdict, verdict_version = s.version + 1, successor = r.successor, successor_version = s.version + 1
        FROM {rows} WHERE s.id = r.id AND s.version = r.version
        """,
        Written,
        services.Select(Values));

    private static string Key(Guid id) => id.ToString("D");

    private static object?[] Values(StoredService service)
    {
        ServiceRecord record = service.Record;
        return
        [
            Key(IdOf(record.Name)), record.Name.Value, SchedulerJson.TextOf(record.State), record.Owner?.Value,
            record.OwnerIncarnation?.Value, record.LastOwner?.Value, record.Epoch, string.Join(',', Flags(record)), (long)record.Restarts,
            record.Since.ToUnixTimeMilliseconds(), SchedulerJson.Storable(IncompleteServices.StatusReason(record)),
            record.Pending?.Deadline.ToUnixTimeMilliseconds(), record.RetryAt?.ToUnixTimeMilliseconds(), record.AwaitsTransition ? 1L : 0L,
            record.Hold?.Node.Value, JsonSerializer.Serialize(record, SchedulerJson.Options), service.Version,
            service.Parked is { } parked ? SchedulerJson.Storable(parked) : null, service.Trace,
            StoredVerdicts.Of(service), service.Version, record.Successor?.Node.Value,
        ];
    }

    /// <summary>The flags every interface shows.</summary>
    public static IReadOnlyList<string> Flags(ServiceRecord record)
    {
        List<string> flags = [];
        if (record.IsFrozen)
        {
            flags.Add("frozen");
        }
        if (record.IsPartial)
        {
            flags.Add("partial");
        }
        if (IncompleteServices.FlagReason(record) is not null)
        {
            flags.Add("incomplete");
        }
        if (record.Hold is not null)
        {
            flags.Add("held");
        }
        if (record.IsFlapping)
        {
            flags.Add("flapping");
        }
        if (record.FailedMigration is { Rounds: > 0 })
        {
            flags.Add("migration-failed");
        }
        if (record.NoSuccessor is not null)
        {
            flags.Add("no-successor");
        }
        if (record.Pending is { IsWaiting: true, AwaitsFencing: false })
        {
            flags.Add("slow-stop");
        }
        if (record.Bans is not null)
        {
            flags.Add("banned");
        }
        return flags;
    }

    /// <summary>A row as Dapper reads it.</summary>
    internal sealed class Row
    {
        public string Id { get; set; } = "";

        public string Name { get; set; } = "";

        public long Version { get; set; }

        public string Document { get; set; } = "";

        public long Hash { get; set; }

        public string? Parked { get; set; }

        public string? Trace { get; set; }
    }
}
