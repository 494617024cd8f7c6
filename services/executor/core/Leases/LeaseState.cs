using System.Collections.Immutable;
using Quorate.Contracts.V1;
using Quorate.Model.Failsafe;

namespace Quorate.Executor.Core.Leases;

/// <summary>
/// What one incarnation knows about its permission to run services. The lease counts from the moment the answered heartbeat was
/// sent, never from when the answer came (rule S2); it only grows; and once it ran out it stays out: later grants are ignored, since
/// the guard has ended the incarnation by then (rule S9); unless the guard holds it.
/// </summary>
/// <remarks>All instants are milliseconds of CLOCK_BOOTTIME, which goes on in suspend.</remarks>
public sealed record LeaseState
{
    /// <summary>How many sent heartbeats are remembered; an answer to an older one earns nothing.</summary>
    public const int SentMax = 64;

    /// <summary>How many ttl an incarnation that was never counted knocks before it gives way to a new one.</summary>
    public const int RejectionTtls = 6;

    /// <summary>The shortest lease that is believed; a shorter one is taken for a malformed answer.</summary>
    public static readonly TimeSpan TtlMin = TimeSpan.FromMilliseconds(200);

    /// <summary>The length of a lease until the first answer names it.</summary>
    public static readonly TimeSpan TtlDefault = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The least for which answers may come over HTTP alone. Longer than a transport takes to reconnect by itself, and much shorter than what the quorum
    /// service forgives before it calls the node deaf (rule S3).
    /// </summary>
    public static readonly TimeSpan BusSilenceMin = TimeSpan.FromSeconds(15);

    private LeaseState()
    {
    }

    /// <summary>No heartbeat sent, nothing granted.</summary>
    public static LeaseState None { get; } = new();

    /// <summary>When each remembered heartbeat was sent, by sequence.</summary>
    public ImmutableSortedDictionary<long, long> Sent { get; private init; } = ImmutableSortedDictionary<long, long>.Empty;

    /// <summary>Until when services may run; null before the first grant.</summary>
    public long? DeadlineMilliseconds { get; private init; }

    /// <summary>True while the guard ends nothing for want of a lease: a lease that ran out permits no start, and may be renewed.</summary>
    public bool IsHeld { get; private init; }

    /// <summary>True once the lease ran out: for ever.</summary>
    public bool HasEnded { get; private init; }

    /// <summary>The length of the newest lease, or of the one that is waited for.</summary>
    public TimeSpan Ttl { get; private init; } = TtlDefault;

    /// <summary>The newest sequence that was answered; 0 before the first.</summary>
    public long NewestAnswer { get; private init; }

    /// <summary>The newest sequence that was answered over the bus; 0 before the first.</summary>
    public long NewestBusAnswer { get; private init; }

    /// <summary>The newest sequence that was granted; 0 before the first.</summary>
    public long NewestGrant { get; private init; }

    /// <summary>The newest sequence that was granted over HTTP, or renewed from memory; 0 before the first.</summary>
    public long NewestHttpGrant { get; private init; }

    /// <summary>The highest membership generation named by a grant; 0 before the first.</summary>
    public long GrantedGeneration { get; private init; }

    /// <summary>Since when all answers were refusals with nothing in the way but this incarnation itself; null when the newest was another.</summary>
    public long? RefusedSince { get; private init; }

    /// <summary>True once the arbiter counted this incarnation, with a lease or without.</summary>
    public bool WasCounted { get; private init; }

    /// <summary>The replicas that may extend this lease while the database is unavailable (rule S15).</summary>
    public FailsafeReplicas Failsafe { get; init; } = FailsafeReplicas.None;

    /// <summary>The newest sequence that renewed the lease, by a grant or an extension; 0 before the first.</summary>
    internal long NewestRenewal { get; private init; }

    /// <summary>The same, without the extensions by a single replica that suffice in a pair.</summary>
    internal long NewestMajorityRenewal { get; private init; }

    /// <summary>True if the replicas permit starts on an extension, and none has refused the node since its last grant.</summary>
    internal bool StartsOnExtension => ExtensionPermitsStart && NewestDenial <= NewestGrant;

    /// <summary>True while services stay without a time limit, as in a pair. Time never fences such a node.</summary>
    internal bool IsKeptUntilFenced { get; init; }

