using Quorate.Contracts.Views;
using Quorate.Scheduler.Core.Availability;

namespace Quorate.Tests.Unit.Alerts;

public sealed class When_availability_is_added_up
{
    /// <summary>The period is from 100 to 200. The result gives the planned, unplanned and unknown seconds, and the outages.</summary>
    [Theory]
    [InlineData("works 0", "", "0 0 0 0", 1.0)]
    [InlineData("", "", "0 0 100 0", null)]
    [InlineData("works 150", "", "0 0 50 0", 1.0)]
    [InlineData("new 120,works 150,planned 190", "", "10 0 0 1", 0.8)]
    [InlineData("unplanned 50,unplanned 105,works 110", "", "0 10 0 1", 0.9)]
    [InlineData("works 0,planned 110,unplanned 115,works 120,works 130", "", "5 5 0 2", 0.9)]
    [InlineData("works 0,unplanned 110,works 120,unplanned 118,works 130", "", "0 20 0 2", 0.8)]
    [InlineData("works 0,unplanned 140,works 160", "90 110,130 150,155 190", "0 20 50 1", 0.6)]
    public void Each_second_counts_once(string marks, string gaps, string expected, double? share)
    {
        AvailabilityReport report = new(At("100"), At("200"), [.. Pairs(gaps).Select(gap => (At(gap[0]), At(gap[1])))]);

        AvailabilityView view = report.Of(default, Pairs(marks).Select(mark => new AvailabilityMark(mark[0], At(mark[1]), "")), true);

        Assert.Equal(
            (expected, share), ($"{view.PlannedSeconds} {view.UnplannedSeconds} {view.UnknownSeconds} {view.Interruptions}", view.Share));
        Assert.Equal(
            view.PlannedSeconds + view.UnplannedSeconds + view.UnknownSeconds,
            view.Outages!.Sum(one => ((one.EndedAt ?? view.To) - (one.StartedAt > view.From ? one.StartedAt : view.From)).TotalSeconds));
    }

    private static IEnumerable<string[]> Pairs(string text) =>
        text.Split(',', StringSplitOptions.RemoveEmptyEntries).Select(pair => pair.Split(' '));

    private static DateTimeOffset At(string seconds) => DateTimeOffset.FromUnixTimeSeconds(long.Parse(seconds, null));
}
