using Quorate.Contracts.V1;
using Quorate.Model.Failsafe;

namespace Quorate.Executor.Core.Leases;

/// <summary>Decides whether a heartbeat may be renewed from memory (rule S21).</summary>
/// <remarks>
/// A replica that misses a heartbeat must see the lease row advance, and a node must receive each changed response. Both hold, because
/// any heartbeat that a replica did not renew is followed by one that is stored.
/// </remarks>
internal sealed record Routine
{
    public static Routine None { get; } = new();

    /// <summary>The result for the newest heartbeat.</summary>
    public bool IsRoutine { get; private init; }

    /// <summary>The newest heartbeat.</summary>
    private long Sequence { get; init; }

    /// <summary>The replicas that have renewed it over HTTP.</summary>
    private ReplicaSet Renewing { get; init; }

    /// <summary>True if an order, or a response of any other kind, has arrived since it was sent.</summary>
    private bool HasNews { get; init; }

    public Routine WithNews() => this with { HasNews = true };

    /// <summary>A heartbeat is about to be sent.</summary>
    public Routine WithSent(long sequence, LeaseState lease) => new()
    {
        Sequence = sequence,
        IsRoutine = !HasNews && lease.NewestMajorityRenewal == Sequence && sequence - Sequence <= lease.Ttl.TotalMilliseconds / 2
            && lease.Failsafe.Promise is { IsConfirmed: true, Current.IsEmpty: false } promise
            && !promise.Current.Ids.Except(Renewing.Ids).Any(),
    };

    public Routine WithAnswer(HeartbeatAnswer answer, bool overBus) =>
        answer is not ({ Verdict: HeartbeatVerdict.Granted } or { Verdict: HeartbeatVerdict.Extended, IsRoutine: true }) ? WithNews()
        : !overBus && answer.Sequence == Sequence && answer.FailsafeReplica is { } id && ReplicaSet.IsId(id)
            ? this with { Renewing = ReplicaSet.Of([.. Renewing.Ids, id]) } : this;
}
