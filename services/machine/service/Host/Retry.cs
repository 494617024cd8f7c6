namespace Quorate.Machine.Service.Host;

/// <summary>Bounded waits for servers that are starting.</summary>
internal static class Retry
{
    private static readonly TimeSpan TimeMax = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>Repeats an attempt until it returns true, also after transient failures.</summary>
    /// <param name="awaited">Completes "waiting for ...".</param>
    /// <param name="attempt">Must be safe to repeat.</param>
    public static async Task UntilAsync(
        string awaited, Func<Task<bool>> attempt, LocalMachine machine, TimeSpan? timeMax = null, TimeSpan? pause = null)
    {
        Moment waited = machine.Mark();
        TimeSpan nextReport = ReportInterval;
        string reason = "";
        while (waited.Elapsed < (timeMax ?? TimeMax))
        {
            try
            {
                reason = "";
                if (await attempt())
                {
                    return;
                }
            }
            catch (Exception failure) when (Failure.IsExpected(failure) && failure is not SetupException { IsTransient: false })
            {
                reason = $": {failure.Message}";
            }

            if (waited.Elapsed > nextReport)
            {
                machine.Host.Log(LogEvent.Progress, $"  still waiting for {awaited}{reason}");
                nextReport = waited.Elapsed + ReportInterval;
            }

            await machine.DelayAsync(pause ?? Pause);
        }

        throw new SetupException($"timed out waiting for {awaited}{reason}. See journalctl --unit 'quorate-*'");
    }

    /// <summary>Repeats a request until it does not fail.</summary>
    public static async Task<T> GetAsync<T>(string awaited, Func<Task<T?>> request, LocalMachine machine) where T : class
    {
        T? result = null;
        await UntilAsync(awaited, async () => (result = await request()) is not null, machine);
        return result!; // the wait ends only with a result
    }

    /// <summary>Repeats a step until it does not fail.</summary>
    public static Task DoAsync(string awaited, Func<Task> step, LocalMachine machine, TimeSpan? timeMax = null) =>
        UntilAsync(awaited, async () =>
        {
            await step();
            return true;
        }, machine, timeMax);
}
