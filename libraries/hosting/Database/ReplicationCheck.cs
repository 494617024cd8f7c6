using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Quorate.Hosting.Settings;
using Quorate.Hosting.Telemetry;
using Quorate.Hosting.Timing;

namespace Quorate.Hosting.Database;

/// <summary>Reports PostgreSQL settings that can lose commits. Refusing such replication settings would stop healthy services.</summary>
internal sealed class ReplicationCheck(IDatabase database, QuorateOptions options, ILogger<ReplicationCheck> logger)
    : BackgroundService, IDegradation
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private volatile string? _problem;

    public IReadOnlyList<string> Degradations => _problem is { } problem ? [problem] : [];

    // The health endpoint reports an outage itself, and the last result remains.
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => database is not PostgresDatabase postgres ? Task.CompletedTask
        : new PeriodicLoop(TimeProvider.System) { LogFailure = static (_, _) => { } }
            .EveryAsync(Interval, token => CheckAsync(postgres, token), stoppingToken);

    private async Task CheckAsync(PostgresDatabase postgres, CancellationToken cancellationToken)
    {
        // In a pair, a primary without a standby commits alone on purpose, and the status reports the single copy.
        string? problem = await postgres.FindUnsafeSettingAsync(cancellationToken, options.BusNodesAreStandbys || options.IsWitness);
        if (problem is not null && problem != _problem)
        {
            logger.UnsafeDatabaseSetting(problem);
        }
        _problem = problem;
    }
}
