using Quorate.Scheduler.Core.Redundancy;

namespace Quorate.Tests.Unit.Redundancy;

public sealed class When_reports_are_read_between_rounds
{
    [Fact]
    public void Problems_begin_and_end_but_a_silent_server_stays_silent()
    {
        ReportHistory history = ReportHistory.Empty.Play(
            ReportHistory.SilentRounds, [Reports.Of("n1", problems: Reports.Problem("n1", "etcd")), Reports.Of("n2")], Reports.Of("n3"));

        history = history.Updated([Reports.Of("n1"), Reports.Of("n2", problems: Reports.Problem("n2", "broker")), Reports.Of("n3")]);

        Assert.Equal(["n2 broker", "n3 silent"], history.All().Select(problem => $"{problem.Server} {problem.Kind}"));
    }
}
