using Quorate.Contracts.V1;
using Quorate.Model.Configuration;
using Quorate.Quorum.Core;

namespace Quorate.Tests.Unit.Quorum;

public sealed class When_absent_nodes_are_excused
{
    private static readonly ClusterConfiguration Five = Cluster.Of("n1", "n2", "n3", "n4", "n5");

    [Theory]
    [InlineData("", "n1", 3, false)]
    [InlineData("n2", "n1", 2, false)]
    [InlineData("n2 n3", "n1", 1, true)]
    [InlineData("n2 n3", "n1 n2", 2, true)]
    [InlineData("n2", "n1 n2", 3, false)]
    [InlineData("n2 n3 n4 n5", "", 1, false)]
    [InlineData("witness", "n1 n2", 3, false)]
    public void Quorum_needs_fewer_votes_while_they_are_absent(string excused, string present, int needed, bool isQuorate)
    {
        ArbiterState arbiter = Cluster.Quorate with { Excused = [.. Words(excused).Select(name => new Quorate.Contracts.NodeName(name))] };

        MembershipChanged next =
            Cluster.Evaluate(arbiter, null, null, Five, [.. Words(present).Select(name => Cluster.Leased(name, "a", 1))])!.Membership;

        Assert.Equal((needed, isQuorate), (next.VotesNeeded, next.IsQuorate));
        Assert.Equal(needed, VoteCount.Of(Five, next.Nodes).Needed);
    }

    [Fact]
    public void The_settle_time_runs_for_a_lone_survivor()
    {
        ArbiterState arbiter = Cluster.Inquorate with { Excused = [new("n2"), new("n3")] };

        (Watch watch, _) = Watch.Nothing.Watching(0, 300, arbiter, Cluster.Leased("n1", "a", 1));

        Assert.NotNull(watch.HeldFor(Quorate.Quorum.Core.Fact.EnoughVotes));
    }

    private static string[] Words(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries);
}
