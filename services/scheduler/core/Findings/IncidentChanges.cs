using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.Views;

namespace Quorate.Scheduler.Core.Findings;

/// <summary>Decides, once per round, which incidents begin, change their severity, and end (decision 0068).</summary>
/// <remarks>A change must last, so that a restart raises no alert. Only the loss of a node is alerted at once.</remarks>
internal sealed record IncidentChanges
{
    public static IncidentChanges None { get; } = new();

    public ImmutableArray<(FindingEvent Change, string Text)> Events { get; init; } = [];

    /// <summary>The incidents that have begun and not ended, after <see cref="Events"/>.</summary>
    public ImmutableArray<Incident> Open { get; init; } = [];

    /// <summary>For how many consecutive rounds each condition has held.</summary>
    public ImmutableDictionary<string, int> Rounds { get; init; } = [];

    /// <summary>True if each problem belongs to an incident, and no change waits for more rounds.</summary>
    public bool IsSettled(IEnumerable<FindingView> problems) => Rounds.IsEmpty && Events.IsEmpty
        && Open.SelectMany(incident => incident.Keys).ToHashSet().IsSupersetOf(problems.Select(FindingCodes.KeyOf));

    /// <param name="cluster">The status, with its findings.</param>
    /// <param name="open">As stored.</param>
    /// <param name="now">The time.</param>
    /// <param name="isExamined">False while the findings of the simulated losses are being computed again.</param>
    public IncidentChanges After(ClusterView cluster, IReadOnlyList<Incident> open, DateTimeOffset now, bool isExamined = true) =>
        cluster.ControlPlane is { Database.State: not ComponentState.Up }
            ? this with { Events = [], Open = [.. open] } // Each scheduler alerts that outage itself.
            : new IncidentRound(Rounds, cluster, now, isExamined).Decide(open);
}
