using System.Collections.Concurrent;
using Dapper;
using Quorate.Contracts;
using Quorate.Hosting.Outbox;
using Quorate.Scheduler.Core;

namespace Quorate.Scheduler.Service.Store;

/// <summary>Reads many service rows, transferring and parsing only the documents that changed since the last read.</summary>
/// <remarks>
/// Every read queries the database. Documents are compared by hash, not by version, because a restore or a manual repair can give one
/// version two contents. There is one entry per row, and rows are never deleted.
/// </remarks>
internal sealed class ServiceCache
{
    private const string Columns = "name, version, parked, trace, hashtextextended(document, 0) AS hash";

    private readonly ConcurrentDictionary<string, (long Hash, ServiceRecord Record)> _records = new(StringComparer.Ordinal);

    /// <summary>All readable rows, unlocked, in name order.</summary>
    public Task<IReadOnlyList<StoredService>> ReadAllAsync(
        UnitOfWork work, Action<RowUnreadableException> unreadable, CancellationToken ct) => ReadAsync(work, "1 = 1", null, unreadable, ct);

    /// <summary>The readable rows that meet an SQL condition.</summary>
    public async Task<IReadOnlyList<StoredService>> ReadAsync(
        UnitOfWork work, string condition, object? values, Action<RowUnreadableException> unreadable, CancellationToken ct)
    {
        if (!work.Dialect.IsPostgreSql)
        {
            return await ServiceStore.SelectAsync(work, condition, values, unreadable, ct);
        }
        List<StoredService> services = [];
        List<string> changed = [];
        foreach (ServiceStore.Row row in await QueryAsync($"SELECT {Columns} FROM scheduler_service WHERE {condition}", values))
        {
            if (_records.TryGetValue(row.Name, out (long Hash, ServiceRecord Record) known) && known.Hash == row.Hash)
            {
                services.Add(new StoredService(known.Record, row.Version, row.Parked) { Trace = row.Trace });
            }
            else
            {
                changed.Add(row.Name);
            }
        }
        if (changed.Count > 0)
        {
            Dictionary<ServiceName, ServiceStore.Row> rows = (await QueryAsync(
                $"SELECT {Columns}, document FROM scheduler_service WHERE name = ANY(@names)", new { names = changed.ToArray() }))
                .ToDictionary(row => new ServiceName(row.Name));
            foreach (StoredService service in ServiceStore.Readable(rows.Values, unreadable))
            {
                _records[service.Record.Name.Value] = (rows[service.Record.Name].Hash, service.Record);
                services.Add(service);
            }
        }
        services.Sort(static (left, right) => left.Record.Name.CompareTo(right.Record.Name));
        return services;

        Task<IEnumerable<ServiceStore.Row>> QueryAsync(string query, object? parameters) =>
            work.Connection.QueryAsync<ServiceStore.Row>(new CommandDefinition(query, parameters, work.Transaction, cancellationToken: ct));
    }
}
