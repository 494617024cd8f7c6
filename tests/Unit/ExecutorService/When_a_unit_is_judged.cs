using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Units;
using Quorate.Model.Resources;
using Quorate.Tests.Unit.Model;

namespace Quorate.Tests.Unit.ExecutorService;

/// <summary>Source: docs/daemons.md.</summary>
public sealed class When_a_unit_is_judged
{
    private static readonly UnitState Running = new("app.service") { ActiveState = "active", SubState = "running", HasProcesses = true };
    private static readonly UnitState Stopped = new("app.service");
    private static readonly UnitState Script = Running with { Type = "forking", RemainsAfterExit = true };
    private static readonly UnitState Exited = Script with { SubState = "exited", HasProcesses = false };
    private static readonly UnitState Umbrella = Exited with { Name = "all.service", Type = "oneshot" };
    private static readonly UnitState Failed = Stopped with { ActiveState = "failed", Result = new("exit-code", 1) };
    private static readonly UnitState Pending = Stopped with { ActiveState = "activating", SubState = "auto-restart" };

    private UnitHistory _history = new(0);

    [Fact]
    public void A_unit_that_never_has_a_process_works()
    {
        Assert.IsType<UnitVerdict.Working>(At(0, Exited));
        Assert.IsType<UnitVerdict.Working>(At(3600, Exited));
    }

    [Fact]
    public void A_task_that_remains_after_its_exit_may_end()
    {
        At(20, Script with { Type = "simple" });

        Assert.IsType<UnitVerdict.Working>(At(30, Exited with { Type = "simple" }));
    }

    [Fact]
    public void A_daemon_that_is_known_from_another_node_must_have_a_process()
    {
        At(10, Script);
        _history = new(0) { Daemons = _history.Daemons };

        Assert.IsType<UnitVerdict.Ended>(At(0, Exited));
        Assert.IsType<UnitVerdict.Ended>(At(0, Umbrella));
    }

    [Fact]
    public void A_script_whose_helper_ends_after_every_start_is_restarted_only_once()
    {
        At(0, Script);
        Assert.IsType<UnitVerdict.Ended>(At(1, Exited));

        _history = new(0) { FollowsShortRun = true };
        At(0, Script);
        Assert.IsType<UnitVerdict.Impaired>(At(1, Exited));
    }

    [Fact]
    public void A_part_that_has_never_run_does_not_stop_the_parts_that_work()
    {
        UnitState other = Failed with { Name = "old.service" };

        Assert.IsType<UnitVerdict.Impaired>(At(10, Umbrella, Running, other));
        Assert.IsType<UnitVerdict.Working>(At(20, Umbrella, Running, other with { ActiveState = "inactive" }));
        Assert.IsType<UnitVerdict.Ended>(At(30, Umbrella, Stopped, other));
    }

    [Fact]
    public void A_restart_job_has_as_long_as_the_unit_allows()
    {
        UnitState starting = Stopped with { ActiveState = "activating", SubState = "start", HasJob = true };

        Assert.IsType<UnitVerdict.Unsettled>(At(60, Stopped with { HasJob = true }));
        Assert.IsType<UnitVerdict.Unsettled>(At(61, starting));
        Assert.IsType<UnitVerdict.Unsettled>(At(900, starting));
        Assert.IsType<UnitVerdict.Working>(At(901, Running));
    }

    [Fact]
    public void A_pending_restart_has_a_bound()
    {
        Assert.IsType<UnitVerdict.Unsettled>(At(60, Pending));
        Assert.IsType<UnitVerdict.Unsettled>(At(160, Pending));
        Assert.IsType<UnitVerdict.Ended>(At(161, Pending));
    }

    [Fact]
    public void One_restart_is_no_problem_and_a_loop_without_failures_is_not_stopped()
    {
        At(10, Running);

        Assert.IsType<UnitVerdict.Working>(At(60, Running with { Restarts = 1 }));
        Assert.All(Enumerable.Range(2, 20), count =>
            Assert.IsType<UnitVerdict.Unsettled>(At(60 + count, Running with { Restarts = count })));
        Assert.IsType<UnitVerdict.Working>(At(100, Running with { Restarts = 21 }));
    }

