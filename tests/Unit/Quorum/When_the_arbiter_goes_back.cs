using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Configuration;
using Quorate.Model.Fencing;
using Quorate.Quorum.Core;

namespace Quorate.Tests.Unit.Quorum;

/// <summary>Source: DESIGN S14. A database that forgot a commit must not decide anything until a person says so.</summary>
public sealed class When_the_arbiter_goes_back
{
    private static readonly ArbiterState Restored = Cluster.Quorate with { Sequence = 100 };
    private static readonly ArbiterPoint Further = new() { Era = 1, Sequence = 101, Generation = 9 };

    private static readonly ClusterConfiguration WithDevices =
        Cluster.Of("n2") with { Nodes = [.. Cluster.Of("n2").Nodes.Select(node => node with { FenceMethods = [new FenceMethod("power", [])] })] };

    [Theory, Trait("Rule", "S14")]
    [InlineData(1, 101, true)]
    [InlineData(1, 100, false)]
    [InlineData(1, 99, false)]
    [InlineData(2, 1, true)]
    public void It_is_behind_whoever_saw_a_later_era_or_a_higher_sequence(int era, long sequence, bool isAhead) =>
        Assert.Equal(isAhead, new ArbiterSight(era, sequence, 0).IsAheadOf(Restored));

    /// <summary>101 were seen: a beat that leaves 101 began at 100, and 102 is the count that goes on.</summary>
    [Theory, Trait("Rule", "S14")]
    [InlineData(100, true)]
    [InlineData(101, true)]
    [InlineData(102, false)]
    public void One_forgotten_beat_is_noticed_by_the_next(long beaten, bool isAhead) =>
        Assert.Equal(isAhead, ArbiterSight.Of(Further).IsAheadBefore(Restored with { Sequence = beaten }));

    [Fact, Trait("Rule", "S14")]
    public void The_furthest_point_wins_and_generations_never_go_back()
    {
        ArbiterSight seen = new ArbiterSight(1, 500, 40).With(new ArbiterSight(2, 3, 7)).With(new ArbiterSight(2, 2, 50));

        Assert.Equal(new ArbiterSight(2, 3, 50), seen);
    }

    [Theory]
    [InlineData(0, 5, 5)]
    [InlineData(-1, 5, 5)]
    [InlineData(1, 0, 5)]
    [InlineData(1, 5, -1)]
    [InlineData(int.MaxValue, 5, 5)]
    public void A_witness_who_says_what_cannot_be_is_not_heard(int era, long sequence, long generation) =>
        Assert.Equal(default, ArbiterSight.Of(new ArbiterPoint { Era = era, Sequence = sequence, Generation = generation }));

    [Fact, Trait("Rule", "S14")]
    public void A_node_that_saw_it_further_gets_no_lease_from_it_whatever_its_row_says()
    {
        LeaseRow live = Cluster.Leased("n1", "a", 1);
        NodeHeartbeat witness = Cluster.Beat("n1", "a", 2) with { HighestArbiter = Further };

        LeaseRow renewed = Admission.Renewed(live, witness, Restored);
        AdmissionDecision newcomer = (Cluster.Beat("n2", "b", 1) with { HighestArbiter = Further }).Answer(Restored, null, null);

        Assert.Equal((2L, 1L), (renewed.Sequence, renewed.GrantedSequence));
        Assert.Equal(HeartbeatVerdict.Present, newcomer.Verdict);
    }

    [Fact, Trait("Rule", "S14")]
    public void A_node_that_saw_no_more_than_there_is_keeps_its_lease()
    {
        NodeHeartbeat beat = Cluster.Beat("n1", "a", 2) with { HighestArbiter = Further with { Sequence = 100 } };

        Assert.Equal(2, Admission.Renewed(Cluster.Leased("n1", "a", 1), beat, Restored).GrantedSequence);
    }

