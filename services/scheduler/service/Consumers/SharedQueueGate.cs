using System.Data.Common;
using Dapper;
using Quorate.Contracts;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Database;
using Quorate.Hosting.Timing;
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

    private bool _wasCutOff;

    /// <summary>A scheduler whose confirmation is fresh is not cut off.</summary>
    private TimeSpan Pause => recorder.FreshFor is var fresh && fresh > Round && !_wasCutOff ? fresh : Round;

    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        new PeriodicLoop(time) { PausesFirst = true }.RunAsync(CheckAsync, ct => Task.Delay(Pause, time, ct), stoppingToken);

    private async Task CheckAsync(CancellationToken ct)
    {
        bool isCutOff = reports.ConfirmingFor() > LagMin && recorder.Freshness != Freshness.Fresh && !await CanReadAsync(ct);
        ct.ThrowIfCancellationRequested();
        if (isCutOff && !_wasCutOff)
        {
            logger.QueuesLeft();
            await bus.SuspendAsync([SchedulerHost.Queue, SchedulerHost.HintQueue], Round, ct);
        }
        else if (_wasCutOff && !isCutOff)
        {
            bus.Resume();
        }
        _wasCutOff = isCutOff;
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
