using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Core.Health;

namespace Quorate.Tests.Unit.Scheduler;

/// <summary>Source: docs/status.md.</summary>
public sealed class When_a_load_balancer_asks
{
    private readonly Cluster _cluster = new Cluster("a", "b").Service("s").Running("s", "a");

    [Theory]
    [InlineData(NodeState.Online, 1, true)]
    [InlineData(NodeState.Online, 2, false)]
    [InlineData(NodeState.Lost, 1, false)]
    public void The_owner_must_be_a_member(NodeState state, int life, bool isServing) =>
        Assert.Equal(isServing, Serving.ByRecord(_cluster["s"], MembershipOf(_cluster.Node("a", state, life))));

    [Fact]
    public void A_failure_that_the_owner_has_reported_counts() =>
        Assert.False(Serving.ByRecord(_cluster["s"] with { FailedResource = "script:x" }, MembershipOf(_cluster)));

    [Theory]
    [InlineData("the database is down, and failsafe extends the lease", 0, 1, false, true, true)]
    [InlineData("the broker is down", 0, 0, false, false, true)]
    [InlineData("the database is slow for a moment", 5, 1, false, false, true)]
    [InlineData("the owner has died during the outage", 0, 5, false, true, false)]
    [InlineData("an owner that keeps its services has died", 0, 20, true, true, false)]
    [InlineData("all replicas are down, so the lease has expired", 0, 20, false, false, false)]
    [InlineData("all replicas are down, and the owner rides through", 0, 20, true, false, true)]
    [InlineData("only this scheduler lacks the database", 40, 1, false, false, false)]
    public void An_outage_changes_the_response_only_with_evidence(
        string situation, int lag, int silence, bool keeps, bool isAnyExtended, bool holds)
    {
        Serving.Outage outage =
            new(TimeSpan.FromSeconds(lag), TimeSpan.FromSeconds(silence), TimeSpan.FromSeconds(3), keeps, isAnyExtended);

        Assert.True(holds == Serving.Holds(outage), situation);
    }

    private static MembershipChanged MembershipOf(Cluster cluster) => new()
    {
        Generation = cluster.Generation, IsQuorate = true, Votes = 2, VotesNeeded = 2, Nodes = cluster.Membership.Nodes,
    };
}
