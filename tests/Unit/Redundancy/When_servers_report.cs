using Quorate.Contracts.Views;
using Quorate.Scheduler.Core.Redundancy;
using static Quorate.Tests.Unit.Redundancy.Reports;

namespace Quorate.Tests.Unit.Redundancy;

public sealed class When_servers_report
{
    private const int Silent = ReportHistory.SilentRounds;

    [Fact]
    public void A_report_that_is_not_renewed_is_a_problem_until_it_is()
    {
        ReportHistory late = ReportHistory.Empty.Play(Silent - 1, [Of("n1"), Of("n2")], Of("n3"));
        ReportHistory silent = ReportHistory.Empty.Play(Silent, [Of("n1"), Of("n2")], Of("n3"));

        Assert.Empty(late.All());
        Assert.Equal(
            "Server n3 does not report, so its etcd member, database server and broker may be down", Assert.Single(silent.All()).Text);
        Assert.Equal(["up", "up", "unknown"], silent.Servers().Select(server => server.State));
        Assert.Empty(silent.Obsolete());
        Assert.Empty(silent.Play(1, [Of("n1"), Of("n2"), Of("n3")]).All());
    }

    [Fact]
    public void A_server_whose_node_is_lost_is_up_only_while_it_reports() => Assert.Equal(
        ["up", "up", "unknown"],
        ReportHistory.Empty.Play(2, [Of("n1"), Of("n2")], Of("n3")).Servers(["n2", "n3"]).Select(server => server.State));

    [Fact]
    public void Without_the_database_only_the_own_server_is_known() => Assert.Equal(
        ["up", "unknown", "unknown"],
        ReportHistory.Empty.Play(2, [Of("n1"), Of("n2"), Of("n3")]).With(Of("n1")).Servers([], hasDatabase: false)
            .Select(server => server.State));

    [Fact]
    public void A_server_that_never_reported_is_called_that()
    {
        ProblemView problem = Assert.Single(ReportHistory.Empty.Play(Silent, [Of("n1"), Of("n2")]).All());

        Assert.Equal("n3/silent/down", Problems.KeyOf(problem));
        Assert.Contains("never reported", problem.Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public void A_restarted_scheduler_knows_the_silent_servers_at_once()
    {
        ReportHistory history = ReportHistory.Empty.After(
            [(Of("n1"), 7), (Of("n2"), 3)], [Problem("n2", "silent"), Problem("n3", "silent")]);

        Assert.Equal(["up", "unknown", "unknown"], history.Servers().Select(server => server.State));
    }

    [Fact]
    public void A_server_that_is_no_longer_listed_disappears()
    {
        ReportHistory history = ReportHistory.Empty.Play(
            Silent, [Of("n1", "n1 n2"), Of("n2", "n1 n2")], Of("n3", problems: Problem("n3", "disk")));

        Assert.Equal(["n1", "n2"], history.Servers().Select(server => server.Name));
        Assert.Empty(history.All());
        Assert.Equal([("scheduler-n3", 1L)], history.Obsolete());
    }

    [Fact]
    public void The_local_report_is_shown_without_the_database()
    {
        ReportHistory history = ReportHistory.Empty.With(Of("n1", problems: Problem("n1", "disk", "warning")));

        Assert.Equal("n1/disk/warning", Problems.KeyOf(Assert.Single(history.All())));
    }

    [Fact]
    public void An_observation_is_shown_once_and_only_if_no_report_explains_it()
    {
        ProblemView[] observed = [Problem("n2:5671", "broker"), Problem("n3:5671", "broker")];

        ReportHistory history = ReportHistory.Empty.Play(
            1, [Of("n1") with { Observed = observed }, Of("n2") with { Observed = observed }, Of("n3", problems: Problem("n3", "broker"))]);

        Assert.Equal(["n3", "n2:5671"], history.All().Select(problem => problem.Server));
    }

    [Fact]
    public void The_observations_of_a_stopped_scheduler_expire()
    {
        SchedulerReport stopped = new("s2", null, [Observations.BusOutage("s2")]);

        ReportHistory history = ReportHistory.Empty.Play(Silent, [], stopped);

        Assert.Empty(history.All());
        Assert.Equal([("s2", 1L)], history.Obsolete());
    }
}
