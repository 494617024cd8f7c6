using Quorate.Contracts.V1;
using Quorate.Model;
using Quorate.Quorum.Core;

namespace Quorate.Tests.Unit.Quorum;

[Trait("Rule", "S3")]
public sealed class When_a_node_without_a_bus_rejoins
{
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(45);
    private static readonly NodeHeartbeat Silent = Cluster.Beat("n1", "a", 60_000) with { NewestBusAnswer = 10_000 };
    private static readonly NodeHeartbeat Successor = Cluster.Beat("n1", "b", 61_000) with { NewestBusAnswer = 0 };
    private static readonly LeaseRow Marked = Cluster.Leased("n1", "a", 60_000) with { Problems = [BusProblems.Silent] };

    [Fact]
    public void It_takes_no_services_also_after_a_restart_of_the_replica() =>
        Assert.Equal([BusProblems.Rejoined], BuslessNodes.None.Mark(Successor, Marked, default, Grace).Problems);

    [Fact]
    public void The_refused_incarnation_is_still_judged() =>
        Assert.False(BuslessNodes.Excludes(Silent with { NewestBusAnswer = 0 }, Marked));

    [Fact]
    public void The_exclusion_outlasts_the_row_of_the_refused_incarnation() =>
        Assert.True(BuslessNodes.Excludes(Successor, Marked with { Incarnation = new("b"), Problems = [BusProblems.Rejoined] }));

    [Fact]
    public void One_response_over_the_bus_ends_it() =>
        Assert.Null(BuslessNodes.None.Mark(Successor with { NewestBusAnswer = 60_500 }, Marked, default, Grace).Problems);

    [Fact]
    public void A_node_that_was_not_marked_joins_as_usual() =>
        Assert.Same(Successor, BuslessNodes.None.Mark(Successor, Marked with { Problems = null }, default, Grace));

    [Theory]
    [InlineData(5, 60, false)] // the broker is down for all
    [InlineData(20, 21, false)] // it has just returned
    [InlineData(8, 11, true)]
    public void A_silent_node_is_marked_only_while_others_have_the_bus(int workedAt, int now, bool isMarked) => Assert.Equal(
        isMarked,
        BusProblems.IsSilent(BuslessNodes.None.Note(Silent, TimeSpan.Zero, TimeSpan.FromSeconds(workedAt), Grace)
            .Mark(Silent, null, TimeSpan.FromSeconds(now), Grace).Problems));
}
