using Quorate.Hosting.Timing;

namespace Quorate.Machine.Service.Engines.Etcd;

/// <summary>Raises the alarm of this process when a key changes, and for as long as the keys cannot be watched.</summary>
internal static class EtcdAlarm
{
    /// <param name="store">Returns the member and the scope to watch; null if there is none.</param>
    public static Task RunAsync(Func<EtcdCluster?> store, LocalMachine machine) =>
        Loops.RunAsync(() => WatchAsync(store, machine), machine.Host.Time, machine.Cancellation);

    private static async Task<TimeSpan> WatchAsync(Func<EtcdCluster?> store, LocalMachine machine)
    {
        try
        {
            await (store()?.Client.WatchAsync(machine.Alarm.Raise) ?? Task.CompletedTask);
        }
        catch (Exception failure) when (Failure.IsExpected(failure) || failure is OperationCanceledException)
        {
            // The check of etcd reports the cause.
            machine.Alarm.Raise();
        }

        return Alarm.Duration / 5;
    }
}
