using System.Collections.Immutable;
using Quorate.Contracts.V1;

namespace Quorate.Scheduler.Core;

/// <summary>The rules for a service that runs without some of its resources, such as an added one that failed.</summary>
public static class PartialServices
{
    /// <summary>The labels of the subtrees that the service runs without. A row of an old release may lack them.</summary>
    public static ImmutableArray<string> LeftStopped(ServiceRecord record) => record.IsPartial ? record.LeftStopped : [];

    /// <summary>True if the owner names other subtrees than the record.</summary>
    public static bool IsNews(ServiceRecord record, InventoryEntry entry) =>
        entry is { IsPartial: true, LeftStopped: { } labels } && !labels.ToHashSet().SetEquals(LeftStopped(record));

    /// <summary>The subtrees whose failure must not fail the next start; null for none.</summary>
    internal static IReadOnlyList<string>? RanWithout(ServiceRecord record) =>
        record.IsRemoved ? null : LeftStopped(record) is [_, ..] labels ? [.. labels] : record.RanWithout;

    /// <summary>Records which resources a successful start or condstart left stopped.</summary>
    internal static void Note(Draft draft, OperationEnded report)
    {
        ImmutableArray<string> labels = [.. report.LeftStopped ?? []];

        draft.Next = draft.Next with { IsPartial = !labels.IsEmpty, LeftStopped = labels };
        if (!labels.IsEmpty)
        {
            draft.Become(draft.Next.State, $"{draft.Next.Reason} {Without(draft.Next, report.Detail)}");
        }
    }

    /// <summary>Continues "runs on NODE".</summary>
    internal static string Without(ServiceRecord record, string cause) =>
        $"without {string.Join(", ", record.LeftStopped)}{(cause.Length > 0 ? $" ({cause})" : "")}; "
        + "correct or remove the resource, or run quorate convalesce";
}