    /// <summary>Null until a replica has ordered a lease time.</summary>
    internal WantedTtl? Wanted { get; private init; }

    internal Routine Routine { get; init; } = Routine.None;

    private bool ExtensionPermitsStart { get; init; }

    /// <summary>The deadline by renewals from memory alone; 0 before the first.</summary>
    private long RoutineUntil { get; init; }

    /// <summary>The deadline by grants alone; 0 before the first.</summary>
    private long GrantedUntil { get; init; }

    /// <summary>The latest era of the database that a grant has named; 0 before the first.</summary>
    private int GrantedEra { get; init; }

    /// <summary>The newest sequence that a replica with a working database did not grant.</summary>
    private long NewestDenial { get; init; }

    /// <summary>The newest sequence that was extended after the last grant had expired. The bus carries no answers then.</summary>
    private long NewestInFailsafe { get; init; }

    /// <summary>The replicas that extended each remembered heartbeat.</summary>
    private ImmutableDictionary<long, ReplicaSet> Extensions { get; init; } = ImmutableDictionary<long, ReplicaSet>.Empty;

    /// <summary>For how long answers may come over HTTP alone; half a lease has two heartbeats.</summary>
    private TimeSpan BusSilenceMax => Ttl / 2 > BusSilenceMin ? Ttl / 2 : BusSilenceMin;

    /// <summary>True from the first grant on.</summary>
    public bool IsAdmitted => DeadlineMilliseconds is not null;

    /// <summary>True while services may run.</summary>
    public bool IsValidAt(long now) => !HasEnded && DeadlineMilliseconds > now;

    /// <summary>True while only extensions for want of a commit keep the lease valid (rule S15).</summary>
    public bool IsInFailsafeAt(long now) => IsValidAt(now) && Math.Max(GrantedUntil, RoutineUntil) <= now;

    internal bool PermitsStartAt(long now) => IsValidAt(now) && (StartsOnExtension || GrantedUntil > now);

    /// <summary>
    /// True when this incarnation's queue brings nothing although the broker is there: heartbeats are answered over HTTP, and none has been over the bus
    /// for longer than it may (rule S3).
    /// </summary>
    /// <param name="since">When the queue was connected, or the broker was there again, whichever was later.</param>
    public bool IsDeafSince(long since) =>
        NewestAnswer - Math.Max(Math.Max(NewestBusAnswer, NewestInFailsafe), since) > BusSilenceMax.TotalMilliseconds;

    /// <summary>Remembers a heartbeat; to be called before it leaves, so that the lease never counts from too late.</summary>
    /// <param name="sequence">Greater than any before.</param>
    /// <param name="at">When it is sent.</param>
    public LeaseState WithSent(long sequence, long at)
    {
        ImmutableSortedDictionary<long, long> sent = Sent.Add(sequence, at);
        LeaseState state = this with { Sent = sent, Failsafe = Failsafe.WithSent(sequence), Routine = Routine.WithSent(sequence, this) };
        long oldest = sent.Keys.First();
        return sent.Count > SentMax ? state with { Sent = sent.Remove(oldest), Extensions = Extensions.Remove(oldest) } : state;
    }

    /// <summary>Takes the lease time of the newest order. A shorter one sets the pace at once, and a longer one with its grant.</summary>
    internal LeaseState WithWanted(long? milliseconds) =>
        milliseconds is not { } wanted || wanted == Wanted?.Milliseconds || wanted < TtlMin.TotalMilliseconds ? this : this with
        {
            Wanted = WantedTtl.After(Wanted, wanted, Sent.Keys),
            Ttl = wanted < Ttl.TotalMilliseconds ? TimeSpan.FromMilliseconds(wanted) : Ttl,
        };

    /// <summary>What the guard said that it does from now on. Its word counts: while it holds the incarnation, that has not ended.</summary>
    public LeaseState WithHeld(bool isHeld) => this with { IsHeld = isHeld, HasEnded = HasEnded && !isHeld };

    /// <summary>Marks the lease as ended when its deadline has passed.</summary>
    public LeaseState At(long now) => DeadlineMilliseconds <= now && !HasEnded && !IsHeld ? this with { HasEnded = true } : this;

