using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.Views;

namespace Quorate.Scheduler.Core.Findings;

/// <summary>Decides, once per round, which findings have begun and ended. A change must last, so that a restart raises no alert.</summary>
internal sealed record FindingChanges
{
    public const int DelayRounds = 3;

    /// <summary>The others follow in the next rounds.</summary>
    private const int EventsMax = 100;

    public static FindingChanges None { get; } = new();

    public ImmutableArray<FindingEvent> Events { get; private init; } = [];

    /// <summary>The findings whose beginning is alerted and whose end is not, after <see cref="Events"/>.</summary>
    public ImmutableArray<FindingView> Alerted { get; private init; } = [];

    private ImmutableDictionary<(string Key, bool HasEnded), int> Rounds { get; init; } = [];

    /// <param name="cluster">The status, with its findings.</param>
    /// <param name="alerted">As stored.</param>
    public FindingChanges After(ClusterView cluster, IReadOnlyList<FindingView> alerted)
    {
        // The schedulers alert the problems of the control plane themselves, also without the database.
        FindingView[] current = [.. (cluster.Findings ?? []).Where(finding => Severity.IsProblem(finding) || finding.Check == "service")
            .Where(finding => finding.Code?.StartsWith(FindingCodes.ControlPlane, StringComparison.Ordinal) != true)
            .OrderBy(Severity.RankOf).DistinctBy(KeyOf)];
        Dictionary<string, FindingView> open = alerted.DistinctBy(KeyOf).ToDictionary(KeyOf);
        bool hidesServices = cluster is { IsQuorate: false } or { IsMaintenance: true } or { Freshness: not Freshness.Fresh };
        FindingEvent[] changes =
        [
            .. alerted.ExceptBy(current.Select(KeyOf), KeyOf).Where(old => old.Check == "cluster" || !hidesServices)
                .Select(old => new FindingEvent(old, HasEnded: true)),
            .. current.Where(now => !open.TryGetValue(KeyOf(now), out FindingView? old) || Severity.RankOf(now) < Severity.RankOf(old))
                .Select(now => new FindingEvent(now, HasEnded: false)),
        ];
        var rounds = changes.Select(change => (KeyOf(change.Finding), change.HasEnded))
            .ToImmutableDictionary(key => key, key => Math.Min(Rounds.GetValueOrDefault(key) + 1, DelayRounds));
        ImmutableArray<FindingEvent> events = [.. changes.Where(change => Severity.IsProblem(change.Finding)
            && rounds[(KeyOf(change.Finding), change.HasEnded)] == DelayRounds).Take(EventsMax)];
        return new()
        {
            Events = events,
            Rounds = rounds.RemoveRange(events.Select(change => (KeyOf(change.Finding), change.HasEnded))),
            Alerted =
            [
                .. alerted.ExceptBy(events.Select(change => KeyOf(change.Finding)), KeyOf),
                .. events.Where(change => !change.HasEnded).Select(change => change.Finding),
            ],
        };
    }

    /// <summary>A service that keeps failing has one problem, although its code changes with each restart.</summary>
    private static string KeyOf(FindingView finding) =>
        $"{(finding.Check == "service" ? finding.Check : finding.Code)}/{finding.Subject}/{finding.Node}/{finding.Service}";
}
