using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Failsafe;

namespace Quorate.Quorum.Core.Failsafe;

/// <summary>One replica's part in failsafe: which leases it extends, and when it reports that it has stopped (rule S15).</summary>
/// <remarks>
/// An extension is not in the database, so an unchanged lease row does not prove that the lease expired. A node needs extensions from a
/// majority of its replica set. Once the replicas that have not reported are no majority, every majority contains a replica whose last
/// extension is older than the wait of rule S7, and the node has stopped its services.
/// All instants are on the replica's monotonic clock, which is zero at its start.
/// </remarks>
/// <param name="Replica">This replica's ID.</param>
/// <param name="Leases">As of the last reading; at start, as saved on disk.</param>
public sealed record FailsafeLedger(string Replica, ImmutableArray<KnownLease> Leases)
{
    /// <summary>Grows whenever <see cref="Leases"/> changes.</summary>
    public long Version { get; private init; } = 1;

    /// <summary>The newest version that a restart cannot undo.</summary>
    public long SavedVersion { get; init; }

    /// <summary>When this process last extended the lease of each node.</summary>
    public ImmutableDictionary<NodeName, TimeSpan> ExtendedAt { get; init; } = ImmutableDictionary<NodeName, TimeSpan>.Empty;

    /// <summary>The same, without the renewals from memory (rule S21).</summary>
    internal ImmutableDictionary<NodeName, TimeSpan> BridgedAt { get; private init; } = ImmutableDictionary<NodeName, TimeSpan>.Empty;

    /// <summary>When the extensions of each node permit nothing any more. The lease time may have become shorter since.</summary>
    private ImmutableDictionary<NodeName, TimeSpan> ExtensionsEndAt { get; init; } =
        Leases.GroupBy(lease => lease.Node).ToImmutableDictionary(same => same.Key, same => same.Max(lease => lease.Wait));

    /// <summary>True when reports matter for this reading, so that they have to be loaded.</summary>
    public static bool NeedsReports(Reading reading) =>
        !reading.Arbiter.IsTrusted || KnownLease.In(reading).Any(lease => lease is { IsOpen: false, Replicas.IsEmpty: false });

    /// <summary>Follows the database. After a loss of committed data the known leases stay, closed: the rows may lack them.</summary>
    public FailsafeLedger WithReading(Reading reading) => With(reading.Arbiter.IsTrusted
        ? [.. KnownLease.In(reading)]
        : [.. Leases
            .Where(lease => !reading.Rows.Any(row => row.Node == lease.Node && row.Incarnation == lease.Incarnation && row.HasEnded))
            .Select(lease => lease with { IsOpen = false })]);

    /// <summary>Drops closed leases whose end the node's guard confirms. A restored database may have no row to record that in.</summary>
    public FailsafeLedger WithHeartbeat(NodeHeartbeat heartbeat) => With(Leases.RemoveAll(lease =>
        !lease.IsOpen && lease.Node == heartbeat.Node && Admission.FindFault(heartbeat) is null
        && heartbeat.ProvenEnded.Contains(lease.Incarnation)));

    /// <summary>True while an extension by this replica stands in for a commit.</summary>
    public bool IsExtendingAt(TimeSpan now) => Leases.Any(lease =>
        lease is { IsOpen: true, Replicas.IsEmpty: false } && BridgedAt.TryGetValue(lease.Node, out TimeSpan at) && now - at < lease.Ttl);

    /// <summary>The lease that this heartbeat could extend; null when there is none, or the executor does not use failsafe.</summary>
    public KnownLease? FindOpen(NodeHeartbeat heartbeat) =>
        heartbeat is { FailsafeReplicas: not null, Leaving: false } && Admission.FindFault(heartbeat) is null
            ? Leases.FirstOrDefault(lease => lease.IsOpen && lease.Node == heartbeat.Node && lease.Incarnation == heartbeat.Incarnation
                && heartbeat.Promise.StopDeadlineMilliseconds + heartbeat.Promise.WatchdogMilliseconds <= lease.StopTime.TotalMilliseconds)
            : null;

