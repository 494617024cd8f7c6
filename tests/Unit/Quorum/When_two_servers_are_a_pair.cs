using System.Collections.Immutable;
using Quorate.Machine.Core.Pair;
using Quorate.Model.Fencing;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Peers;

namespace Quorate.Tests.Unit.Quorum;

[Trait("Rule", "S17")]
public sealed class When_two_servers_are_a_pair
{
    private static readonly PairNames Names = new("a", "b");
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(1);

    private static readonly PairSituation Silent =
        new(Names, QuorumTiming.For(TimeSpan.FromSeconds(3)), PairState.OfMember with { HasAllCommits = true })
        {
            WasArmed = true, FenceDelay = TimeSpan.Zero, Silence = Long, PeerAge = Long,
        };

    [Theory]
    [InlineData(3_200, 0, false)]
    [InlineData(3_300, 0, true)]
    [InlineData(8_200, 5, false)]
    [InlineData(8_300, 5, true)]
    public void Fencing_waits_for_the_lease_and_the_delay(int silence, int delay, bool fences) => Assert.Equal(
        fences ? PairAction.Fence : PairAction.None,
        ActionOf(Silent with { Silence = TimeSpan.FromMilliseconds(silence), FenceDelay = TimeSpan.FromSeconds(delay) }));

