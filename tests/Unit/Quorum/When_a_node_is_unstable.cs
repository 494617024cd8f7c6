using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Quorum.Core;

namespace Quorate.Tests.Unit.Quorum;

public sealed class When_a_node_is_unstable
{
    private MembershipChanged? _membership;
    private DateTimeOffset _now = Cluster.Noon;
    private int _life;

    private MemberNode Node => _membership!.Nodes[0];

    private LeaseRow Live => Cluster.Leased("n1", $"life {_life}", 1);

    [Theory]
    [InlineData(2, 1, false)]
    [InlineData(3, 29, true)]
    [InlineData(5, 30, false)]
    public void Three_losses_within_an_hour_flag_it(int losses, int minutesApart, bool isFlapping)
    {
        for (int loss = 0; loss < losses; loss++)
        {
            _now += TimeSpan.FromMinutes(minutesApart);
            Cycle(Live.As(LeaseState.Lost), Live.As(LeaseState.Fenced));
        }

        Assert.Equal((NodeState.Online, isFlapping), (Node.State, Node.IsFlapping));
    }

    [Theory]
    [InlineData(10, true)]
    [InlineData(60, false)]
    public void An_incarnation_that_is_soon_replaced_counts_as_lost(int seconds, bool isFlapping)
    {
        See(Live);

        for (_life = 1; _life <= 3; _life++)
        {
            _now += TimeSpan.FromSeconds(seconds);
            See(Live);
        }

        Assert.Equal(isFlapping, Node.IsFlapping);
    }

    [Fact]
    public void The_flag_clears_in_one_new_generation()
    {
        Three_losses_within_an_hour_flag_it(losses: 3, minutesApart: 1, isFlapping: true);
        List<bool> flags = [];

        for (int minute = 0; minute < 120; minute++)
        {
            _now += TimeSpan.FromMinutes(1);
            if (See(Live))
            {
                flags.Add(Node.IsFlapping);
            }
        }

        Assert.Equal([false], flags);
    }

    [Fact]
    public void Planned_leaves_and_losses_of_quorum_do_not_count()
    {
        Cycle(Live.As(LeaseState.Left));
        Cycle(Live.As(LeaseState.Fenced));
        Cycle(Live with { IsHandingOver = true }, Live.As(LeaseState.Lost));
        Cycle(Live with { GrantedIn = Cluster.Quorate.FormedAt - 1 });

        Assert.Null(Node.Losses);
    }

    [Fact]
    public void Its_recovery_from_a_failed_check_is_dated_until_it_rejoins()
    {
        See(Live with { Problems = [new NodeProblem { Check = "state-disk", Reason = "full" }] });
        _now += TimeSpan.FromMinutes(1);

        See(Live);
        (DateTimeOffset, DateTimeOffset?) dates = (Node.Since, Node.RecoveredAt);
        Cycle();

        Assert.Equal((Cluster.Noon, _now), dates);
        Assert.Null(Node.RecoveredAt);
    }

    /// <summary>The node is online, goes through these states, and joins again.</summary>
    private void Cycle(params LeaseRow[] states)
    {
        See(Live);
        Array.ForEach(states, state => See(state));
        _life++;
        See(Live);
    }

    private bool See(LeaseRow row)
    {
        MembershipTransition? next = Membership.Evaluate(new MembershipSituation
        {
            Configuration = Cluster.Of("n1", "n2", "n3"),
            Arbiter = Cluster.Quorate,
            Previous = _membership,
            Rows = [row, Cluster.Leased("n2", "b", 1), Cluster.Leased("n3", "c", 1)],
            EnoughVotesFor = null,
            Timing = Cluster.Timing,
            Now = _now,
        });
        _membership = next?.Membership ?? _membership;
        return next is not null;
    }
}
