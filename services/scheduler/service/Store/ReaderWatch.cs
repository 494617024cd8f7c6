using System.Data.Common;
using Dapper;
using Quorate.Hosting.Database;
using Quorate.Hosting.Timing;

namespace Quorate.Scheduler.Service.Store;

/// <summary>Calls the superuser's function that limits SQL readers and ends their harmful sessions, if the database has it.</summary>
internal sealed class ReaderWatch(IDatabase database, TimeProvider time, ILogger<ReaderWatch> logger) : BackgroundService
{
    /// <summary>Well below the timeout of a statement that waits for a reader's lock.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan IntervalWithoutReaders = TimeSpan.FromSeconds(30);

    private bool _hasReaders;

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => !database.Dialect.IsPostgreSql ? Task.CompletedTask
        : new PeriodicLoop("Limiting SQL readers", time, logger) { LogFailure = Log.ReadersNotLimited }.RunAsync(
            LimitAsync, token => Task.Delay(_hasReaders ? Interval : IntervalWithoutReaders, time, token), stoppingToken);

    private async Task LimitAsync(CancellationToken ct)
    {
        await using DbConnection connection = await database.OpenAsync(ct);
        Task<bool> AskAsync(string query) => connection.ExecuteScalarAsync<bool>(new CommandDefinition(query, cancellationToken: ct));
        _hasReaders = await AskAsync("SELECT to_regproc('pg_catalog.quorate_limit_readers') IS NOT NULL")
            && await AskAsync("SELECT pg_catalog.quorate_limit_readers()");
    }
}
