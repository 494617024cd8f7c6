using Quorate.Executor.Core.Units;

namespace Quorate.Tests.Unit.Executor;

/// <summary>Times are seconds since the timer's first start.</summary>
public sealed class When_a_timer_moves
{
    private static readonly TimerJob NeverRan = new(null, null, IsRunning: false);
    private static readonly TimerSchedule Daily = new() { Calendars = ["*-*-* 03:00:00"], IsPersistent = true };
    private static readonly TimerHistory New = TimerHistory.Read(null, At(0)).After(NeverRan, At(0));
    private static readonly TimerHistory Running = New.After(new(At(100), null, IsRunning: true), At(101));
    private static readonly TimerHistory Ended = Running.After(new(At(100), At(110), IsRunning: false), At(111));

    [Fact]
    public void The_next_owner_continues_from_the_last_run_of_any_node()
    {
        TimerHistory history = Stored(Ended).After(new(At(20), At(21), IsRunning: false), At(200));

        Assert.Equal((At(100), null), (Daily.Stamp(history), history.Interrupted));
        Assert.Empty(Daily.Overrides(history, At(200)));
    }

    [Fact]
    public void A_first_run_that_falls_due_meanwhile_is_not_lost() =>
        Assert.Equal(At(0), Daily.Stamp(Stored(New).After(NeverRan, At(200))));

    [Fact]
    public void A_calendar_timer_becomes_persistent() =>
        Assert.Equal<string>(["Persistent=true"], (Daily with { IsPersistent = false }).Overrides(Ended, At(200)));

    [Theory]
    [InlineData(200, "OnActiveSec=500000ms")]
    [InlineData(900, "OnActiveSec=1000ms")]
    public void The_rest_of_an_interval_replaces_the_run_after_the_boot(int now, string first)
    {
        TimerSchedule schedule = new() { HasInitialRun = true, AfterStart = TimeSpan.FromSeconds(600) };

        Assert.Equal<string>(["OnCalendar=", "OnUnitActiveSec=600000ms", first], schedule.Overrides(Ended, At(now)));
        Assert.Null(schedule.Stamp(Ended));
        Assert.Empty(schedule.Overrides(New, At(now)));
    }

    [Fact]
    public void A_pause_counts_from_the_end_of_the_run() =>
        Assert.Contains("OnActiveSec=510000ms", new TimerSchedule { AfterEnd = TimeSpan.FromSeconds(600) }.Overrides(Ended, At(200)));

    [Fact]
    public void The_run_after_the_boot_is_repeated_only_if_the_timer_has_no_other()
    {
        Assert.Equal<string>(["OnCalendar=", "OnCalendar=*-*-* 03:00:00"], (Daily with { HasInitialRun = true }).Overrides(Ended, At(200)));
        Assert.Empty(new TimerSchedule { HasInitialRun = true }.Overrides(Ended, At(200)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_interrupted_run_counts_and_is_reported_until_a_later_one_has_ended(bool isStopped)
    {
        TimerHistory history = Stored(isStopped ? Running.Interrupt(At(105)) : Running).After(NeverRan, At(200));
        TimerHistory during = history.After(new(At(300), null, IsRunning: true), At(301));

        Assert.Equal((At(100), At(100), At(100)), (Daily.Stamp(history), history.Interrupted, during.Interrupted));
        Assert.Null(during.After(new(At(300), At(310), IsRunning: false), At(311)).Interrupted);
    }

    [Fact]
    public void The_end_of_a_killed_job_does_not_complete_its_run() =>
        Assert.Equal(At(100), Running.Interrupt(At(105)).After(new(At(100), At(106), IsRunning: false), At(107)).Interrupted);

    [Fact]
    public void A_check_without_a_new_run_changes_no_fact() =>
        Assert.Equal(Ended.ToFacts(), Stored(Ended).After(new(At(100), At(110), IsRunning: false), At(200)).ToFacts());

    [Fact]
    public void A_run_from_a_wrong_clock_does_not_block_later_ones() =>
        Assert.Equal(At(50), TimerHistory.Read(Ended.ToFacts(), At(50)).LastRun);

    private static DateTimeOffset At(int seconds) => new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero).AddSeconds(seconds);

    private static TimerHistory Stored(TimerHistory history) => TimerHistory.Read(history.ToFacts(), At(200));
}
