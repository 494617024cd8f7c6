using Quorate.Contracts.Views;
using Quorate.Scheduler.Core.Redundancy;

namespace Quorate.Tests.Unit.Redundancy;

public sealed class When_a_broker_is_down_behind_its_proxy
{
    [Theory]
    [InlineData("broker", "up", "degraded")]
    [InlineData("broker", "unreachable", "unreachable")]
    [InlineData("etcd", "up", "up")]
    public void Its_port_does_not_count_as_a_working_broker(string problem, string port, string expected)
    {
        ReportHistory history = ReportHistory.Empty.Play(1, [Reports.Of("n1", problems: Reports.Problem("n1", problem)), Reports.Of("n2")]);
        ComponentView[] ports = [new() { Name = "n1:5681", State = port }, new() { Name = "n2:5681", State = "up" }];

        Assert.Equal([expected, "up"], history.BehindProxies(ports).Select(broker => broker.State));
    }
}
