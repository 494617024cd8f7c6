using Quorate.Contracts.V1;
using Quorate.Quorum.Core;

namespace Quorate.Tests.Unit.Quorum;

[Trait("Rule", "S3")]
public sealed class When_a_node_without_a_bus_rejoins
{
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(45);
    private static readonly NodeHeartbeat Silent = Cluster.Beat("n1", "a", 60_000) with { NewestBusAnswer = 10_000 };
    private static readonly NodeHeartbeat Successor = Cluster.Beat("n1", "b", 61_000) with { NewestBusAnswer = 0 };
    private static readonly BuslessNodes Refused = BuslessNodes.None.Note(Silent, isRefused: true, Grace);

    [Fact]
    public void It_takes_no_services() => Assert.True(Assert.Single(Refused.Mark(Successor).Problems ?? []).BlocksStarts);

    [Fact]
    public void The_refused_incarnation_is_still_judged() => Assert.False(Refused.Excludes(Silent with { NewestBusAnswer = 0 }));

    [Fact]
    public void A_refusal_for_another_reason_does_not_end_the_exclusion() =>
        Assert.True(Refused.Note(Successor, isRefused: true, Grace).Excludes(Successor));

    [Fact]
    public void One_response_over_the_bus_ends_it_also_for_later_incarnations()
    {
        BuslessNodes nodes = Refused.Note(Successor with { NewestBusAnswer = 60_500 }, isRefused: false, Grace);

        Assert.False(nodes.Excludes(Successor with { Incarnation = new("c") }));
    }

    [Fact]
    public void A_node_that_was_not_refused_joins_as_usual() =>
        Assert.Same(Successor, BuslessNodes.None.Note(Silent, isRefused: false, Grace).Mark(Successor));
}
