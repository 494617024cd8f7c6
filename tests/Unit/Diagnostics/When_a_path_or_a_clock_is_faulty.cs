using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Scheduler.Core.Diagnostics;
using static Quorate.Tests.Unit.Diagnostics.Samples;

namespace Quorate.Tests.Unit.Diagnostics;

public sealed class When_a_path_or_a_clock_is_faulty
{
    [Fact]
    public void One_finding_names_both_machines_and_the_ports()
    {
        FindingView finding = Assert.Single(NetworkFindings.Of(With(NodeState.Online), [Blocked(8018, 5442), Blocked(5442)]));

        Assert.StartsWith("n1 cannot open a new connection to ports 5442 and 8018 of n2", finding.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void A_machine_that_is_down_gets_no_second_finding() =>
        Assert.Empty(NetworkFindings.Of(With(NodeState.Fenced), [Blocked(5442)]));

    [Theory]
    [InlineData(-3600, "The clock of n1 is 3600 s behind the database's.")]
    [InlineData(3620, "The clock of n1 is 3600 s ahead of the database's.")]
    [InlineData(19, null)]
    public void A_clock_differs_by_what_the_time_of_the_inspection_does_not_explain(int seconds, string? text)
    {
        NodeEvidence node = Blocked() with { ClockOffset = ClockDifference.Offset(Now.AddSeconds(seconds), Now, Now.AddSeconds(20)) };

        Assert.Equal(text, NetworkFindings.Of(Status, [node]).SingleOrDefault()?.Text);
    }

    private static ClusterView With(NodeState other) => Status with { Nodes = [Node, Node with { Name = new("n2"), State = other }] };

    private static NodeEvidence Blocked(params int[] ports) => new(
        Node,
        new NodeInspection
        {
            Id = "",
            BlockedConnections = [.. ports.Select(port => new BlockedConnection { From = "n1", To = "n2", Port = port, Reason = "" })],
        },
        Loss: null);
}
