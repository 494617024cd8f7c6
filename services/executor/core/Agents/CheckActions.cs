using Quorate.Model.Resources;

namespace Quorate.Executor.Core.Agents;

/// <summary>Merges a resource's <c>status</c> and <c>monitor</c> actions, which are two names for the same check.</summary>
internal static class CheckActions
{
    /// <summary>One action per depth. A configured value beats the type's default; otherwise <c>status</c> beats <c>monitor</c>.</summary>
    public static IEnumerable<ResourceAction> Of(ResourceNode node)
    {
        bool hasStatus = node.Actions.Any(row => row.Name == "status");
        return node.Actions
            .Where(row => row.Name == "status" || (row.Name == "monitor" && (!hasStatus || row != DefaultOf(node, row))))
            .OrderByDescending(row => row.Name == "status")
            .GroupBy(row => row.Depth)
            .Select(rows => rows.First() with
            {
                Timeout = Choose(node, rows, row => row.Timeout),
                Interval = Choose(node, rows, row => row.Interval),
            });
    }

    /// <summary>The timeout at the greatest depth up to <paramref name="depth"/> that has one; zero if none has.</summary>
    public static TimeSpan TimeoutOf(ResourceNode node, int depth) =>
        Of(node).Where(row => row.Depth <= depth && row.Timeout > TimeSpan.Zero).MaxBy(row => row.Depth)?.Timeout ?? TimeSpan.Zero;

    private static TimeSpan Choose(ResourceNode node, IEnumerable<ResourceAction> rows, Func<ResourceAction, TimeSpan> value) =>
        value(rows.OrderByDescending(row => DefaultOf(node, row) is not { } standard || value(standard) != value(row)).First());

    private static ResourceAction? DefaultOf(ResourceNode node, ResourceAction row) =>
        node.Type.Actions.FirstOrDefault(standard => standard.Name == row.Name && standard.Depth == row.Depth);
}
