using System.Collections.Immutable;

namespace Quorate.Quorum.Core;

/// <summary>Decides when a replica may renew leases from memory, and when a tick needs no commit (rule S21).</summary>
/// <remarks>All instants are on the replica's monotonic clock.</remarks>
internal sealed record Calm
{
    /// <summary>A third of the time after which a replica without a beat counts as gone.</summary>
    public static readonly TimeSpan BeatInterval = TimeSpan.FromSeconds(20);

    public static Calm None { get; } = new();

    /// <summary>True if the last tick only read the database.</summary>
    public bool HasOnlyRead => Last?.EndedAt > BeatenAt;

    /// <summary>True if the next beat has to ask the other replicas to store all heartbeats.</summary>
    public bool RequestsRenewals => Last is not { MissesNode: false };

    private Reading? Last { get; init; }

    private TimeSpan ChangedAt { get; init; }

    private TimeSpan BeatenAt { get; init; }

    /// <param name="reading">Of a tick that succeeded.</param>
    /// <param name="hasBeaten">False if that tick only read.</param>
    /// <param name="hasWork">True if anything outside the reading is in progress, such as an upgrade.</param>
    /// <param name="timing">Of this replica.</param>
    public Calm Next(Reading reading, bool hasBeaten, bool hasWork, QuorumTiming timing)
    {
        bool continues = !hasWork && reading is { Arbiter.MayGrant: true, Fences.IsEmpty: true, RenewalsFailed: false }
            && reading.EndedAt - Last?.EndedAt <= timing.BeatGap && IsUnchanged(reading.Arbiter, reading.Rows)
            && reading.Rows.All(row => row.State != LeaseState.Lost);
        return new()
        {
            Last = reading, ChangedAt = continues ? ChangedAt : reading.EndedAt, BeatenAt = hasBeaten ? reading.EndedAt : BeatenAt,
        };
    }

    /// <summary>True if nothing has changed for a ttl, and the last reading is recent.</summary>
    public bool HoldsAt(TimeSpan now, QuorumTiming timing) =>
        Last is not null && Last.EndedAt - ChangedAt >= timing.Ttl && now - Last.EndedAt <= timing.BeatGap;

    /// <summary>True if the next tick may try a read without a beat.</summary>
    public bool PermitsReadAt(TimeSpan now, QuorumTiming timing) =>
        Last is not null && HoldsAt(now, timing) && TickRate.IsIdle(Last, timing) && now - BeatenAt < BeatInterval;

    /// <summary>The state that a read without a beat confirms; null if a beat has to look at it.</summary>
    /// <remarks>
    /// The sequence that was read may not be durable yet. Whoever remembered it could later take a crash for a loss of commits.
    /// </remarks>
    /// <param name="read">The state in the database.</param>
    /// <param name="rows">The current leases.</param>
    /// <param name="highest">The furthest position that was known to be durable before the read.</param>
    public ArbiterState? Confirm(ArbiterState read, ImmutableArray<LeaseRow> rows, ArbiterSight highest) =>
        IsUnchanged(read, rows) && highest.Era == read.Era && !highest.IsAheadOf(read) ? read with { Sequence = highest.Sequence } : null;

    private bool IsUnchanged(ArbiterState arbiter, ImmutableArray<LeaseRow> rows) => Last is not null && Last.Arbiter.HasTermsOf(arbiter)
        && rows.Length == Last.Rows.Length && rows.Zip(Last.Rows).All(pair => pair.First.HasTermsOf(pair.Second));
}
