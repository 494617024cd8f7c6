using Quorate.Hosting.Processes;

namespace Quorate.Tests.Integration.Setup;

public sealed class When_a_loop_hangs
{
    [Fact]
    public void The_watchdog_is_not_fed_although_other_loops_run()
    {
        LoopWatchdog watchdog = new(TimeSpan.FromSeconds(5));
        using IDisposable hung = watchdog.Begin("placement", TimeSpan.FromSeconds(10));
        string? Feed()
        {
            using IDisposable round = watchdog.Begin("deadlines", TimeSpan.FromSeconds(5));
            return watchdog.FindOverdue();
        }

        Assert.Equal((null, null, "placement"), (Feed(), Feed(), Feed()));
        hung.Dispose();
        Assert.Null(Feed());
    }

    [Theory]
    [InlineData(null, 5)]
    [InlineData(4, 1)]
    [InlineData(16, 2)]
    [InlineData(60, 5)]
    public void A_shorter_timeout_is_fed_more_often_and_leaves_a_round_its_time(int? timeoutSeconds, int pauseSeconds)
    {
        LoopWatchdog watchdog = new(TimeSpan.FromSeconds(5));
        using IDisposable hung = watchdog.Begin("placement", TimeSpan.FromSeconds(10));

        watchdog.Shorten(timeoutSeconds * TimeSpan.FromSeconds(1));

        Assert.Equal(TimeSpan.FromSeconds(pauseSeconds), watchdog.Pause);
        Assert.Equal(10 / pauseSeconds, Enumerable.Range(0, 100).TakeWhile(_ => watchdog.FindOverdue() is null).Count());
    }
}
