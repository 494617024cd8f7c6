using Quorate.Contracts.V1;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Processes;
using Quorate.Rmtab.Service.Tables;

namespace Quorate.Rmtab.Service.Keeping;

/// <summary>Has the exports looked at whenever mountd's table changes, at each interval, and once more at the end.</summary>
internal sealed class TableWorker(
    RmtabSettings settings, SettingsReader reader, SystemTable table, ExportKeeper exports, IBusSender bus, TimeProvider time)
    : BackgroundService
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
        bool hasAsked = false;
        while (!stoppingToken.IsCancellationRequested)
        {
            TimeSpan interval = reader.PollInterval;
            using TableWatch watch = new(table, interval, time);
            while (interval == reader.PollInterval && !stoppingToken.IsCancellationRequested)
            {
                using IDisposable? round = LoopWatchdog.Watch("the check of the exports", 2 * interval);

                // Until the bus is there: whoever exported something before this program started has to tell it again.
                hasAsked = hasAsked || await bus.TryPublishAsync(new RequestRmtab { RequestedBy = settings.Node }, stoppingToken);
                // A file system that hangs is waited for once. Whoever looks at it stays there, and the next looks pass it by.
                await Task.WhenAny(exports.LookAsync(stoppingToken), Task.Delay(interval, time, stoppingToken));
                await watch.WaitAsync(stoppingToken);
            }
        }
    }
}
