using System.Diagnostics;

namespace Quorate.Cli.Setup;

/// <summary>Bounded waits for servers that are starting.</summary>
internal static class Retry
{
    private static readonly TimeSpan TimeMax = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>Repeats an attempt until it returns true, also after transient failures.</summary>
    /// <param name="awaited">Completes "waiting for ...".</param>
    /// <param name="attempt">Must be safe to repeat.</param>
    /// <param name="cancellation">Ends the wait.</param>
    /// <param name="timeMax">Replaces the default of five minutes.</param>
    public static async Task UntilAsync(string awaited, Func<Task<bool>> attempt, CancellationToken cancellation, TimeSpan? timeMax = null)
    {
        Stopwatch waited = Stopwatch.StartNew();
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
            catch (Exception failure) when (SetupException.IsExpected(failure) && failure is not SetupException { IsTransient: false })
            {
                reason = $": {failure.Message}";
            }

            if (waited.Elapsed > nextReport)
            {
                Console.WriteLine($"  still waiting for {awaited}{reason}");
                nextReport = waited.Elapsed + ReportInterval;
            }

            await Task.Delay(Pause, cancellation);
        }

        throw new SetupException($"timed out waiting for {awaited}{reason}. See journalctl --unit 'quorate-*'");
    }

    /// <summary>Repeats a request until it does not fail.</summary>
    public static async Task<T> GetAsync<T>(string awaited, Func<Task<T?>> request, CancellationToken cancellation) where T : class
    {
        T? result = null;
        await UntilAsync(awaited, async () => (result = await request()) is not null, cancellation);
        return result!; // the wait ends only with a result
    }
}
