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
}
