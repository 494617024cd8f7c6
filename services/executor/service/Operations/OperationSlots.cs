using Quorate.Hosting.Timing;

namespace Quorate.Executor.Service.Operations;

/// <summary>Limits concurrent work without letting hung agents hold up other services.</summary>
internal static class OperationSlots
{
    private static readonly TimeSpan SlowAfter = TimeSpan.FromSeconds(1);

    /// <summary>Runs work in a slot of <paramref name="limit"/>. Slow work moves to <paramref name="slow"/> if that has room.</summary>
    public static async Task RunAsync(
        SlotPool limit, SlotPool? slow, Func<Task> work, int priority, BootClock clock, CancellationToken cancellation,
        object? owner = null)
    {
        await limit.TakeAsync(priority, cancellation, owner);
        SlotPool held = limit;
        try
        {
            Task running = work();
            while (slow is not null && held != slow && !running.IsCompleted)
            {
                if (!await clock.WaitAsync(running, SlowAfter, CancellationToken.None) && slow.TryTake())
                {
                    held = slow;
                    limit.Release();
                }
            }

            await running;
        }
        finally
        {
            held.Release();
        }
    }
}