    /// <summary>Takes one answer. One to a heartbeat that was not sent by this executor, or was forgotten, changes nothing.</summary>
    /// <param name="answer">For this incarnation; the caller has checked.</param>
    /// <param name="overBus">True when it came over the bus, false when it came over HTTP.</param>
    /// <param name="now">When it came.</param>
    public LeaseState WithAnswer(HeartbeatAnswer answer, bool overBus, long now)
    {
        LeaseState state = At(now);
        if (!state.Sent.TryGetValue(answer.Sequence, out long sentAt))
        {
            return state;
        }

        answer = answer with { TtlMilliseconds = Math.Min(answer.TtlMilliseconds, Wanted?.MaxFor(answer.Sequence) ?? long.MaxValue) };
        state = state with { Routine = state.Routine.WithAnswer(answer, overBus) };
        if (answer.Verdict != HeartbeatVerdict.Extended || answer.IsRoutine)
        {
            state = state with
            {
                Failsafe = state.Failsafe.WithAnswer(answer, overBus),
                NewestBusAnswer = overBus ? Math.Max(state.NewestBusAnswer, answer.Sequence) : state.NewestBusAnswer,
            };
        }

        if (answer.Verdict == HeartbeatVerdict.Extended)
        {
            return state.WithExtension(answer, sentAt, now);
        }

        state = state with
        {
            NewestDenial = answer.Verdict == HeartbeatVerdict.Granted ? state.NewestDenial : Math.Max(state.NewestDenial, answer.Sequence),

            // A node that waits for quorum is lost like any other when it beats too slowly for its ttl.
            Ttl = answer.Verdict == HeartbeatVerdict.Present && answer.TtlMilliseconds >= TtlMin.TotalMilliseconds && answer.Sequence >= state.NewestAnswer
                ? TimeSpan.FromMilliseconds(answer.TtlMilliseconds)
                : state.Ttl,
            NewestAnswer = Math.Max(state.NewestAnswer, answer.Sequence),
            WasCounted = state.WasCounted || answer.Verdict != HeartbeatVerdict.Refused || answer.IsIncarnationOver,
            RefusedSince = answer is { Verdict: HeartbeatVerdict.Refused, Blocking: null } ? state.RefusedSince ?? now : null,
        };

        // A grant that is over when it comes permits nothing and ends nothing: nothing ran under it, and the guard never heard of it.
        bool isGrant = answer.Verdict == HeartbeatVerdict.Granted && answer.TtlMilliseconds >= TtlMin.TotalMilliseconds
            && sentAt + answer.TtlMilliseconds > now;
        state = isGrant && !overBus ? state with { NewestHttpGrant = Math.Max(state.NewestHttpGrant, answer.Sequence) } : state;
        return !isGrant || state.HasEnded ? state
            : IsTooLateToJoin(answer, now - sentAt) ? state with { NewestGrant = Math.Max(NewestGrant, answer.Sequence) }
            : state.WithGrant(answer, sentAt);
    }

    /// <summary>
    /// True when an answer says that quorum was lost in a later generation than that of the newest grant (rule S1). Old answers that
    /// arrive late take nothing back, nor does a refusal: it renews nothing, and the lease runs out by itself.
    /// </summary>
    public bool IsWithdrawnBy(HeartbeatAnswer answer) =>
        IsAdmitted && answer is { Verdict: HeartbeatVerdict.Present, IsQuorate: false } && answer.Sequence > NewestGrant
        && answer.Generation > GrantedGeneration;

    /// <summary>True when quorum was lost in a later generation than that of the newest grant (rule S1).</summary>
    public bool IsWithdrawnBy(QuorumDissolved dissolved) => IsAdmitted && dissolved.Generation > GrantedGeneration;

    /// <summary>True for a denial by a database whose history was given up, while a lease of a later era is valid (rule S14).</summary>
    /// <remarks>If it is the only database, as after a restore, nothing renews that lease, and the following denials count.</remarks>
    internal bool Ignores(HeartbeatAnswer answer, long now) =>
        answer.Verdict is HeartbeatVerdict.Present or HeartbeatVerdict.Refused && answer.Arbiter?.Era < GrantedEra && IsValidAt(now);

    /// <inheritdoc cref="Ignores(HeartbeatAnswer, long)"/>
    internal bool Ignores(QuorumDissolved dissolved, long now) => dissolved.Era < GrantedEra && IsValidAt(now);

