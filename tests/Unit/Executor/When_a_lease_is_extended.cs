using Quorate.Contracts.V1;
using Quorate.Executor.Core.Leases;
using Quorate.Model.Failsafe;

namespace Quorate.Tests.Unit.Executor;

[Trait("Rule", "S15")]
public sealed class When_a_lease_is_extended
{
    private const long Ttl = 10_000;
    private const long Interval = 2_000;

    private LeaseState _lease = LeaseState.None;
    private long _now;
    private bool? _permitsStart;
    private bool _isRoutine;

    [Theory]
    [InlineData("a", "a", true)]
    [InlineData("a b", "a", false)]
    [InlineData("a b", "a b", true)]
    [InlineData("a b c", "a c", true)]
    [InlineData("a b c", "a a", false)]
    [InlineData("a b c", "a x", false)]
    public void It_takes_a_strict_majority_of_the_confirmed_set(string set, string extending, bool isValid)
    {
        Beat(HeartbeatVerdict.Granted, set, times: 2);

        Beat(HeartbeatVerdict.Extended, extending, times: 100);

        Assert.Equal((isValid, isValid), (_lease.IsValidAt(_now), _lease.IsInFailsafeAt(_now)));
    }

    [Theory]
    [InlineData(true, "a b", false, true)]
    [InlineData(false, "a b", false, false)]
    [InlineData(null, "a b", false, false)]
    [InlineData(true, "a", false, false)]
    [InlineData(true, "a", true, true)]
    [InlineData(false, "a", true, false)]
    public void A_start_needs_the_permission_of_the_replicas_and_a_majority_unless_time_never_fences_the_node(
        bool? isPermitted, string extending, bool isKept, bool starts)
    {
        Beat(HeartbeatVerdict.Granted, "a b", times: 2);
        (_permitsStart, _lease) = (isPermitted, _lease.WithHeld(true) with { IsKeptUntilFenced = isKept });

        Beat(HeartbeatVerdict.Extended, extending, times: 10);

        Assert.Equal(starts, _lease.PermitsStartAt(_now));
        Beat(HeartbeatVerdict.Refused, "a");
        Assert.False(_lease.PermitsStartAt(_now));
    }

    [Fact]
    public void Extensions_of_different_heartbeats_do_not_add_up()
    {
        Beat(HeartbeatVerdict.Granted, "a b c", times: 2);
        long? granted = _lease.DeadlineMilliseconds;

        Beat(HeartbeatVerdict.Extended, "a");
        Beat(HeartbeatVerdict.Extended, "b");

        Assert.Equal(granted, _lease.DeadlineMilliseconds);
    }

    [Fact]
    public void An_expired_lease_stays_expired()
    {
        Beat(HeartbeatVerdict.Granted, "a", times: 2);
        _now += Ttl;

        Beat(HeartbeatVerdict.Extended, "a");

        Assert.False(_lease.IsValidAt(_now));
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(1, true)]
    public void A_refusal_overrides_extensions_until_the_next_grant(int grants, bool isValid)
    {
        Beat(HeartbeatVerdict.Granted, "a b c", times: 2);
        Beat(HeartbeatVerdict.Refused, "a");
        Beat(HeartbeatVerdict.Granted, "a", grants);

        Beat(HeartbeatVerdict.Extended, "b c", times: 10);

        Assert.Equal(isValid, _lease.IsValidAt(_now));
    }

    [Theory]
    [InlineData("a", false)]
    [InlineData("b c", false)]
    [InlineData("a b", true)]
    public void An_unconfirmed_change_takes_a_majority_of_both_sets(string extending, bool isValid)
    {
        Beat(HeartbeatVerdict.Granted, "a", times: 2);
        Beat(HeartbeatVerdict.Granted, "a b c");

        Beat(HeartbeatVerdict.Extended, extending, times: 10);

        Assert.Equal(isValid, _lease.IsValidAt(_now));
    }

