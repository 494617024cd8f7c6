using System.Collections.Immutable;
using Quorate.Model.Configuration;
using Quorate.Quorum.Core.Fencing;

namespace Quorate.Quorum.Core;

/// <summary>
/// Since when, as this replica saw it on its own monotonic clock, each fact has been true. A replica that starts, or that missed its
/// own beat for a while, waits the whole time again, unless a second replica confirms a node's silence (rule S2).
/// </summary>
/// <remarks>A value. A fact costs one entry; there are at most three for each node.</remarks>
public sealed record Watch
{
    private ImmutableDictionary<Fact, TimeSpan> Since { get; init; } = ImmutableDictionary<Fact, TimeSpan>.Empty;

    /// <summary>The facts that became true while this replica watched, without a gap since.</summary>
    private ImmutableHashSet<Fact> Unbroken { get; init; } = [];

    /// <summary>See <see cref="SilentMajority"/>.</summary>
    internal ImmutableHashSet<Fact> Doubted { get; private init; } = [];

    private TimeSpan? LastEndedAt { get; init; }

    private TimeSpan BeganAt { get; init; }

    /// <summary>Has seen nothing.</summary>
    public static Watch Nothing { get; } = new();

    /// <summary>The watch after a reading: facts that stayed true keep their instant, others begin at the reading's end.</summary>
    public Watch Next(Reading reading, ClusterConfiguration configuration, QuorumTiming timing)
    {
        // From end to end, so that a beat that stood still itself, its process stopped or its database hanging, is a gap too.
        bool isContinuous = LastEndedAt is { } last && reading.EndedAt - last <= timing.BeatGap && !reading.RenewalsFailed;
        ImmutableDictionary<Fact, TimeSpan>.Builder since = ImmutableDictionary.CreateBuilder<Fact, TimeSpan>();
        foreach (Fact fact in FactsOf(reading, configuration))
        {
            // A heartbeat was sent before its renewal was seen, so silence that counts from the renewal still outlasts the lease.
            // A formation cannot end and return, nor can a lease reopen, so these have lasted through a gap.
            since[fact] = !isContinuous && fact.Kind is not (FactKind.Formed or FactKind.Unrenewable) ? reading.EndedAt
                : Since.TryGetValue(fact, out TimeSpan seen) ? seen
                : reading.RenewedAt.TryGetValue(fact, out TimeSpan renewed) && renewed > BeganAt ? renewed
                : reading.EndedAt;
            if (reading.WitnessedSince.TryGetValue(fact, out TimeSpan witnessed) && witnessed < since[fact])
            {
                since[fact] = witnessed;
            }

            if (fact.Kind == FactKind.Silent && reading.ExtendedAt.TryGetValue(fact.Node, out TimeSpan extended) && extended > since[fact])
            {
                since[fact] = extended;
            }

            if (fact.Kind == FactKind.Silent && Silence.ExcusedUntil(fact.Node, reading, configuration) is { } end && end > since[fact])
            {
                since[fact] = end;
            }
        }

        Watch next = new()
        {
            Since = since.ToImmutable(), LastEndedAt = reading.EndedAt, BeganAt = reading.BeganAt,
            Unbroken = [.. since.Keys.Where(fact => isContinuous && (Unbroken.Contains(fact) || !Since.ContainsKey(fact)))],
        };
        return next with { Doubted = SilentMajority.Find(next, reading, configuration) };
    }

    internal bool HasSeenBegin(Fact fact) => Unbroken.Contains(fact);

    /// <summary>For how long the fact has surely been true without a break; null when it is not true, zero when it is new.</summary>
    public TimeSpan? HeldFor(Fact fact) =>
        Since.TryGetValue(fact, out TimeSpan since) ? (BeganAt > since ? BeganAt - since : TimeSpan.Zero) : null;

    /// <summary>When, on this replica's clock, the fact will have been true for so long; null when it is not true.</summary>
    public TimeSpan? HeldAt(Fact fact, TimeSpan duration) => Since.TryGetValue(fact, out TimeSpan since) ? since + duration : null;

    /// <summary>The watch as it will be if nothing changes. A loss cannot be undone, so its age needs no new reading.</summary>
    internal Watch ContinuedUntil(TimeSpan instant) => this with { BeganAt = instant };

    private static IEnumerable<Fact> FactsOf(Reading reading, ClusterConfiguration configuration)
    {
        foreach (LeaseRow row in reading.Rows)
        {
            // Once maintenance is over its silence counts from then on, not from when it began.
            if (row.State == LeaseState.Live && !row.MayBeSilent(reading.Arbiter))
            {
                yield return Fact.Silent(row);
            }

            if (row.State == LeaseState.Lost)
            {
                yield return Fact.Lost(row);
            }

            // Told to run on through the work, it hears only afterwards that quorum formed anew meanwhile.
            if (row.IsWithdrawn(reading.Arbiter) && !row.MayBeSilent(reading.Arbiter))
            {
                yield return Fact.Withdrawn(row);
            }

            if (row.RideThrough is not null && reading.Arbiter.IsTrusted && !reading.MissingReports.ContainsKey(row.Node)
                && (row.State == LeaseState.Lost || row.MustComeAnew(reading.Arbiter)))
            {
                yield return Fact.Unrenewable(row);
            }
        }

        foreach (FenceRow fence in reading.Fences)
        {
            yield return Fact.Fencing(fence);
        }

        if (!reading.Arbiter.IsTrusted)
        {
            yield return Fact.Distrusted(reading.Arbiter);
        }

        if (reading.Arbiter.IsQuorate)
        {
            yield return Fact.Formed(reading.Arbiter);
        }

        if (Membership.Count(configuration, reading.Rows, reading.Arbiter).IsQuorate)
        {
            yield return Fact.EnoughVotes;
        }
    }
}
