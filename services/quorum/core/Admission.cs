using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Configuration;
using Quorate.Model.Failsafe;

namespace Quorate.Quorum.Core;

/// <summary>
/// What a heartbeat earns. A live incarnation is renewed; a new one is admitted only when the one before it has ended; one that was
/// lost, fenced or has left never comes back. Presence is given to all of them, permission only while the cluster is quorate.
/// </summary>
/// <remarks>The service renews the usual case by one statement without asking here; that statement says what <see cref="Renewed"/> says.</remarks>
public static class Admission
{
    private const int IncarnationLengthMax = 64;
    private const int ProvenEndedMax = 100;
    private const long RideThroughMillisecondsMax = int.MaxValue * 1000L;

    /// <summary>Decides what one heartbeat earns (rules S1, S3, S4, S5).</summary>
    public static AdmissionDecision Decide(AdmissionSituation situation)
    {
        NodeHeartbeat heartbeat = situation.Heartbeat;
        if (FindFault(heartbeat) is { } fault)
        {
            return new AdmissionDecision.Refuse(fault);
        }

        if (situation.Configured is null)
        {
            return new AdmissionDecision.Refuse(
                $"cluster.conf has no node '{heartbeat.Node}': add a clusternode of that name, or set Quorate:Node to a configured node");
        }

        return situation.Own switch
        {
            { State: LeaseState.Live } live => AnswerLive(situation, live),
            { } ended => AnswerEnded(situation, ended),
            null => AnswerNewcomer(situation),
        };
    }

    /// <summary>Nothing that a database refuses as a text may come in: one bad heartbeat must not spoil those stored with it.</summary>
    internal static bool IsIncarnation(Incarnation incarnation) => incarnation.Value is { Length: > 0 and <= IncarnationLengthMax } text
        && text.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_' or '.');

    /// <summary>What makes a heartbeat unusable whoever sent it; null when it is sound.</summary>
    public static string? FindFault(NodeHeartbeat heartbeat)
    {
        // What the records call never null can be null all the same: JSON from elsewhere says what it likes.
        NodePromise? promise = heartbeat.Promise;
        IReadOnlyList<Incarnation>? provenEnded = heartbeat.ProvenEnded;
        return heartbeat switch
        {
            _ when string.IsNullOrWhiteSpace(heartbeat.Node.Value) => "the heartbeat has no node name",
            _ when provenEnded is null => "the list of ended incarnations may be empty or omitted, but not null",
            _ when !provenEnded.Append(heartbeat.Incarnation).All(IsIncarnation) =>
                $"an incarnation is 1 to {IncarnationLengthMax} letters, digits, '-', '_' and '.'",
            _ when provenEnded.Count > ProvenEndedMax => $"a heartbeat names at most {ProvenEndedMax} ended incarnations",
            { FailsafeReplicas: { } ids } when ids.Count > ReplicaSet.CountMax || !ids.All(ReplicaSet.IsId) =>
                $"failsafeReplicas holds at most {ReplicaSet.CountMax} IDs, each of 1 to 128 letters, digits, '-', '_' and '.'",
            { Boot: { } boot } when !IsIncarnation(new(boot)) => $"a boot is 1 to {IncarnationLengthMax} letters, digits, '-', '_' and '.'",
            { Sequence: <= 0 } => $"the heartbeat's sequence must be 1 or more, not {heartbeat.Sequence}",
            _ when heartbeat.NewestAnswer < 0 || heartbeat.NewestAnswer > heartbeat.Sequence
                || heartbeat.NewestBusAnswer < 0 || heartbeat.NewestBusAnswer > heartbeat.Sequence =>
                "the heartbeat acknowledges a response to a sequence that was not yet sent",
            _ when promise is null => "the heartbeat has no self-fencing guarantee (promise)",
            _ when QuorumTiming.ProblemsOfPromise(promise.StopDeadlineMilliseconds, promise.WatchdogMilliseconds) is [var problem, ..] => problem,
            _ when promise is { IsSelfFencing: true, OnLeaseLoss: not (null or OnLeaseLoss.Stop) } =>
                "a node cannot self-fence and also keep its services without a lease, but the heartbeat says both",
            _ when promise.TtlMilliseconds is < ConfigurationLimits.LeaseMillisecondsMin or > ConfigurationLimits.LeaseMillisecondsMax
                || promise.LeaseLeftMilliseconds is < 0 or > ConfigurationLimits.LeaseMillisecondsMax =>
                $"a lease time is {ConfigurationLimits.LeaseMillisecondsMin} to {ConfigurationLimits.LeaseMillisecondsMax} ms",
            _ when promise is { RideThroughMilliseconds: <= 0 or > RideThroughMillisecondsMax }
                or { RideThroughMilliseconds: not null, OnLeaseLoss: not OnLeaseLoss.Keep } =>
                $"a ride-through is 1 to {RideThroughMillisecondsMax} ms, and needs the mode keep",
            _ when provenEnded.Contains(heartbeat.Incarnation) => "the heartbeat lists its own incarnation as ended",
            // Its last heartbeat is accepted, so that a node that is stopped for the upgrade is not fenced.
            { IsFromUnsupportedRelease: true, Leaving: false } =>
                "the node runs Quorate 0.4.0 or older, which cannot run beside this release: install 0.5.0 first",
            _ => null,
        };
    }