    [Fact, Trait("Rule", "S14")]
    public void Distrusted_it_grants_nothing_even_before_quorum_is_dissolved()
    {
        ArbiterState distrusted = Restored with { IsTrusted = false };

        Assert.Equal(1, Admission.Renewed(Cluster.Leased("n1", "a", 1), Cluster.Beat("n1", "a", 2), distrusted).GrantedSequence);
        Assert.Equal(HeartbeatVerdict.Present, Cluster.Beat("n2", "b", 1).Answer(distrusted, null, null).Verdict);
        Assert.True(Cluster.Evaluate(distrusted, null, TimeSpan.FromMinutes(1), Cluster.Of("n1"), Cluster.Leased("n1", "a", 1))!.HasDissolved);
    }

    [Fact, Trait("Rule", "S14")]
    public void The_new_era_lies_beyond_every_era_that_was_seen()
    {
        ArbiterAcceptanceDecision decision = Accept(1, Restored with { IsTrusted = false }, new ArbiterSight(3, 7, 0), TimeSpan.FromMinutes(1));

        Assert.Equal((ResultCode.Success, (int?)4), (decision.Result, decision.NewEra));
    }

    /// <summary>A lease of the forgotten time is in no row: only time ends it (S1), and a guard that was told nothing takes 5 s, and its watchdog as long (S7).</summary>
    [Theory, Trait("Rule", "S14")]
    [InlineData(null, false)]
    [InlineData(11_099, false)]
    [InlineData(11_100, true)]
    public void It_is_accepted_only_after_every_lease_that_may_have_been_granted_is_over(int? distrustedFor, bool isAccepted)
    {
        TimeSpan? waited = distrustedFor is { } milliseconds ? TimeSpan.FromMilliseconds(milliseconds) : null;

        ArbiterAcceptanceDecision decision = Accept(1, Restored with { IsTrusted = false }, default, waited, Cluster.Leased("n1", "a", 1));

        Assert.Equal(isAccepted ? ResultCode.Success : ResultCode.Again, decision.Result);
        Assert.Equal(isAccepted, decision.NewEra is not null);
    }

    /// <summary>No row says what the forgotten time placed on it: another node would start that after the acceptance.</summary>
    [Theory, Trait("Rule", "S14")]
    [InlineData(LeaseState.Live, 3, false, false)]
    [InlineData(LeaseState.Lost, 3, false, false)]
    [InlineData(LeaseState.Lost, 0, false, false)]
    [InlineData(LeaseState.Live, 0, false, true)]
    [InlineData(LeaseState.Fenced, 3, false, true)]
    [InlineData(LeaseState.Left, 3, false, true)]
    [InlineData(LeaseState.Live, 3, true, true)]
    [InlineData(LeaseState.Lost, 3, true, true)]
    public void A_node_that_no_time_ends_has_to_end_before_it_is_accepted(LeaseState state, long grantedIn, bool isSelfFencing, bool isAccepted)
    {
        LeaseRow row = Cluster.Leased("n2", "b", 1).As(state) with { GrantedIn = grantedIn, IsSelfFencing = isSelfFencing };

        ArbiterAcceptanceDecision decision = Accept(1, Restored with { IsTrusted = false }, default, TimeSpan.FromMinutes(1), Cluster.Leased("n1", "a", 1), row);

        Assert.Equal((isAccepted ? ResultCode.Success : ResultCode.Again, isAccepted), (decision.Result, decision.NewEra is not null));
        Assert.Equal(!isAccepted, decision.Reason.Contains("self-fence: n2. Wait", StringComparison.Ordinal));
    }