    [Theory]
    [InlineData(HeartbeatVerdict.Granted, "a b")]
    [InlineData(HeartbeatVerdict.Extended, "a b c")]
    public void A_silent_replica_leaves_the_set_only_while_the_database_works(HeartbeatVerdict verdict, string expected)
    {
        Beat(HeartbeatVerdict.Granted, "a b c", times: 2);

        Beat(verdict, "a b", FailsafeReplicas.MissedGrantsMax + 2);

        Assert.Equal(new FailsafePromise(ReplicaSet.Parse(expected), ReplicaSet.Parse(expected)), _lease.Failsafe.Promise);
    }

    [Fact]
    public void Failsafe_begins_only_after_the_last_replica_is_upgraded()
    {
        Beat(HeartbeatVerdict.Granted, "a old", times: 10);
        FailsafePromise? mixed = _lease.Failsafe.Promise;

        Beat(HeartbeatVerdict.Granted, "a b", times: 6);

        Assert.Null(mixed);
        Assert.Equal(ReplicaSet.Of("a", "b"), _lease.Failsafe.Promise?.Previous);
    }

    [Fact]
    public void The_silence_of_the_bus_during_the_outage_is_no_reason_to_reconnect()
    {
        Beat(HeartbeatVerdict.Granted, "a", times: 2);

        Beat(HeartbeatVerdict.Extended, "a", times: 100);
        Beat(HeartbeatVerdict.Granted, "a");

        Assert.False(_lease.IsDeafSince(0));
    }

    [Fact]
    [Trait("Rule", "S21")]
    public void Renewals_from_memory_are_not_failsafe_and_keep_their_replicas_in_the_set()
    {
        Beat(HeartbeatVerdict.Granted, "a b c", times: 2);
        (_isRoutine, _permitsStart) = (true, true);

        for (int round = 0; round < 100; round++)
        {
            Beat(HeartbeatVerdict.Granted, "a");
            Beat(HeartbeatVerdict.Extended, "a b c", times: 10);
        }

        Assert.Equal((true, false, true), (_lease.PermitsStartAt(_now), _lease.IsInFailsafeAt(_now), _lease.Routine.IsRoutine));
        Assert.Equal(ReplicaSet.Of("a", "b", "c"), _lease.Failsafe.Promise?.Current);
    }

    [Theory]
    [Trait("Rule", "S21")]
    [InlineData(HeartbeatVerdict.Granted, "a b c", false, true)]
    [InlineData(HeartbeatVerdict.Granted, "a b c", true, false)]
    [InlineData(HeartbeatVerdict.Granted, "a b", false, false)]
    [InlineData(HeartbeatVerdict.Extended, "a b c", false, false)]
    [InlineData(HeartbeatVerdict.Present, "a b c", false, false)]
    public void A_heartbeat_is_routine_after_all_replicas_renewed_the_previous_one_and_no_order_came(
        HeartbeatVerdict verdict, string responding, bool hasOrder, bool isRoutine)
    {
        Beat(HeartbeatVerdict.Granted, "a b c", times: 3);
        Beat(verdict, responding);
        _lease = hasOrder ? _lease with { Routine = _lease.Routine.WithNews() } : _lease;

        Assert.Equal(isRoutine, _lease.WithSent(_now + Interval, _now + Interval).Routine.IsRoutine);
    }

    private void Beat(HeartbeatVerdict verdict, string replicas, int times = 1)
    {
        for (int beat = 0; beat < times; beat++)
        {
            _now += Interval;
            _lease = _lease.Failsafe.ToSave is { } promise ? _lease with { Failsafe = _lease.Failsafe.WithSaved(promise) } : _lease;
            _lease = replicas.Split(' ').Aggregate(_lease.WithSent(_now, _now), (lease, id) => lease.WithAnswer(AnswerOf(id), false, _now));
        }

        HeartbeatAnswer AnswerOf(string id) => new()
        {
            Node = new("n1"),
            Incarnation = new("one"),
            Sequence = _now,
            Verdict = verdict,
            TtlMilliseconds = Ttl,
            Generation = 1,
            IsQuorate = true,
            ExtensionPermitsStart = _permitsStart,
            IsRoutine = _isRoutine && verdict == HeartbeatVerdict.Extended,
            FailsafeReplica = id == "old" ? null : id,
            StoredFailsafeReplicas = _lease.Failsafe.Promise?.Current.Ids,
        };
    }
}
