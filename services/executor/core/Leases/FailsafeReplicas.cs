using System.Collections.Immutable;
using Quorate.Contracts.V1;
using Quorate.Model.Failsafe;

namespace Quorate.Executor.Core.Leases;

/// <summary>Chooses the quorum replicas that may extend this node's lease, and tracks which set the database holds (rule S15).</summary>
/// <remarks>
/// The set consists of the replicas that respond over HTTP from a working database. A change takes three steps: it is saved on the node's
/// disk, named in heartbeats, and confirmed by a grant. Only one change is in progress at a time, so the lease row always holds one of the
/// two sets of <see cref="Promise"/>, also after a restart of the executor.
/// </remarks>
public sealed record FailsafeReplicas
{
    /// <summary>A replica leaves the set after missing this many heartbeats that another one granted. An outage removes none.</summary>
    public const int MissedGrantsMax = 30;

    private FailsafeReplicas()
    {
    }

    /// <summary>Nothing is promised, and no extension counts.</summary>
    public static FailsafeReplicas None { get; } = new();

    /// <summary>Null until the first set is saved; heartbeats name none until then.</summary>
    public FailsafePromise? Promise { get; private init; }

    /// <summary>What to write to disk next, one write at a time; null when nothing is due.</summary>
    public FailsafePromise? ToSave => Promise switch
    {
        { IsConfirmed: false } => null,
        _ when Wanted != Current => new FailsafePromise(Wanted, Current),
        _ => Promise == Saved ? null : Promise,
    };

    private FailsafePromise? Saved { get; init; }

    /// <summary>The first sequence that named the current set.</summary>
    private long? NamedFrom { get; init; }

    /// <summary>The number of heartbeats granted over HTTP; the clock of <see cref="SeenAt"/> and <see cref="OffUntil"/>.</summary>
    private long Grants { get; init; }

    private long NewestGrant { get; init; }

    private long OffUntil { get; init; }

    private ImmutableDictionary<string, long> SeenAt { get; init; } = ImmutableDictionary<string, long>.Empty;

    private ReplicaSet Current => Promise?.Current ?? default;

    private ReplicaSet Wanted => Grants < OffUntil ? default : ReplicaSet.Of(SeenAt.Keys);

    /// <summary>Continues from what an earlier executor of the same incarnation saved; null when it saved nothing.</summary>
    public static FailsafeReplicas Restore(FailsafePromise? saved) => saved is null
        ? None
        : new() { Promise = saved, Saved = saved, SeenAt = saved.Current.Ids.ToImmutableDictionary(id => id, _ => 0L) };

    /// <summary><see cref="ToSave"/> is on disk, so heartbeats may name it.</summary>
    public FailsafeReplicas WithSaved(FailsafePromise saved) => this with { Promise = saved, Saved = saved, NamedFrom = null };

    /// <summary>A heartbeat is about to be sent.</summary>
    public FailsafeReplicas WithSent(long sequence) => NamedFrom is null ? this with { NamedFrom = sequence } : this;

    /// <summary>Takes a response of a replica whose database works.</summary>
    public FailsafeReplicas WithAnswer(HeartbeatAnswer answer, bool overBus)
    {
        // The bus delivers each heartbeat to one replica, so only replicas that are reached over HTTP can form a majority.
        FailsafeReplicas next = overBus || answer.Verdict == HeartbeatVerdict.Refused ? this : WithSeen(answer);
        bool confirms = Promise is { IsConfirmed: false } && answer.Sequence >= NamedFrom
            && answer is { Verdict: HeartbeatVerdict.Granted, StoredFailsafeReplicas: { } stored } && ReplicaSet.Of(stored) == Current;
        return confirms ? next with { Promise = new FailsafePromise(Current, Current) } : next;
    }

    private FailsafeReplicas WithSeen(HeartbeatAnswer answer)
    {
        FailsafeReplicas next = answer.Verdict == HeartbeatVerdict.Granted && answer.Sequence > NewestGrant
            ? this with { Grants = Grants + 1, NewestGrant = answer.Sequence }
            : this;
        if (answer.FailsafeReplica is not { } id || !ReplicaSet.IsId(id))
        {
            // This replica takes no part in failsafe. It could not complete a takeover alone while the lease names other replicas.
            return next with { OffUntil = next.Grants + HeartbeatRhythm.BeatsPerTtl };
        }

        ImmutableDictionary<string, long> seen =
            SeenAt.RemoveRange(SeenAt.Where(pair => next.Grants - pair.Value > MissedGrantsMax).Select(pair => pair.Key));
        return next with { SeenAt = seen.Count < ReplicaSet.CountMax || seen.ContainsKey(id) ? seen.SetItem(id, next.Grants) : seen };
    }
}