    /// <summary>
    /// True when this incarnation has no future: the arbiter refuses it without another one standing in the way, and it holds no
    /// lease. One that was counted before was lost or fenced, and comes back only as a new incarnation (rule S5): it gives way when its
    /// next heartbeat is refused as well, but where services run on without a lease, after a ttl. One that never was may just not be configured yet, and waits longer.
    /// </summary>
    public bool IsRejectedForGood(long now) =>
        RefusedSince is { } since && !IsValidAt(now) && now - since >= (WasCounted ? IsHeld ? Ttl : Ttl / HeartbeatRhythm.BeatsPerTtl : Ttl * RejectionTtls).TotalMilliseconds;

    /// <summary>A first lease that arrives half used could expire before the next. The node joins with its extension instead.</summary>
    private bool IsTooLateToJoin(HeartbeatAnswer grant, long age) =>
        !IsAdmitted && grant.StoredFailsafeReplicas is not null && age > grant.TtlMilliseconds / 2;

    /// <summary>Counts one replica's extension. After a denial none takes effect until the next grant.</summary>
    private LeaseState WithExtension(HeartbeatAnswer answer, long sentAt, long now)
    {
        if (answer.FailsafeReplica is not { } id || !ReplicaSet.IsId(id) || answer.TtlMilliseconds < TtlMin.TotalMilliseconds)
        {
            return this;
        }

        ReplicaSet extending = ReplicaSet.Of([.. Extensions.GetValueOrDefault(answer.Sequence).Ids, id]);
        LeaseState state = this with
        {
            Extensions = Extensions.SetItem(answer.Sequence, extending),
            ExtensionPermitsStart = answer.ExtensionPermitsStart ?? ExtensionPermitsStart,
            NewestAnswer = Math.Max(NewestAnswer, answer.Sequence),
        };
        long deadline = sentAt + answer.TtlMilliseconds;
        bool isMajority = Failsafe.Promise?.IsSatisfiedBy(extending) == true;
        bool counts = !HasEnded && deadline > now && NewestDenial <= NewestGrant
            && (isMajority || (IsKeptUntilFenced && answer.ExtensionPermitsStart == true));
        return !counts ? state : state with
        {
            DeadlineMilliseconds = Math.Max(DeadlineMilliseconds ?? long.MinValue, deadline),
            NewestRenewal = Math.Max(NewestRenewal, answer.Sequence),
            NewestMajorityRenewal = Math.Max(NewestMajorityRenewal, isMajority ? answer.Sequence : 0),
            NewestInFailsafe = !answer.IsRoutine && Math.Max(GrantedUntil, RoutineUntil) <= now
                ? Math.Max(NewestInFailsafe, answer.Sequence) : NewestInFailsafe,
            RoutineUntil = answer.IsRoutine ? Math.Max(RoutineUntil, deadline) : RoutineUntil,
            NewestHttpGrant = answer.IsRoutine ? Math.Max(NewestHttpGrant, answer.Sequence) : NewestHttpGrant,

            // An executor that restarted during the outage has no grant to learn these from.
            Ttl = TimeSpan.FromMilliseconds(answer.TtlMilliseconds),
            GrantedGeneration = Math.Max(GrantedGeneration, answer.Generation),
            WasCounted = true,
        };
    }

    private LeaseState WithGrant(HeartbeatAnswer answer, long sentAt) => this with
    {
        DeadlineMilliseconds = Math.Max(DeadlineMilliseconds ?? long.MinValue, sentAt + answer.TtlMilliseconds),
        Ttl = answer.Sequence >= NewestGrant ? TimeSpan.FromMilliseconds(answer.TtlMilliseconds) : Ttl,
        NewestGrant = Math.Max(NewestGrant, answer.Sequence),
        NewestRenewal = Math.Max(NewestRenewal, answer.Sequence),
        NewestMajorityRenewal = Math.Max(NewestMajorityRenewal, answer.Sequence),
        GrantedUntil = Math.Max(GrantedUntil, sentAt + answer.TtlMilliseconds),
        GrantedEra = Math.Max(GrantedEra, answer.Arbiter?.Era ?? 0),
        GrantedGeneration = Math.Max(GrantedGeneration, answer.Generation),
    };
}