    /// <summary>A live row after a growing sequence: presence always, a lease where the situation permits one.</summary>
    public static LeaseRow Renewed(LeaseRow row, NodeHeartbeat heartbeat, ArbiterState arbiter)
    {
        bool isGranted = IsPermitted(row, heartbeat, arbiter);
        TimeSpan stopDeadline = TimeSpan.FromMilliseconds(heartbeat.Promise.StopDeadlineMilliseconds);
        TimeSpan watchdog = TimeSpan.FromMilliseconds(heartbeat.Promise.WatchdogMilliseconds);
        TimeSpan ttl = heartbeat.Promise.TtlMilliseconds is { } asked ? TimeSpan.FromMilliseconds(asked) : Cover(row.Ttl, heartbeat);
        return row with
        {
            // The wait for a withdrawn lease counts from the withdrawal, not from the heartbeat.
            Ttl = isGranted || ttl > row.Ttl ? ttl : row.Ttl,
            RideThrough = heartbeat.Promise.RideThroughMilliseconds is { } limit ? TimeSpan.FromMilliseconds(limit) : null,
            Sequence = heartbeat.Sequence,
            GrantedSequence = isGranted ? heartbeat.Sequence : row.GrantedSequence,
            FailsafeReplicas = isGranted && heartbeat.FailsafeReplicas is { } ids ? ReplicaSet.Of(ids) : row.FailsafeReplicas,
            GrantedIn = isGranted ? arbiter.FormedAt : HasForgotten(row, heartbeat) ? LeaseRow.ForgottenFormation : row.GrantedIn,
            // Within one incarnation a promise can only get weaker: an earlier lease may still count on the longer time (S4).
            StopDeadline = stopDeadline > row.StopDeadline ? stopDeadline : row.StopDeadline,
            Watchdog = watchdog > row.Watchdog ? watchdog : row.Watchdog,
            // But for a guard that ends every lease it holds before its executor says so, the one promise that can be taken back (ADR 0009).
            IsSelfFencing = heartbeat.Promise.IsSelfFencing && (row.IsSelfFencing || heartbeat.Promise.OnLeaseLoss is not null),
            OnLeaseLoss = heartbeat.Promise.OnLeaseLoss ?? OnLeaseLoss.Stop,
            IsOnLeaseLossApplied = heartbeat.Promise.IsOnLeaseLossApplied,
            IsHandingOver = heartbeat.HandingOver,
            Problems = ReportedProblems.Of(heartbeat),
            CanSearch = heartbeat.CanSearch,
            IsAdopting = heartbeat.IsAdopting,
            Boot = heartbeat.Boot,
        };
    }