    /// <summary>A machine that stands still takes its guard with it: where there is a device, time ends only what a watchdog ends.</summary>
    [Theory, Trait("Rule", "S14")]
    [InlineData(LeaseState.Lost, 0, false)]
    [InlineData(LeaseState.Live, 0, false)]
    [InlineData(LeaseState.Lost, 200, true)]
    public void A_guard_beside_a_fence_device_is_believed_only_with_a_watchdog(LeaseState state, int watchdogMilliseconds, bool isAccepted)
    {
        LeaseRow row = Cluster.Leased("n2", "b", 1).As(state) with { Watchdog = TimeSpan.FromMilliseconds(watchdogMilliseconds) };

        ArbiterAcceptanceDecision decision = ArbiterAcceptance.Decide(
            new AcceptArbiter { RequestId = "r", Era = 1 }, Restored with { IsTrusted = false }, default, [row], TimeSpan.FromMinutes(1), WithDevices, Cluster.Timing);

        Assert.Equal(isAccepted ? ResultCode.Success : ResultCode.Again, decision.Result);
    }

    /// <summary>Admitted and leased in the forgotten time: no row says what was placed on it, and in maintenance it goes on running that.</summary>
    [Theory, Trait("Rule", "S14")]
    [InlineData(true, ResultCode.Again)]
    [InlineData(false, ResultCode.Success)]
    public void A_life_that_no_row_knows_has_to_end_first_if_it_ever_held_a_lease(bool hasHeldLease, ResultCode result)
    {
        ArbiterState distrusted = Restored with { IsQuorate = false, IsTrusted = false };
        NodeHeartbeat beat = Cluster.Beat("n1", "a2", 900) with
        {
            ProvenEnded = [new Incarnation("a")],
            HasHeldLease = hasHeldLease,
            Promise = Cluster.Promise with { IsSelfFencing = false, OnLeaseLoss = OnLeaseLoss.Maintenance },
        };

        AdmissionDecision.Admit admitted = Assert.IsType<AdmissionDecision.Admit>(beat.Answer(distrusted, null, Cluster.Leased("n1", "a", 1)));

        Assert.Equal(HeartbeatVerdict.Present, admitted.Verdict);
        Assert.Equal(result, Accept(1, distrusted, default, TimeSpan.FromMinutes(1), admitted.Row).Result);
        Assert.Equal(hasHeldLease, admitted.Row.MustComeAnew(Cluster.Quorate));
    }

    /// <summary>The same for a row of before its first lease.</summary>
    [Fact, Trait("Rule", "S14")]
    public void A_life_whose_row_knows_no_lease_although_it_held_one_has_to_end_first()
    {
        LeaseRow restored = Cluster.Present("n1", "a", 1) with { IsSelfFencing = false };
        NodeHeartbeat beat = Cluster.Beat("n1", "a", 900) with { HasHeldLease = true, Promise = Cluster.Promise with { IsSelfFencing = false, OnLeaseLoss = OnLeaseLoss.Maintenance } };

        LeaseRow renewed = Admission.Renewed(restored, beat, Restored with { IsQuorate = false, IsTrusted = false });

        Assert.Equal(ResultCode.Again, Accept(1, Restored with { IsTrusted = false }, default, TimeSpan.FromMinutes(1), renewed).Result);
        Assert.Equal(0, Admission.Renewed(restored, beat, Restored).GrantedSequence);
    }

    /// <summary>No lease that it never heard of runs out there, so nothing else would make it come anew, and the acceptance would be refused for ever.</summary>
    [Theory, Trait("Rule", "S14")]
    [InlineData(false, 3, false, HeartbeatVerdict.Refused)]
    [InlineData(false, 3, true, HeartbeatVerdict.Present)]
    [InlineData(false, 0, false, HeartbeatVerdict.Present)]
    [InlineData(true, 3, false, HeartbeatVerdict.Present)]
    public void A_life_that_never_heard_of_its_lease_is_told_to_come_anew_while_the_database_is_not_trusted(
        bool isTrusted, long grantedIn, bool hasHeldLease, HeartbeatVerdict verdict)
    {
        ArbiterState dissolved = Restored with { IsQuorate = false, IsTrusted = isTrusted };
        LeaseRow row = Cluster.Leased("n1", "a", 1) with { GrantedIn = grantedIn, IsSelfFencing = false };
        NodeHeartbeat beat = Cluster.Beat("n1", "a", 900) with { HasHeldLease = hasHeldLease };

        AdmissionDecision first = beat.Answer(dissolved, row, row);
        LeaseRow renewed = Assert.IsType<AdmissionDecision.Renew>(first).Row;

        Assert.Equal(verdict, first.Verdict);
        // The copy that comes by the other path says the same: one other answer, and the node begins to wait anew.
        Assert.Equal(verdict, beat.Answer(dissolved, renewed, renewed).Verdict);
        Assert.Equal((LeaseState.Live, 900L, row.GrantedSequence), (renewed.State, renewed.Sequence, renewed.GrantedSequence));
    }

