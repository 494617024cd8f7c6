using Quorate.Executor.Core.Guarding;

namespace Quorate.Tests.Unit.Executor;

public sealed class When_an_executor_keeps_crashing
{
    [Fact]
    public void The_pause_grows_only_after_five_restarts_and_has_a_bound() =>
        Assert.Equal([100, 100, 100, 100, 100, 200, 400, 800, 1600, 3200, 5000, 5000], Pauses(Enumerable.Repeat(2, 12)));

    [Fact]
    public void The_bound_holds_after_any_number_of_crashes() => Assert.Equal(5000, Pauses(Enumerable.Repeat(2, 5000))[^1]);

    [Fact]
    public void An_executor_that_ran_for_a_while_resets_the_pause() =>
        Assert.Equal([800, 100, 100], Pauses([.. Enumerable.Repeat(2, 8), 11, 2])[^3..]);

    private static double[] Pauses(IEnumerable<int> lifeSeconds)
    {
        RestartPause pause = default;
        return [.. lifeSeconds.Select(life => (pause = pause.AfterExit(TimeSpan.FromSeconds(life))).Length.TotalMilliseconds)];
    }
}