    /// <summary>What a live incarnation is told whose heartbeat earned no lease.</summary>
    /// <param name="row">As it is stored now.</param>
    /// <param name="heartbeat">Its own.</param>
    /// <param name="arbiter">As this replica knows it.</param>
    public static AdmissionDecision.Renew AnswerWithoutLease(LeaseRow row, NodeHeartbeat heartbeat, ArbiterState arbiter) => row switch
    {
        _ when row.MustComeAnew(arbiter) => new AdmissionDecision.Renew(
            row, HeartbeatVerdict.Refused,
                "quorum dissolved while this incarnation held a lease: the node must stop its services and rejoin"),
        _ when HasMissedLease(row, heartbeat, arbiter) => new AdmissionDecision.Renew(
            row, HeartbeatVerdict.Refused,
                "the database lost committed data (#1130) and records a lease that this incarnation never received: the node must rejoin"),
        _ => new AdmissionDecision.Renew(row, HeartbeatVerdict.Present, ReasonPresent(arbiter)),
    };

    /// <summary>
    /// True for an incarnation that was given a lease and never heard of it, while the database is not trusted. No lease of it runs out, so it would
    /// live on and keep an operator from accepting the database (S14). What the node says of itself proves nothing: only that it came anew does.
    /// </summary>
    private static bool HasMissedLease(LeaseRow row, NodeHeartbeat heartbeat, ArbiterState arbiter) =>
        !arbiter.IsTrusted && row.GrantedIn != 0 && !heartbeat.HasHeldLease;

    /// <summary>A node that saw the arbiter further than it is now is a witness that it went back: it gets nothing from it (S14).</summary>
    private static bool MayGrant(NodeHeartbeat heartbeat, ArbiterState arbiter) =>
        arbiter.MayGrant && !ArbiterSight.Of(heartbeat.HighestArbiter).IsAheadOf(arbiter);

    private static bool IsPermitted(LeaseRow row, NodeHeartbeat heartbeat, ArbiterState arbiter) =>
        MayGrant(heartbeat, arbiter) && !row.IsWithdrawn(arbiter) && !HasForgotten(row, heartbeat);

    /// <summary>True for a row of before its first lease: the node knows of one, so the database went back (S14).</summary>
    private static bool HasForgotten(LeaseRow row, NodeHeartbeat heartbeat) => row.GrantedIn == 0 && heartbeat.HasHeldLease;

    /// <summary>A lease that the database has forgotten can last longer than the time that it has now (S4, S14).</summary>
    private static TimeSpan Cover(TimeSpan ttl, NodeHeartbeat heartbeat) =>
        TimeSpan.FromMilliseconds(heartbeat.Promise.LeaseLeftMilliseconds) is var left && left > ttl ? left : ttl;

    private static AdmissionDecision AnswerLive(AdmissionSituation situation, LeaseRow own)
    {
        NodeHeartbeat heartbeat = situation.Heartbeat;
        ArbiterState arbiter = situation.Arbiter;
        if (heartbeat.Leaving && heartbeat.Sequence >= own.Sequence)
        {
            return new AdmissionDecision.Leave(own.Become(LeaseState.Left, situation.Now, "stopped all services and left"),
                "left at its own request");
        }

        if (own.MustComeAnew(arbiter))
        {
            // It still votes, so its sequence is stored; permission it gets only as a new incarnation (S1).
            return AnswerWithoutLease(own with { Sequence = Math.Max(own.Sequence, heartbeat.Sequence) }, heartbeat, arbiter);
        }

        if (heartbeat.Sequence <= own.Sequence)
        {
            bool wasGranted = IsPermitted(own, heartbeat, arbiter) && heartbeat.Sequence <= own.GrantedSequence;
            AdmissionDecision.Renew without = AnswerWithoutLease(own, heartbeat, arbiter);
            return wasGranted ? new AdmissionDecision.Repeat(HeartbeatVerdict.Granted, "") : new AdmissionDecision.Repeat(without.Verdict, without.Reason);
        }

        if (situation.Deafness is { } deafness)
        {
            return new AdmissionDecision.Refuse(deafness);
        }

        LeaseRow renewed = Renewed(own, heartbeat, arbiter);
        return renewed.GrantedSequence == heartbeat.Sequence
            ? new AdmissionDecision.Renew(renewed, HeartbeatVerdict.Granted, "")
            : AnswerWithoutLease(renewed, heartbeat, arbiter);
    }

