using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Quorum.Core.Failsafe;
using Quorate.Quorum.Core.Peers;

namespace Quorate.Quorum.Core.Witnesses;

/// <summary>The witness's counterpart of <see cref="FailsafeLedger"/> (rules S15 and S20).</summary>
/// <remarks>
/// Nothing is saved. A new process votes only for the leases that are open in a reading which began after its start, and so after every
/// report of its predecessor. All instants are on the witness's monotonic clock, which is zero at its start.
/// </remarks>
internal sealed record WitnessLedger
{
    /// <summary>A closed lease matters only until the briefings that were under way have arrived.</summary>
    private const int ClosedMax = 1_024;

    public static WitnessLedger Empty { get; } = new();

    private ImmutableArray<BriefedLease> Open { get; init; } = [];

    /// <summary>Closing is final, because the briefings of two servers arrive in any order. The oldest is first.</summary>
    private ImmutableList<string> Closed { get; init; } = [];

    /// <summary>No reading up to this position opens a lease, because the database was found to have lost commits.</summary>
    private ArbiterSight DistrustedUpTo { get; init; }

    private ImmutableDictionary<NodeName, Vote> Votes { get; init; } = ImmutableDictionary<NodeName, Vote>.Empty;

    public WitnessLedger WithTick(BriefedTick tick)
    {
        if (!tick.IsTrusted)
        {
            return this with { Open = [], DistrustedUpTo = DistrustedUpTo.With(tick.Position) };
        }

        ImmutableList<string> closed = Closed.AddRange(ClosedIn(tick).Select(lease => lease.Subject).Except(Closed));
        bool isLater = (tick.Position.Era, tick.Position.Sequence).CompareTo((DistrustedUpTo.Era, DistrustedUpTo.Sequence)) > 0;
        return this with
        {
            Open = [.. tick.Leases.Where(lease => isLater && !closed.Contains(lease.Subject))],
            Closed = closed.RemoveRange(0, Math.Max(0, closed.Count - ClosedMax)),
        };
    }

    /// <summary>Votes for an extension. The lease time is zero if the lease is not open.</summary>
    public (WitnessLedger Next, TimeSpan Ttl) Extend(NodeHeartbeat heartbeat, TimeSpan now)
    {
        if (Open.FirstOrDefault(open => open.Node == heartbeat.Node && open.Incarnation == heartbeat.Incarnation) is not { } lease
            || heartbeat.Promise.StopDeadlineMilliseconds + heartbeat.Promise.WatchdogMilliseconds > lease.StopTime.TotalMilliseconds)
        {
            return (this, TimeSpan.Zero);
        }

        // An earlier vote may have been for a longer lease.
        TimeSpan endsAt = new[] { now + lease.Wait, Votes.GetValueOrDefault(lease.Node).EndsAt }.Max();
        return (this with { Votes = Votes.SetItem(lease.Node, new(lease.Incarnation, now, endsAt)) }, lease.Ttl);
    }

    /// <summary>The subjects of the reports that are due.</summary>
    /// <param name="tick">The one last given to <see cref="WithTick"/>.</param>
    /// <param name="now">Each wait also counts from the start, because the previous process may have voted until then.</param>
    public ImmutableArray<string> FindReports(BriefedTick tick, TimeSpan now) => tick.IsTrusted
        ? [.. ClosedIn(tick).Where(lease => now >= lease.Wait && now >= Votes.GetValueOrDefault(lease.Node).EndsAt).Select(l => l.Subject)]
        : tick.Leases.All(lease => now >= lease.Wait) && Votes.Values.All(vote => now >= vote.EndsAt)
            ? [FailsafeReport.SubjectOf(tick.Position.Era)] : [];

    /// <inheritdoc cref="WitnessReport.Extensions"/>
    public ImmutableArray<NodeSilence> FindExtensions(TimeSpan now) =>
    [
        .. from vote in Votes
           where now < vote.Value.EndsAt
           orderby vote.Key
           select new NodeSilence(vote.Key, vote.Value.Incarnation, (long)(now - vote.Value.At).TotalMilliseconds),
    ];

    private static IEnumerable<BriefedLease> ClosedIn(BriefedTick tick) => tick.Leases.Where(lease => !lease.IsOpen);

    private readonly record struct Vote(Incarnation Incarnation, TimeSpan At, TimeSpan EndsAt);
}
