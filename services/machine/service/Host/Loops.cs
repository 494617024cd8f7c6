using System.Runtime.CompilerServices;
using Quorate.Hosting.Processes;

namespace Quorate.Machine.Service.Host;

/// <summary>Runs the periodic loops of the machine service. Each loop runs a round first, and then pauses.</summary>
internal static class Loops
{
    private static readonly TimeSpan LongStepMax = TimeSpan.FromMinutes(30);

    /// <summary>Runs rounds until cancelled. An exception from a round ends the loop.</summary>
    /// <param name="round">Returns the pause before the next round.</param>
    /// <param name="watchdog">The arguments of <see cref="LoopWatchdog.Watch"/> for a round and its pause; null for no limit.</param>
    /// <param name="isDone">Ends the loop earlier.</param>
    public static async Task RunAsync(
        Func<Task<TimeSpan>> round, TimeProvider time, CancellationToken cancellation,
        (string Work, TimeSpan Longer)? watchdog = null, Func<bool>? isDone = null)
    {
        while (!cancellation.IsCancellationRequested && isDone?.Invoke() != true)
        {
            using IDisposable? watched = watchdog is var (work, longer) ? LoopWatchdog.Watch(work, longer) : null;
            await Task.Delay(await round(), time, cancellation)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }
    }

    /// <summary>Repeats a step. An expected failure is logged once and raises the alarm, but does not end the loop.</summary>
    /// <param name="isLong">The step can include repairs, so the watchdog allows it more time than any repair takes.</param>
    /// <param name="isDone">Ends the loop earlier.</param>
    /// <param name="calmPause">Replaces the pause while there is no alarm.</param>
    public static Task RepeatAsync(
        Func<Task> step, TimeSpan pause, LocalMachine machine, bool isLong = false, Func<bool>? isDone = null,
        TimeSpan? calmPause = null, [CallerArgumentExpression(nameof(step))] string name = "")
    {
        string? lastFailure = null;
        return RunAsync(RoundAsync, machine.Host.Time, machine.Cancellation, (name, isLong ? LongStepMax : pause), isDone);

        async Task<TimeSpan> RoundAsync()
        {
            try
            {
                await step();
                lastFailure = null;
                if (calmPause is { } calm)
                {
                    await machine.Alarm.PauseAsync(pause, calm, machine.Cancellation);
                    return TimeSpan.Zero;
                }
            }
            catch (OperationCanceledException) when (machine.Cancellation.IsCancellationRequested)
            {
                // The loop ends next.
            }
            catch (Exception failure) when (Failure.IsExpected(failure))
            {
                if (failure.Message != lastFailure)
                {
                    machine.Host.Log(LogEvent.Warning, $"a check or repair failed, and will be repeated: {failure.Message}");
                }

                lastFailure = failure.Message;
                machine.Alarm.Raise();
            }

            return pause;
        }
    }
}
