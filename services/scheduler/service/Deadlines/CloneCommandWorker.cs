using System.Data.Common;
using Quorate.Hosting.Database;
using Quorate.Hosting.Logging;
using Quorate.Hosting.Outbox;
using Quorate.Hosting.Sagas;
using Quorate.Scheduler.Service.Sagas;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Deadlines;

/// <summary>Advances the open commands for whole clones when a part has its result. Any replica can continue any of them.</summary>
internal sealed class CloneCommandWorker(
    UnitOfWorkFactory units, CloneCommands commands, PartResults results, TimeProvider time, ILogger<CloneCommandWorker> logger)
    : BackgroundService
{
    private static readonly TimeSpan IdleInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan WaitInterval = TimeSpan.FromMilliseconds(500);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        OutageLog outage = new(logger, "Advancing commands for clones", time);
        for ((Task stored, bool isWaiting) = (results.Stored.Next, false); !stoppingToken.IsCancellationRequested;)
        {
            try
            {
                await results.Stored.WaitAsync(stored, isWaiting ? WaitInterval : IdleInterval, stoppingToken);
                (stored, isWaiting) = (results.Stored.Next, false);
                foreach (string requestId in await units.Create().RunAsync(OperationStore.OpenWithPartsAsync, stoppingToken))
                {
                    isWaiting |= await units.Create().RunAsync((work, ct) => commands.AdvanceAsync(work, requestId, ct), stoppingToken);
                }

                outage.Succeeded();
            }
            catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
            {
                return;
            }
            catch (Exception failure) when (failure is DbException or TimeoutException or DatabaseForgetsException
                or SagaConflictException or RowUnreadableException)
            {
                outage.Failed(failure).TickFailed(failure.Message);
            }
        }
    }
}