    /// <summary>Responds to a heartbeat that is not committed; the answer is null when the lease must not be extended.</summary>
    public (FailsafeLedger Next, HeartbeatAnswer? Answer) Extend(NodeHeartbeat heartbeat, TimeSpan now, bool isRoutine = false) =>
        FindOpen(heartbeat) is { } lease ? (WithExtension(lease, now, isRoutine), new HeartbeatAnswer
        {
            Node = lease.Node,
            Incarnation = lease.Incarnation,
            Sequence = heartbeat.Sequence,
            Verdict = HeartbeatVerdict.Extended,
            TtlMilliseconds = (long)lease.Ttl.TotalMilliseconds,
            Generation = lease.GrantedIn,
            IsQuorate = true,
            Reason = isRoutine ? "" : "the database is unavailable",
            IsRoutine = isRoutine,
            FailsafeReplica = Replica,
        })
        : (this, null);

    /// <summary>The reports that this replica has to store now.</summary>
    /// <param name="reading">The one last given to <see cref="WithReading"/>.</param>
    /// <param name="stored">The reports in the database.</param>
    /// <param name="era">The highest era that this replica knows.</param>
    public ImmutableArray<FailsafeReport> FindDueReports(Reading reading, IReadOnlyList<FailsafeReport> stored, int era)
    {
        if (SavedVersion != Version)
        {
            return [];
        }

        IEnumerable<string> subjects = reading.Arbiter.IsTrusted
            ? Leases.Where(lease => !lease.IsOpen && lease.Replicas.Ids.Contains(Replica) && HasExpired(lease))
                .Select(lease => FailsafeReport.SubjectOf(lease.Node, lease.Incarnation))
            : Leases.Concat(KnownLease.In(reading)).All(HasExpired) ? [FailsafeReport.SubjectOf(era)] : [];
        return [.. subjects.Select(subject => new FailsafeReport(subject, Replica)).Except(stored)];

        bool HasExpired(KnownLease lease) => reading.EndedAt >= ExpiryOf(lease);
    }

    /// <summary>When the report of a closed lease next becomes due; null if none does after <paramref name="now"/>.</summary>
    internal TimeSpan? NextReportAt(TimeSpan now) =>
        Leases.Where(lease => !lease.IsOpen).Select(lease => (TimeSpan?)ExpiryOf(lease)).Where(due => due > now).Min();

    /// <summary>Adds to a reading what this replica extended, and which leases a majority may still extend.</summary>
    /// <param name="reading">The one last given to <see cref="WithReading"/>.</param>
    /// <param name="stored">The reports in the database.</param>
    /// <param name="era">The highest era that this replica knows.</param>
    public Reading Annotate(Reading reading, IReadOnlyList<FailsafeReport> stored, int era)
    {
        bool isTrusted = reading.Arbiter.IsTrusted;
        ImmutableSortedDictionary<NodeName, ReplicaSet> missing = ImmutableSortedDictionary<NodeName, ReplicaSet>.Empty;
        foreach (KnownLease lease in KnownLease.In(reading).Concat(isTrusted ? [] : Leases))
        {
            string subject = isTrusted ? FailsafeReport.SubjectOf(lease.Node, lease.Incarnation) : FailsafeReport.SubjectOf(era);
            ReplicaSet unreported = ReplicaSet.Of(lease.Replicas.Ids.Where(id => !stored.Contains(new FailsafeReport(subject, id))));
            missing = unreported.IsMajorityOf(lease.Replicas) ? missing.SetItem(lease.Node, unreported) : missing;
        }

        IEnumerable<LeaseRow> closed =
            reading.Rows.Where(row => isTrusted && row.State == LeaseState.Lost && !missing.ContainsKey(row.Node));
        return reading with { ExtendedAt = ExtendedAt, MissingReports = missing, Unrenewable = [.. closed.Select(row => row.Incarnation)] };
    }

    // Without an entry the wait counts from this replica's start: its previous process may have extended the lease until then.
    private TimeSpan ExpiryOf(KnownLease lease) =>
        new[] { ExtendedAt.GetValueOrDefault(lease.Node) + lease.Wait, ExtensionsEndAt.GetValueOrDefault(lease.Node) }.Max();

    private FailsafeLedger WithExtension(KnownLease lease, TimeSpan now, bool isRoutine) => this with
    {
        BridgedAt = isRoutine ? BridgedAt : BridgedAt.SetItem(lease.Node, now),
        ExtendedAt = ExtendedAt.SetItem(lease.Node, now),
        ExtensionsEndAt = now + lease.Wait > ExtensionsEndAt.GetValueOrDefault(lease.Node)
            ? ExtensionsEndAt.SetItem(lease.Node, now + lease.Wait) : ExtensionsEndAt,
    };

    private FailsafeLedger With(ImmutableArray<KnownLease> leases) =>
        leases.SequenceEqual(Leases) ? this : this with { Leases = leases, Version = Version + 1 };
}
