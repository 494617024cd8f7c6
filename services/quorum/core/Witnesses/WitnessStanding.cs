using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Failsafe;
using Quorate.Quorum.Core.Failsafe;
using Quorate.Quorum.Core.Peers;

namespace Quorate.Quorum.Core.Witnesses;

/// <summary>What a server has to tell the witness, and what it takes from the responses (rule S20).</summary>
/// <remarks>All instants are on the server's monotonic clock.</remarks>
internal sealed record WitnessStanding
{
    public static WitnessStanding None { get; } = new();

    /// <summary>True while a closed lease, or a restored database, lacks the witness's report.</summary>
    public bool AwaitsReports => Subjects.Except(Report?.Subjects ?? []).Any();

    /// <summary>True while the witness does not know the leases of the last reading.</summary>
    public bool HasNews => Tick is null || Told?.Session != Tick.Session || !Told.Leases.SequenceEqual(Tick.Leases);

    /// <summary>Of the witness's process; null before its first response.</summary>
    public string? Session => Report?.Session;

    /// <summary>The last one to which the witness has responded.</summary>
    public BriefedTick? Told { get; init; }

    /// <summary>The position in the first response, which can reveal a rollback of the disks. A later one is not believed.</summary>
    public ArbiterSight Remembered { get; private init; }

    private WitnessReport? Report { get; init; }

    private TimeSpan ReportedAt { get; init; }

    /// <summary>When the session of <see cref="Report"/> was first heard of.</summary>
    private TimeSpan SessionSince { get; init; }

    private BriefedTick? Tick { get; init; }

    private TimeSpan ReadAt { get; init; }

    /// <summary>What the witness may report on, and the IDs that it may have, as of the last reading.</summary>
    private ImmutableArray<string> Subjects { get; init; } = [];

    private ReplicaSet Others { get; init; }

    /// <summary>Since when each live row has had its sequence.</summary>
    private ImmutableDictionary<Fact, TimeSpan> StoredSince { get; init; } = ImmutableDictionary<Fact, TimeSpan>.Empty;

    /// <param name="reading">The newest.</param>
    /// <param name="ledger">The server's own, after that reading.</param>
    /// <param name="highest">The highest position that the server knows.</param>
    /// <param name="ttl">The shortest lease time in use.</param>
    /// <param name="postFailDelay">Of the active configuration.</param>
    public WitnessStanding WithReading(Reading reading, FailsafeLedger ledger, ArbiterSight highest, TimeSpan ttl, TimeSpan postFailDelay)
    {
        if (Report is null)
        {
            return this;
        }

        ArbiterState arbiter = reading.Arbiter;
        ArbiterSight position = ArbiterSight.Of(arbiter).With(arbiter.IsTrusted ? default : highest);
        KnownLease[] known = [.. ledger.Leases.Union(KnownLease.In(reading))];
        ImmutableArray<BriefedLease> leases =
            [.. known.Select(lease => new BriefedLease(lease.Node, lease.Incarnation, lease.Ttl, lease.StopTime, lease.IsOpen))];
        return this with
        {
            Tick = reading.BeganAt <= SessionSince ? null : new(Report.Session, position, ttl, leases)
            {
                IsTrusted = arbiter.IsTrusted,
                PermitsFence = arbiter is { MayGrant: true, IsMaintenance: false, IsLocked: false },
                PostFailDelay = postFailDelay,
            },
            ReadAt = reading.EndedAt,
            Subjects = arbiter.IsTrusted
                ? [.. leases.Where(lease => !lease.IsOpen).Select(lease => lease.Subject)] : [FailsafeReport.SubjectOf(position.Era)],
            Others = ReplicaSet.Of(known.SelectMany(lease => lease.Replicas.Ids).Except([ledger.Replica])),
            StoredSince = reading.Rows.Where(row => row.State == LeaseState.Live).Select(Fact.Silent)
                .ToImmutableDictionary(fact => fact, fact => StoredSince.GetValueOrDefault(fact, reading.EndedAt)),
        };
    }

    public WitnessStanding WithReport(WitnessReport report, TimeSpan now) => this with
    {
        Report = report,
        ReportedAt = now,
        SessionSince = report.Session == Report?.Session ? SessionSince : now,
        Remembered = Report is null ? ArbiterSight.Of(report.Position) : Remembered,
    };

    /// <param name="own">The server's report to its peers.</param>
    /// <param name="now">A reading that is older than half a lease is omitted.</param>
    public Briefing Brief(PeerReport own, TimeSpan now) =>
        new(own.Machine) { Tick = now - ReadAt <= Tick?.Ttl / 2 ? Tick : null, SilentPrimary = own.Primary?.Address, Ballot = own.Ballot };

    /// <summary>The reports to store for the witness.</summary>
    public IEnumerable<FailsafeReport> FindReports(IReadOnlyList<FailsafeReport> stored) =>
        Report is { } report && Others.Ids.Contains(report.Id)
            ? Subjects.Intersect(report.Subjects).Select(subject => new FailsafeReport(subject, report.Id)).Except(stored) : [];

    /// <summary>Counts the witness's votes as heartbeats, so that a short cut between the servers costs no lease.</summary>
    /// <param name="reading">The one last given to <see cref="WithReading"/>.</param>
    /// <param name="grace">They count for so long after the last stored heartbeat, as those of a node without the bus do.</param>
    public Reading Annotate(Reading reading, TimeSpan grace)
    {
        ImmutableDictionary<NodeName, TimeSpan> extended = reading.ExtendedAt;
        foreach ((Fact row, TimeSpan since) in StoredSince)
        {
            if (Report?.Extensions.FirstOrDefault(vote => vote?.Node == row.Node && vote.Incarnation == row.Incarnation) is { } vote)
            {
                TimeSpan at = ReportedAt - TimeSpan.FromMilliseconds(Math.Clamp(vote.Milliseconds, 0, ReportedAt.TotalMilliseconds));
                at = new[] { at, since + grace }.Min();
                extended = at > extended.GetValueOrDefault(row.Node) ? extended.SetItem(row.Node, at) : extended;
            }
        }

        return reading with { ExtendedAt = extended };
    }
}
