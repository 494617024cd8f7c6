using System.Collections.Immutable;
using Quorate.Machine.Core.Pair;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Peers;

namespace Quorate.Tests.Unit.Quorum;

[Trait("Rule", "S17")]
public sealed class When_a_pair_loses_contact
{
    private static readonly DateTimeOffset Today = new(2027, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private static readonly PairSituation Cut =
        new(new("a", "b"), QuorumTiming.For(TimeSpan.FromSeconds(3)), PairState.OfMember with { HasAllCommits = true })
        {
            WasArmed = true, FenceDelay = TimeSpan.Zero, RivalDelay = TimeSpan.FromSeconds(5),
            Silence = TimeSpan.FromMilliseconds(3_300), PeerAge = TimeSpan.FromMinutes(1),
        };

    private static readonly PairSituation BootedAlone = Cut with
    {
        State = new(PairPhase.Member, 3), WasArmed = false, IsUnsure = true,
        Etcd = new(["a"], [], new(ImmutableSortedDictionary<string, StoredKey>.Empty)),
    };

    [Theory]
    [InlineData(0, 5)]
    [InlineData(10, 15)]
    [InlineData(30, 0)]
    public void The_servers_never_send_commands_within_four_seconds_of_each_other(int first, int second)
    {
        int[] TurnsOf(int own, int rival) => [.. Enumerable.Range(0, 3_000).Where(
            tenth => new FenceTurns(TimeSpan.FromSeconds(own), TimeSpan.FromSeconds(rival)).IsOpenAt(TimeSpan.FromSeconds(tenth / 10.0)))];

        (int[] one, int[] other) = (TurnsOf(first, second), TurnsOf(second, first));

        Assert.Equal((first * 10, second * 10), (one[0], other[0]));
        Assert.InRange(Math.Min(one[^1], other[^1]), 2_400, 3_000);
        Assert.InRange(one.Min(at => other.Min(then => Math.Abs(at - then))), 40, 300);
    }

    [Fact]
    public void A_forced_fence_does_not_begin_in_the_turn_of_the_peer() =>
        Assert.Equal(PairAction.None, ActionOf(Cut with { IsFenceForced = true, Silence = Cut.Silence + TimeSpan.FromSeconds(5) }));

    [Fact]
    public void In_maintenance_only_an_operator_fences()
    {
        PairSituation maintained = Cut with { IsMaintenance = true };

        Assert.Equal(PairAction.Fence, ActionOf(Cut));
        Assert.Equal(PairAction.None, ActionOf(maintained));
        Assert.Equal(PairAction.Fence, ActionOf(maintained with { IsFenceForced = true }));
        Assert.Contains("quorate fence b --force", PairProblem.Of(maintained, null).Single().Remedy, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, false, false)]
    [InlineData(20, false, false)]
    [InlineData(30, false, true)]
    [InlineData(2, true, true)]
    public void A_server_without_carrier_lets_a_running_peer_try_three_times(int seconds, bool isPeerOff, bool fences) => Assert.Equal(
        fences ? PairAction.Fence : PairAction.None,
        ActionOf(Cut with
        {
            Handicap = new("has no carrier", true), IsPeerOff = isPeerOff, Silence = Cut.Silence + TimeSpan.FromSeconds(seconds),
        }));

    [Theory]
    [InlineData(110, true, false)]
    [InlineData(120, true, true)]
    [InlineData(30, false, true)]
    public void With_ride_through_it_waits_for_the_network(int seconds, bool isOfNetwork, bool fences) => Assert.Equal(
        fences ? PairAction.Fence : PairAction.None,
        ActionOf(Cut with
        {
            Handicap = new("", isOfNetwork), RideThrough = TimeSpan.FromMinutes(2), Silence = Cut.Silence + TimeSpan.FromSeconds(seconds),
        }));

    [Fact]
    public void A_server_that_was_alone_needs_evidence_after_a_boot()
    {
        Assert.Equal((PairAction.None, EtcdRoute.Closed), (ActionOf(BootedAlone), PairRules.RouteOf(BootedAlone)));
        Assert.Equal(PairAction.None, ActionOf(BootedAlone with { State = new(PairPhase.Founding, 3) }));
        Assert.True(PeerPowerRules.ShouldLook(BootedAlone));
        Assert.False(PairRules.HasEvidence(BootedAlone));
        Assert.True(PairRules.HasEvidence(BootedAlone with { IsPeerOff = true }));
        Assert.Equal(PairAction.Found, ActionOf(BootedAlone with { Confirmation = PeerConfirmation.StartAlone }));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_outdated_peer_is_evidence_and_gives_up_its_broker_only_once_it_has_resigned(bool hasResigned)
    {
        PairReport outdated = new(hasResigned ? PairPhase.Resigned : PairPhase.Member, BootedAlone.State.Term - 1)
        {
            BrokerWorks = true, IsBrokerActive = true,
        };
        PairReport newer = BootedAlone.Report with { BrokerWorks = true, IsBrokerActive = true };

        Assert.Equal(hasResigned, PairRules.HasEvidence(BootedAlone with { Peer = outdated, PeerAge = TimeSpan.Zero }));
        Assert.Equal(!hasResigned, PairRules.IsBrokerActive(outdated, newer, isFirst: false));
    }

    [Fact]
    public void A_server_that_was_alone_discards_its_data_if_the_peer_was_started_without_it()
    {
        PairReport forced = new(PairPhase.Member, PairTerm.Forced(1, isFirst: false, Today));

        Assert.Equal(PairAction.Discard, ActionOf(BootedAlone with { Peer = forced, PeerAge = TimeSpan.Zero }));
        Assert.Equal(PairAction.Resign, ActionOf(Cut with { Peer = forced, PeerAge = TimeSpan.Zero }));
    }

    [Fact]
    public void Terms_never_tie_and_the_later_word_wins()
    {
        long earlier = PairTerm.Next(PairTerm.Forced(7, isFirst: true, Today), isFirst: true);

        Assert.NotEqual(PairTerm.Next(4, isFirst: true), PairTerm.Next(4, isFirst: false));
        Assert.NotEqual(PairTerm.EraOf(earlier), PairTerm.EraOf(PairTerm.Forced(7, isFirst: false, Today)));
        Assert.True(PairTerm.Forced(1, isFirst: false, Today.AddMinutes(1)) > earlier);
        Assert.True(PairTerm.Forced(earlier, isFirst: false, DateTimeOffset.UnixEpoch) > earlier);
    }

    [Fact]
    public void The_peer_is_switched_on_after_a_boot_but_not_after_an_acknowledgement()
    {
        PairSituation fencing = Cut with { State = Cut.State with { OwesPower = true } };

        Assert.False(PeerPowerRules.ShouldSwitchOn(fencing));
        Assert.True(PeerPowerRules.ShouldSwitchOn(fencing with { IsUnsure = true }));
        Assert.True(PairRules.Founding(fencing, Today).OwesPower);
        Assert.False(PairRules.Founding(fencing with { Confirmation = PeerConfirmation.PoweredOff }, Today).OwesPower);
    }

    [Fact]
    public void A_link_that_returns_before_the_command_is_sent_does_not_let_the_peer_fence()
    {
        PairSituation linked = Cut with { Peer = Cut.Report, PeerAge = TimeSpan.Zero };

        Assert.False(linked.Report.MissesPeer);
        Assert.True((linked with { IsFencing = true }).Report.MissesPeer);
    }

    private static PairAction ActionOf(PairSituation situation) => PairRules.Decide(situation).Action;
}
