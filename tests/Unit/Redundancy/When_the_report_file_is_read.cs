using Quorate.Contracts.Views;
using Quorate.Scheduler.Core.Redundancy;

namespace Quorate.Tests.Unit.Redundancy;

public sealed class When_the_report_file_is_read
{
    private const string Content = """
        {"server":"gamma","servers":["alpha","gamma"],"engines":["etcd"],"at":"2026-12-26T01:00:00+00:00",
         "problems":[{"kind":"fan","severity":"odd","text":"The fan of gamma is slow"}]}
        """;

    private static readonly ReportFileState Initial = new("host");

    [Fact]
    public void A_problem_of_unknown_kind_and_severity_is_a_warning_about_that_server()
    {
        ProblemView problem = Assert.Single(Initial.After(Content).Report.Problems);

        Assert.Equal("gamma/fan/warning", Problems.KeyOf(problem));
    }

    [Fact]
    public void An_unchanged_file_becomes_a_warning_until_it_changes()
    {
        ReportFileState recent =
            Enumerable.Repeat(Content, ReportFileState.StaleRounds).Aggregate(Initial, (state, text) => state.After(text));
        ReportFileState stale = recent.After(Content);
        ReportFileState renewed = stale.After(Content.Replace("01:00:00", "01:00:40", StringComparison.Ordinal));

        Assert.Equal(["fan"], recent.Report.Problems.Select(problem => problem.Kind));
        Assert.Equal(["fan", "repair"], stale.Report.Problems.Select(problem => problem.Kind));
        Assert.Equal(["fan"], renewed.Report.Problems.Select(problem => problem.Kind));
    }

    [Theory]
    [InlineData("")]
    [InlineData("null")]
    [InlineData("{}")]
    [InlineData("""{"server":"a","servers":null,"engines":[],"problems":[]}""")]
    [InlineData("""{"server":"a","servers":[null],"engines":[],"problems":[]}""")]
    [InlineData("""{"server":"a","servers":[],"engines":[],"problems":[null]}""")]
    [InlineData("""{"server":"a","servers":[],"engines":[],"problems":[{"kind":"disk"}]}""")]
    public void An_invalid_file_is_a_warning(string content) =>
        Assert.Equal("host/repair/warning", Problems.KeyOf(Assert.Single(Initial.After(content).Report.Problems)));

    [Fact]
    public void The_last_report_remains_when_the_file_disappears()
    {
        ServerReport report = Initial.After(Content).AfterFailure("it is missing").Report;

        Assert.Equal(["alpha", "gamma"], report.Servers);
        Assert.StartsWith("quorate-repair does not run on gamma (it is missing)", report.Problems[1].Text, StringComparison.Ordinal);
    }
}
