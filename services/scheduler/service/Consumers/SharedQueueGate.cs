using System.Data.Common;
using Dapper;
using Quorate.Contracts;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Database;
using Quorate.Scheduler.Service.Status;

namespace Quorate.Scheduler.Service.Consumers;

/// <summary>Leaves the shared queues to the other schedulers while only this one cannot reach the database.</summary>
/// <remarks>It would otherwise keep its share of the commands and results until its path works again.</remarks>
internal sealed class SharedQueueGate(
    BusHostedService bus, QuorumReports reports, ConfirmationRecorder recorder, IDatabase database, TimeProvider time,
    ILogger<SharedQueueGate> logger) : BackgroundService
{
    private static readonly TimeSpan Round = TimeSpan.FromSeconds(1);

    /// <summary>After a failover, the quorum replicas can find the new primary a little earlier.</summary>
    private static readonly TimeSpan LagMin = TimeSpan.FromSeconds(5);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        bool wasCutOff = false;
        while (!stoppingToken.IsCancellationRequested)
        {
            await Task.Delay(Round, time, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            bool isCutOff = reports.ConfirmingFor() > LagMin && recorder.Freshness != Freshness.Fresh && !await CanReadAsync(stoppingToken)
                && !stoppingToken.IsCancellationRequested;
            if (isCutOff && !wasCutOff)
            {
                logger.QueuesLeft();
                await bus.SuspendAsync([SchedulerHost.Queue, SchedulerHost.HintQueue], Round, stoppingToken);
            }
            else if (wasCutOff && !isCutOff && !stoppingToken.IsCancellationRequested)
            {
                bus.Resume();
            }

            wasCutOff = isCutOff;
        }
    }

    /// <summary>A slow disk also leaves the recorder behind, but on every scheduler.</summary>
    private async Task<bool> CanReadAsync(CancellationToken ct)
    {
        try
        {
            await using DbConnection connection = await database.OpenAsync(ct);
            await connection.ExecuteAsync(new CommandDefinition("SELECT 1", cancellationToken: ct));
            return true;
        }
        catch (Exception failure)
            when (failure is DbException or TimeoutException or DatabaseForgetsException or OperationCanceledException)
        {
            return false;
        }
    }
}
