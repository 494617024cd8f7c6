using Quorate.Contracts.Views;
using Quorate.Scheduler.Core.Alerts;
using Quorate.Scheduler.Core.Redundancy;
using static Quorate.Tests.Unit.Redundancy.Reports;

namespace Quorate.Tests.Unit.Redundancy;

public sealed class When_problems_begin_and_end
{
    private const int Delay = ProblemChanges.DelayRounds;

    private static readonly ProblemView Disk = Problem("n3", "disk", "warning");

    [Fact]
    public void A_problem_begins_only_after_it_has_lasted_without_a_break()
    {
        ProblemChanges brief = Play(ProblemChanges.None, Delay - 1, [Disk], []);

        Assert.Empty(brief.Begun);
        Assert.Empty(brief.After([], []).After([Disk], []).Begun);
        Assert.Equal(Disk, Assert.Single(brief.After([Disk], []).Begun));
    }

    [Fact]
    public void Neither_a_note_nor_a_changed_text_is_a_change()
    {
        ProblemChanges changes = Play(ProblemChanges.None, Delay, [Disk with { Text = "less" }, Problem("n3", "restart", "note")], [Disk]);

        Assert.Empty(changes.Begun);
        Assert.Empty(changes.Ended);
    }

    [Fact]
    public void A_scheduler_that_lags_does_not_end_the_problem_that_another_began()
    {
        ProblemChanges lagging = Play(Play(ProblemChanges.None, Delay, [], []), Delay - 1, [], [Disk]);

        Assert.Empty(lagging.Ended);
        Assert.Equal(Disk, Assert.Single(lagging.After([], [Disk]).Ended));
    }

    [Theory]
    [InlineData("silent")]
    [InlineData("repair")]
    public void A_problem_does_not_end_while_its_server_is_unchecked(string kind)
    {
        Assert.Empty(Play(ProblemChanges.None, Delay, [Problem("n3", kind)], [Disk]).Ended);
        Assert.Single(Play(ProblemChanges.None, Delay, [Problem("n2", kind)], [Disk]).Ended);
    }

    [Theory]
    [InlineData("etcd", "down", false, "cluster degraded info")]
    [InlineData("disk", "warning", false, "cluster degraded info")]
    [InlineData("etcd", "down", true, "cluster restored info")]
    [InlineData("node", "down", false, "node lost info")]
    public void Each_change_raises_one_alert(string kind, string severity, bool hasEnded, string expected)
    {
        EventView source = new() { Id = "1-1", At = default, Kind = ProblemEvent.Kind, Text = "" };

        AlertView alert = Assert.Single(new AlertRules("c", source).Of(new ProblemEvent(Problem("n3", kind, severity), hasEnded)));

        Assert.Equal((expected, kind), ($"{alert.Kind} {alert.Event} {alert.Severity}", alert.Problem));
    }

    [Fact]
    public void A_lost_node_is_not_called_resolved() => Assert.Null(new ProblemEvent(Problem("n3", "node"), HasEnded: true).Describe());

    [Theory]
    [InlineData("xxxxxx.xxxxxx.", "")]
    [InlineData("xxxxxxxxxx..", "6:False 10:True")]
    public void Only_a_long_database_outage_is_alerted(string rounds, string expected)
    {
        DatabaseOutageState state = new();
        List<string> changes = [];

        foreach ((int round, char mark) in rounds.Index())
        {
            (state, ProblemEvent? change) = state.After(mark == 'x' ? Observations.DatabaseOutage("s1", "refused") : null);
            changes.AddRange(change is null ? [] : [$"{round}:{change.HasEnded}"]);
        }

        Assert.Equal(expected, string.Join(' ', changes));
    }

    private static ProblemChanges Play(ProblemChanges changes, int rounds, ProblemView[] current, ProblemView[] alerted) =>
        Enumerable.Range(0, rounds).Aggregate(changes, (before, _) => before.After(current, alerted));
}