    [Fact]
    public void A_server_that_has_booted_starts_alone_only_if_the_operator_accepts_the_loss()
    {
        PairSituation booted = Silent with { WasArmed = false };
        PairSituation forced = booted with { Confirmation = PeerConfirmation.StartAlone };

        Assert.Equal(PairAction.None, ActionOf(booted));
        Assert.Equal(PairAction.None, ActionOf(booted with { Confirmation = PeerConfirmation.PoweredOff }));
        Assert.Equal(PairAction.Found, ActionOf(forced));
        Assert.True(PairRules.Founding(forced).Term > 1_000_000);
        Assert.Contains("quorate fence ack b --start-alone", PairProblem.Of(booted, null).Single().Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public void A_confirmation_does_not_count_while_the_peer_responds() => Assert.Equal(
        PairAction.None, ActionOf(Silent with { Silence = TimeSpan.Zero, Confirmation = PeerConfirmation.StartAlone }));

    [Fact]
    public void Without_devices_or_a_witness_the_remedy_names_both()
    {
        PairSituation healthy = Silent with { Silence = TimeSpan.Zero, FenceDelay = null };

        Assert.Matches("fence device.*quorate join --witness", PairProblem.Of(healthy, null).Single().Remedy);
        Assert.Empty(PairProblem.Of(healthy with { HasWitness = true }, null));
        Assert.Equal(PairAction.None, ActionOf(Silent with { FenceDelay = null }));
    }

    [Fact]
    public void A_founding_keeps_the_settings_and_leaves_one_copy()
    {
        PairState state = Silent.State with { Configuration = """{"synchronous_mode":true,"synchronous_mode_strict":true,"pause":true}""" };

        PatroniKeys keys = new(KeyChange.Found(state, "a").Values.ToImmutableSortedDictionary(
            entry => entry.Key, entry => new StoredKey(entry.Value, 2), StringComparer.Ordinal));

        Assert.Equal(("a", "a", false, true), (keys.Leader, keys.SyncLeader, keys.IsStrict, keys.IsPaused));
        PairSituation alone = Silent with { Etcd = new(["a"], [], keys), WasArmed = false };
        Assert.Equal(PairProblem.OneCopy, PairProblem.Of(alone, null).Single().Kind);
    }

    [Theory]
    [InlineData("a b", "b", "a", true, false, true)]
    [InlineData("a", "a", "", false, false, true)]
    [InlineData("a b", "b", "", true, false, false)]
    [InlineData("a b", "b", "a", false, false, false)]
    [InlineData("a b w", "b", "a", false, true, true)]
    [InlineData("a b w", "b", "", false, true, false)]
    public void A_replica_fences_the_peer_only_if_the_database_would_continue(
        string voters, string leader, string standby, bool wasArmed, bool hasWitness, bool mayFence) => Assert.Equal(
        mayFence, (Silent with { Etcd = Reading(voters, leader, standby), WasArmed = wasArmed, HasWitness = hasWitness }).OutlivesPeer);

    [Fact]
    public void With_a_witness_a_stale_server_waits_for_a_forced_start()
    {
        PairSituation stale = Silent with { HasWitness = true, Etcd = Reading("a b w", "b", "") };

        Assert.Contains("quorate fence ack b --start-alone", PairProblem.Of(stale, null).Single().Remedy, StringComparison.Ordinal);
        Assert.Equal(PairAction.None, ActionOf(stale with { Confirmation = PeerConfirmation.PoweredOff }));
        Assert.Empty(PairProblem.Of(stale with { Etcd = Reading("a b w", "b", "a") }, null));
        Assert.Empty(PairProblem.Of(stale with { Silence = TimeSpan.Zero }, null));
    }

    [Fact]
    public void The_only_voter_restarts_its_hung_member()
    {
        PairSituation alone = Silent with { State = PairState.OfMember, WasArmed = false };

        Assert.Equal(PairAction.None, ActionOf(alone));
        Assert.Equal(PairAction.Restart, ActionOf(alone with { Unread = Long }));
    }

    [Fact]
    public void A_server_whose_new_cluster_fails_before_the_peer_has_joined_founds_again()
    {
        PairSituation ahead = Silent with
        {
            State = Silent.State with { Term = 2 }, Peer = new(PairPhase.Resigned, 1), PeerAge = TimeSpan.Zero, Silence = TimeSpan.Zero,
        };

        Assert.Equal(PairAction.None, ActionOf(ahead));
        Assert.Equal(PairAction.Found, ActionOf(ahead with { WithoutQuorum = Long }));
    }

    [Fact]
    public void A_server_without_all_commits_leaves_the_founding_to_its_resigned_peer() => Assert.Equal(PairAction.Resign, ActionOf(
        Silent with { State = PairState.OfMember, Peer = new(PairPhase.Resigned, 1) { HasAllCommits = true }, PeerAge = TimeSpan.Zero }));

    [Theory]
    [InlineData(0, 0, true, 5)]
    [InlineData(0, 0, false, 0)]
    [InlineData(15, 15, true, 20)]
    [InlineData(0, 10, true, 0)]
    [InlineData(10, 0, false, 10)]
    public void The_delays_of_the_two_sides_differ(int ofPeer, int own, bool isPeerFirst, int expected) => Assert.Equal(
        TimeSpan.FromSeconds(expected), PeerFencing.Of([Method(ofPeer)], [Method(own)], isPeerFirst, TimeSpan.Zero).Delay);

    [Theory]
    [InlineData("fence_scsi", "off,on,status", false)]
    [InlineData("fence_brocade", "off,on,status,reboot", false)]
    [InlineData("fence_kdump", "off", false)]
    [InlineData("fence_ipmilan", "off,on,status,reboot", true)]
    public void Only_a_device_that_cuts_the_power_counts(string agent, string actions, bool counts)
    {
        FenceMetadata metadata = new() { IsDeclared = true, Name = agent, Actions = [.. actions.Split(',')] };
        FenceMethod method = new("1", [FenceClassifier.Classify(Method(0).Devices[0] with { Agent = agent }, metadata)]);

        Assert.Equal(counts, PeerFencing.Of([method], [], isPeerFirst: false, TimeSpan.Zero).Delay is not null);
    }

    [Fact]
    public void From_any_state_exactly_one_working_broker_becomes_active()
    {
        bool[] both = [false, true];
        PairReport[] reports =
        [
            .. from works in both from isActive in both from isLeader in both
               select new PairReport(PairPhase.Member, 1) { BrokerWorks = works, IsBrokerActive = isActive, IsLeader = isLeader },
        ];

        foreach ((PairReport a, PairReport b) in reports.SelectMany(a => reports.Select(b => (a, b))))
        {
            (bool first, bool second) = (PairRules.IsBrokerActive(a, b, isFirst: true), PairRules.IsBrokerActive(b, a, isFirst: false));

            Assert.False(first && second);
            Assert.Equal(a.BrokerWorks || b.BrokerWorks, (first && a.BrokerWorks) || (second && b.BrokerWorks));
            Assert.True(first || !(a is { BrokerWorks: true, IsBrokerActive: true } && !b.IsBrokerActive));
        }
    }

    private static PairAction ActionOf(PairSituation situation) => PairRules.Decide(situation).Action;

    private static EtcdReading Reading(string voters, string leader, string standby) => new(
        [.. voters.Split(' ')], [],
        new(ImmutableSortedDictionary<string, StoredKey>.Empty.Add(
            PatroniKeys.SyncKey, new($$"""{"leader":"{{leader}}","sync_standby":"{{standby}}"}""", 2))));

    private static FenceMethod Method(int delay) => new(
        "1",
        [
            new("power", "fence_test", StaysOff: false, ImmutableSortedDictionary<string, string>.Empty)
            {
                CutsPower = true, Delay = TimeSpan.FromSeconds(delay),
            },
        ]);
}
