using Quorate.Contracts.V1;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Timing;
using Quorate.Rmtab.Service.Tables;

namespace Quorate.Rmtab.Service.Keeping;

/// <summary>Has the exports looked at whenever mountd's table changes, at each interval, and once more at the end.</summary>
internal sealed class TableWorker(
    RmtabSettings settings, SettingsReader reader, SystemTable table, ExportKeeper exports, IBusSender bus, TimeProvider time,
    ILogger<TableWorker> logger) : BackgroundService
{
    /// <inheritdoc/>
    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken);
        await exports.LookAsync(cancellationToken);
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        (bool hasAsked, TimeSpan interval) = (false, reader.PollInterval);
        TableWatch watch = new(table, interval, time);
        try
        {
            // The wait is a part of the round, so that the watchdog also covers its access to the file system.
            await new PeriodicLoop("the check of the exports", time, logger) { WatchdogAllowance = () => 2 * reader.PollInterval }
                .RunAsync(RunRoundAsync, static _ => Task.CompletedTask, stoppingToken);
        }
        finally
        {
            watch.Dispose();
        }

        async Task RunRoundAsync(CancellationToken stop)
        {
            if (interval != reader.PollInterval)
            {
                watch.Dispose();
                watch = new(table, interval = reader.PollInterval, time);
            }

            // Until the bus is there: whoever exported something before this program started has to tell it again.
            hasAsked = hasAsked || await bus.TryPublishAsync(new RequestRmtab { RequestedBy = settings.Node }, stop);
            // A file system that hangs is waited for once. Whoever looks at it stays there, and the next looks pass it by.
            await Task.WhenAny(exports.LookAsync(stop), Task.Delay(interval, time, stop));
            await watch.WaitAsync(stop);
        }
    }
}
