using Quorate.Hosting.Outbox;
using Quorate.Hosting.Sagas;
using Quorate.Hosting.Timing;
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

    private Task _stored = results.Stored.Next;
    private bool _isWaiting;

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => new PeriodicLoop("Advancing commands for clones", time, logger)
    {
        PausesFirst = true,
        IsOutage = static failure => PeriodicLoop.IsDatabaseOutage(failure) || failure is SagaConflictException or RowUnreadableException,
        LogFailure = Log.TickFailed,
    }.RunAsync(AdvanceAsync, ct => results.Stored.WaitAsync(_stored, _isWaiting ? WaitInterval : IdleInterval, ct), stoppingToken);

    private async Task AdvanceAsync(CancellationToken ct)
    {
        (_stored, _isWaiting) = (results.Stored.Next, false);
        foreach (string requestId in await units.Create().RunAsync(OperationStore.OpenWithPartsAsync, ct))
        {
            _isWaiting |= await units.Create().RunAsync((work, token) => commands.AdvanceAsync(work, requestId, token), ct);
        }
    }
}