    /// <summary>That it never held a lease is its own word, and a grant may still be on its way: only the next incarnation proves that this one has ended.</summary>
    [Fact, Trait("Rule", "S14")]
    public void Its_word_that_it_never_held_a_lease_opens_no_era_and_its_successor_does()
    {
        ArbiterState distrusted = Restored with { IsQuorate = false, IsTrusted = false };
        LeaseRow row = Cluster.Leased("n1", "a", 1) with { IsSelfFencing = false };
        NodePromise promise = Cluster.Promise with { IsSelfFencing = false };

        AdmissionDecision.Renew refused = Assert.IsType<AdmissionDecision.Renew>((Cluster.Beat("n1", "a", 900) with { Promise = promise }).Answer(distrusted, row, row));
        NodeHeartbeat successor = Cluster.Beat("n1", "a2", 901) with { Promise = promise, ProvenEnded = [new Incarnation("a")] };
        AdmissionDecision.Admit admitted = Assert.IsType<AdmissionDecision.Admit>(successor.Answer(distrusted, null, refused.Row));

        Assert.Equal(ResultCode.Again, Accept(1, distrusted, default, TimeSpan.FromMinutes(1), refused.Row).Result);
        Assert.Equal(ResultCode.Success, Accept(1, distrusted, default, TimeSpan.FromMinutes(1), admitted.Row).Result);
    }

    [Theory, Trait("Rule", "S14")]
    [InlineData(1, 2, true, ResultCode.Success)]
    [InlineData(2, 2, true, ResultCode.Invalid)]
    [InlineData(1, 2, false, ResultCode.Invalid)]
    public void A_word_about_another_era_opens_none_and_a_copy_of_the_one_that_did_is_answered_the_same(
        int ordered, int stored, bool isTrusted, ResultCode result)
    {
        ArbiterAcceptanceDecision decision = Accept(ordered, Restored with { Era = stored, IsTrusted = isTrusted }, default, TimeSpan.FromMinutes(1));

        Assert.Equal((result, (int?)null), (decision.Result, decision.NewEra));
    }

    [Fact, Trait("Rule", "S2")]
    public void How_long_it_is_distrusted_is_measured_by_the_replicas_own_clock_and_begins_anew_after_a_gap()
    {
        ArbiterState distrusted = Restored with { IsTrusted = false };

        (Watch watch, _) = Watch.Nothing.Watching(0, 2_000, distrusted);
        (Watch after, _) = watch.Watching(9_000, 9_200, distrusted);

        Assert.Equal(TimeSpan.FromSeconds(2), watch.HeldFor(Fact.Distrusted(distrusted)));
        Assert.Equal(TimeSpan.FromMilliseconds(200), after.HeldFor(Fact.Distrusted(distrusted)));
        Assert.Null(after.Watching(9_300, 9_400, Restored).Watch.HeldFor(Fact.Distrusted(distrusted)));
    }

    private static ArbiterAcceptanceDecision Accept(int era, ArbiterState stored, ArbiterSight highest, TimeSpan? distrustedFor, params LeaseRow[] rows) =>
        ArbiterAcceptance.Decide(new AcceptArbiter { RequestId = "r", Era = era }, stored, highest, [.. rows], distrustedFor, Cluster.Of("n1", "n2"), Cluster.Timing);
}
