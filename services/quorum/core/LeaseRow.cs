using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Failsafe;

namespace Quorate.Quorum.Core;

/// <summary>One incarnation of one node as the arbiter has it: presence, permission and what the node promised (rules S3, S4, S5).</summary>
/// <remarks>At most one row of a node has not ended; that one, or the last admitted, is the node's current row.</remarks>
public sealed record LeaseRow
{
    /// <summary>Stands in <see cref="GrantedIn"/> for a formation that the database has forgotten: no cluster is in it any more.</summary>
    public const long ForgottenFormation = -1;

    public required NodeName Node { get; init; }

    public required Incarnation Incarnation { get; init; }

    public required LeaseState State { get; init; }

    /// <summary>The highest sequence accepted; presence.</summary>
    public required long Sequence { get; init; }

    /// <summary>The highest sequence answered with a lease; 0 when none ever was. Permission.</summary>
    public required long GrantedSequence { get; init; }

    /// <summary>The formation (<see cref="ArbiterState.FormedAt"/>) in which leases were granted; 0 when none ever was. Never moves to another formation (rule S1).</summary>
    public required long GrantedIn { get; init; }

    /// <summary>No granted lease lasts longer from the sending of the stored heartbeat. It falls only with a grant (rule S4).</summary>
    public required TimeSpan Ttl { get; init; }

    /// <summary>How long after expiry the node may take to stop all; the longest it ever named (rule S4).</summary>
    public required TimeSpan StopDeadline { get; init; }

    /// <summary>What a watchdog or reboot may take on top; the longest it ever named (rule S4).</summary>
    public required TimeSpan Watchdog { get; init; }

    /// <summary>
    /// True while its guard destroys what it cannot stop, for every lease it may still hold: only then does time count as fencing (rule S7).
    /// </summary>
    public required bool IsSelfFencing { get; init; }

    /// <summary>How long after expiry it keeps its services, if its watchdog enforces that; otherwise null (rule S7).</summary>
    internal TimeSpan? RideThrough { get; init; }

    /// <summary>The replicas whose majority may extend the lease without the database; changes only with a grant (rule S15).</summary>
    public ReplicaSet FailsafeReplicas { get; init; }

    /// <summary>What it does when its lease runs out, or is about to do: the node says so before its guard stops ending it (rule S4).</summary>
    public OnLeaseLoss OnLeaseLoss { get; init; }

    /// <summary>True once its guard acts by <see cref="OnLeaseLoss"/> and has it on disk.</summary>
    public bool IsOnLeaseLossApplied { get; init; }

    /// <summary>True once it was told to stop: its services are to leave it before it does.</summary>
    public bool IsHandingOver { get; init; }

    /// <inheritdoc cref="NodeHeartbeat.CanSearch"/>
    public bool CanSearch { get; init; }

    /// <inheritdoc cref="NodeHeartbeat.IsAdopting"/>
    public bool IsAdopting { get; init; }

    /// <inheritdoc cref="NodeHeartbeat.Boot"/>
    internal string? Boot { get; init; }

    /// <summary>The node's failed health checks; null if there are none.</summary>
    public IReadOnlyList<NodeProblem>? Problems { get; init; }

    /// <summary>When it came into this state, by the clock of the replica that wrote it. For display; decides nothing (rule S2).</summary>
    public required DateTimeOffset Since { get; init; }

    /// <summary>Why it is in this state, in words.</summary>
    public required string Reason { get; init; }

    /// <summary>True when this incarnation is proven to run nothing.</summary>
    public bool HasEnded => State is LeaseState.Fenced or LeaseState.Left;

    /// <summary>True while its silence means nothing: an operator works on the cluster, and it is not self-fencing meanwhile.</summary>
    public bool MayBeSilent(ArbiterState arbiter) => arbiter.IsMaintenance && OnLeaseLoss == OnLeaseLoss.Maintenance;

    /// <summary>What its guard is known to do when its lease runs out.</summary>
    public OnLeaseLoss ConfirmedOnLeaseLoss => IsOnLeaseLossApplied ? OnLeaseLoss : OnLeaseLoss.Stop;

    /// <summary>True when it was given a lease that dissolving quorum took back: it must end and come anew (rule S1).</summary>
    public bool IsWithdrawn(ArbiterState arbiter) =>
        State == LeaseState.Live && GrantedIn != 0 && !(arbiter.IsQuorate && arbiter.FormedAt == GrantedIn);

    /// <summary>True when it was given a lease before quorum formed: it counts as lost, though its heartbeats arrive, until it has ended (rule S1).</summary>
    public bool MustComeAnew(ArbiterState arbiter) => arbiter.IsQuorate && IsWithdrawn(arbiter);

    /// <summary>The row after it ended or was lost.</summary>
    public LeaseRow Become(LeaseState state, DateTimeOffset now, string reason) => this with { State = state, Since = now, Reason = reason };

    /// <summary>True if the two differ at most in their sequences.</summary>
    internal bool HasTermsOf(LeaseRow other) =>
        this with { Sequence = other.Sequence, GrantedSequence = other.GrantedSequence, Problems = other.Problems } == other
        && (Problems ?? []).SequenceEqual(other.Problems ?? []);
}