    [Theory]
    [InlineData(60, true)]
    [InlineData(300, false)]
    public void The_fourth_failure_in_ten_minutes_needs_another_node(int pause, bool moves)
    {
        _history =
            Enumerable.Range(1, 4).Aggregate(_history, (history, count) => history.AfterFailure(Failed.Result, count * pause * 1000));

        Assert.Equal(moves, At(4 * pause, Running) is UnitVerdict.Ended { NeedsAnotherNode: true });
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(60, false)]
    public void An_error_soon_after_the_start_counts_like_a_failed_start(int seconds, bool moves) =>
        Assert.Equal(moves, Assert.IsType<UnitVerdict.Ended>(At(seconds, Failed)).NeedsAnotherNode);

    [Fact]
    public void A_unit_that_a_package_has_stopped_waits_for_the_installation_and_a_crash_does_not()
    {
        UnitVerdict Installing(int seconds, UnitState unit) => (Judgement(seconds, unit) with { IsPackageManagerRunning = true }).Decide();

        Assert.IsType<UnitVerdict.Ended>(Installing(50, Failed with { SubState = "failed" }));
        Assert.IsType<UnitVerdict.Unsettled>(Installing(60, Stopped));
        Assert.IsType<UnitVerdict.Ended>(At(70, Stopped));
        Assert.IsType<UnitVerdict.Ended>(Installing(161, Stopped));
    }

    [Theory]
    [InlineData("", "start", AgentTimeouts.CeilingMilliseconds)]
    [InlineData("", "stop", AgentTimeouts.CeilingMilliseconds)]
    [InlineData("", "monitor", 20_000)]
    [InlineData("<action name='start' timeout='100'/>", "start", 100_000)]
    public void Only_a_configured_timeout_cuts_a_start_or_stop_short(string actions, string action, long milliseconds)
    {
        ResourceNode unit = Conf.ReadRm($"<service name='s'><systemd name='u' unit='u'>{actions}</systemd></service>")
            .Configuration!.Services[0].Tree.Children[0];

        Assert.Equal(milliseconds, InvocationOf.Action(unit, action)?.TimeoutMilliseconds);
    }

    [Theory]
    [InlineData("php8.2-fpm", "php8.2-fpm.service")]
    [InlineData("timer", "timer.service")]
    [InlineData("report.timer", "report.timer")]
    public void A_name_without_a_type_is_a_service(string name, string expected) => Assert.Equal(expected, UnitName.Complete(name));

    [Fact]
    public void The_journal_yields_the_first_complaint_of_the_run_that_failed()
    {
        JournalExcerpt journal = new("""
            Jan 05 10:00:00 app[1]: error of an earlier run
            Jan 05 10:00:01 systemd[1]: Starting app.service - App...
            Jan 05 10:00:01 app[2]: version 1
            Jan 05 10:00:01 app[2]: unknown option in line 7
            Jan 05 10:00:01 app[2]: start failed
            Jan 05 10:00:01 systemd[1]: app.service: Main process exited, code=exited, status=1/FAILURE
            Jan 05 10:00:01 systemd[1]: app.service: Failed with result 'exit-code'.
            Jan 05 10:00:02 systemd[1]: Started app.service - App.
            Jan 05 10:00:02 app[3]: version 1
            """);

        Assert.Equal("unknown option in line 7", journal.Complaint);
        Assert.Contains("status=1/FAILURE", Assert.Single(journal.Relevant.Split('\n'), line => line.Contains("systemd[")));
    }

    private UnitVerdict At(int seconds, params UnitState[] units) => Judgement(seconds, units).Decide();

    private UnitJudgement Judgement(int seconds, params UnitState[] units) =>
        new(units, _history = _history.AfterCheck(units, seconds * 1000L), seconds * 1000L);
}
