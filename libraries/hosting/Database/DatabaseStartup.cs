using System.Data.Common;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Quorate.Hosting.Logging;

namespace Quorate.Hosting.Database;

/// <summary>Brings all tables up to date before the rest of the host starts. A database that is away is waited for, within bounds.</summary>
internal sealed class DatabaseStartup(
    IDatabase database, IEnumerable<MigrationSet> sets, TimeProvider time, ILogger<DatabaseStartup> logger) : IHostedService
{
    private static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        long begun = time.GetTimestamp();
        bool isTold = false;
        OutageLog outage = new(logger, "Startup", time);
        while (true)
        {
            try
            {
                await WaitForUnsupportedProcessesAsync(begun, cancellationToken);
                foreach (MigrationSet set in sets.Where(set => !set.IsPostgreSqlOnly || database.Dialect.IsPostgreSql))
                {
                    await database.MigrateAsync(set.Owner, set.Statements, cancellationToken);
                }
                outage.Succeeded();
                return;
            }
            // PgBouncer reports an unavailable server as a protocol violation, 08P01.
            catch (Exception failure) when (failure is DbException { IsTransient: true } or DbException { SqlState: "08P01" } or TimeoutException
                && time.GetElapsedTime(begun) < LongestWait)
            {
                if (!isTold)
                {
                    // The configuration in force is in there, and nobody goes on without it.
                    logger.ConfigurationUnreachable();
                    isTold = true;
                }
                outage.Failed(failure.Message)
                    .DatabaseNotReady(failure.Message, (LongestWait - time.GetElapsedTime(begun)).TotalSeconds);
                await Task.Delay(RetryInterval, time, cancellationToken);
            }
        }
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Waits, because a process that has just been stopped still counts as running.</summary>
    private async Task WaitForUnsupportedProcessesAsync(long begun, CancellationToken cancellationToken)
    {
        bool isReplica = sets.Any(set => set.Owner == "quorum");
        OutageLog refusal = new(logger, "Startup", time);
        while (database.Dialect.IsPostgreSql
            && await UnsupportedProcesses.FindAsync(database, isReplica, time, cancellationToken) is { } running)
        {
            string reason = $"Quorate 0.4.0 or older is still running ({running}): install 0.5.0 first, and restart every process with it";
            if (time.GetElapsedTime(begun) >= LongestWait)
            {
                throw new NotSupportedException(reason);
            }
            refusal.Failed(reason).MigrationPostponed(reason);
            await Task.Delay(RetryInterval, time, cancellationToken);
        }
        refusal.Succeeded();
    }
}