    private static AdmissionDecision AnswerEnded(AdmissionSituation situation, LeaseRow own) => own.State switch
    {
        LeaseState.Lost when situation.Heartbeat.Leaving =>
            new AdmissionDecision.Leave(own.Become(LeaseState.Left, situation.Now,
                "was lost, then confirmed that all its services had stopped"),
                "left at its own request"),
        LeaseState.Lost => new AdmissionDecision.Refuse(
            $"this incarnation was lost ({own.Reason}): the node must stop its services and rejoin"),
        LeaseState.Fenced => new AdmissionDecision.Refuse($"this incarnation was fenced ({own.Reason}): the node must rejoin"),
        _ => new AdmissionDecision.Refuse($"this incarnation has left ({own.Reason}): the node must rejoin"),
    };

    private static AdmissionDecision AnswerNewcomer(AdmissionSituation situation)
    {
        NodeHeartbeat heartbeat = situation.Heartbeat;
        if (heartbeat.Leaving)
        {
            return new AdmissionDecision.Refuse("left before it was admitted");
        }

        if (situation.Current is not { HasEnded: false } earlier)
        {
            return Admit(situation, ended: null);
        }

        return heartbeat.ProvenEnded.Contains(earlier.Incarnation)
            ? Admit(situation, earlier.Become(LeaseState.Left, situation.Now, "its guard verified that all services have stopped"))
            : new AdmissionDecision.Refuse(
                $"node '{heartbeat.Node}' has another incarnation that is {earlier.State.ToString().ToLowerInvariant()}; "
                + "that one must leave, be verified stopped or be fenced first",
                earlier.Incarnation);
    }

    private static AdmissionDecision.Admit Admit(AdmissionSituation situation, LeaseRow? ended)
    {
        NodeHeartbeat heartbeat = situation.Heartbeat;
        bool isGranted = MayGrant(heartbeat, situation.Arbiter) && !heartbeat.HasHeldLease;
        LeaseRow row = new()
        {
            Node = heartbeat.Node,
            Incarnation = heartbeat.Incarnation,
            State = LeaseState.Live,
            Sequence = heartbeat.Sequence,
            GrantedSequence = isGranted ? heartbeat.Sequence : 0,
            // Who held a lease that no row knows may run what was placed on it in the forgotten time: it has to end and come anew (S14).
            GrantedIn = isGranted ? situation.Arbiter.FormedAt : heartbeat.HasHeldLease ? LeaseRow.ForgottenFormation : 0,
            Ttl = Cover(situation.Timing.Ttl, heartbeat),
            StopDeadline = TimeSpan.FromMilliseconds(heartbeat.Promise.StopDeadlineMilliseconds),
            Watchdog = TimeSpan.FromMilliseconds(heartbeat.Promise.WatchdogMilliseconds),
            IsSelfFencing = heartbeat.Promise.IsSelfFencing,
            OnLeaseLoss = heartbeat.Promise.OnLeaseLoss ?? OnLeaseLoss.Stop,
            IsOnLeaseLossApplied = heartbeat.Promise.IsOnLeaseLossApplied,
            Problems = ReportedProblems.Of(heartbeat),
            CanSearch = heartbeat.CanSearch,
            IsAdopting = heartbeat.IsAdopting,
            Boot = heartbeat.Boot,
            Since = situation.Now,
            Reason = "joined",
        };
        return isGranted
            ? new AdmissionDecision.Admit(row, ended, HeartbeatVerdict.Granted, "")
            : new AdmissionDecision.Admit(row, ended, HeartbeatVerdict.Present, ReasonPresent(situation.Arbiter));
    }

    private static string ReasonPresent(ArbiterState arbiter) => arbiter switch
    {
        { IsTrusted: false } =>
            "the database lost committed data (#1130); no lease is granted until an operator runs quorate arbiter accept",
        { IsQuorate: false } => "the cluster is not quorate",
        _ => "the cluster became quorate after this heartbeat; the next heartbeat obtains a lease",
    };
}
