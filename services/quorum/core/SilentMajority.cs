using System.Collections.Immutable;
using Quorate.Model.Configuration;

namespace Quorate.Quorum.Core;

/// <summary>Keeps a replica with a faulty link from dissolving the quorum (rule S2).</summary>
/// <remarks>
/// On the primary's machine, such a replica can be the only one that stores heartbeats, while it receives none from the other machines.
/// Waiting is safe, because a node that is not yet lost is not taken over.
/// </remarks>
internal static class SilentMajority
{
    /// <summary>Longer than the primary needs to resign (rule S16).</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromSeconds(30);

    /// <summary>The silences that began together, would cost the quorum, and that no other replica confirms.</summary>
    /// <param name="watch">After the reading.</param>
    /// <param name="reading">Annotated with the reports of the other replicas.</param>
    /// <param name="configuration">Has the votes.</param>
    public static ImmutableHashSet<Fact> Find(Watch watch, Reading reading, ClusterConfiguration configuration)
    {
        // Nodes fall silent up to a heartbeat interval apart, so half a ttl counts.
        bool IsSilent(LeaseRow row) => watch.HeldFor(Fact.Silent(row)) >= row.Ttl / 2;
        bool IsConfirmed(LeaseRow row) =>
            reading.WitnessedSince.TryGetValue(Fact.Silent(row), out TimeSpan since) && reading.EndedAt - since >= row.Ttl / 2;

        LeaseRow[] doubted = [.. reading.Rows.Where(row => IsSilent(row) && watch.HasSeenBegin(Fact.Silent(row)) && !IsConfirmed(row))];
        return reading is { Peers: > 1, Arbiter.IsQuorate: true } && doubted.Length > 1
            && !Membership.Count(configuration, [.. reading.Rows.Except(doubted)], reading.Arbiter).IsQuorate
            ? [.. doubted.Select(Fact.Silent)] : [];
    }
}
