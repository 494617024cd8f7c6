using System.Data.Common;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Quorate.Hosting.Settings;
using Quorate.Hosting.Telemetry;

namespace Quorate.Hosting.Database;

/// <summary>Reports PostgreSQL settings that can lose commits. Refusing such replication settings would stop healthy services.</summary>
internal sealed class ReplicationCheck(IDatabase database, QuorateOptions options, ILogger<ReplicationCheck> logger)
    : BackgroundService, IDegradation
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private volatile string? _problem;

    public IReadOnlyList<string> Degradations => _problem is { } problem ? [problem] : [];

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (database is not PostgresDatabase postgres)
        {
            return;
        }
        using PeriodicTimer timer = new(Interval);
        do
        {
            try
            {
                // In a pair, a primary without a standby commits alone on purpose, and the status reports the single copy.
                string? problem = await postgres.FindUnsafeSettingAsync(stoppingToken, options.BusNodesAreStandbys || options.IsWitness);
                if (problem is not null && problem != _problem)
                {
                    logger.UnsafeDatabaseSetting(problem);
                }
                _problem = problem;
            }
            catch (Exception failure) when (failure is DbException or TimeoutException or DatabaseForgetsException)
            {
                // The health endpoint reports the outage itself; the last result remains.
            }
        }
        while (await timer.WaitForNextTickAsync(stoppingToken));
    }
}
