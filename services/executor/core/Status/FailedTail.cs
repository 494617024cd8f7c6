using System.Globalization;
using Quorate.Model.Resources;

namespace Quorate.Executor.Core.Status;

/// <summary>The recovery policy <c>restart-from-failed</c>.</summary>
internal static class FailedTail
{
    private static readonly TimeSpan Forever = TimeSpan.FromDays(36_500);

    /// <summary>How often a service's resources may be restarted, where a maximum of 0 is no limit; null for another policy.</summary>
    public static FailureWindow? Restarts(ResourceNode tree) =>
        tree.Type.Agent is not { Class: AgentClass.Group }
        || !"restart-from-failed".Equals(tree.Attributes.GetValueOrDefault("recovery"), StringComparison.OrdinalIgnoreCase)
            ? null
            : tree.HasDefaultRestartLimit ? FailureWindow.DefaultRestarts
            : new(
                int.TryParse(tree.Attributes.GetValueOrDefault("max_restarts"),
                    NumberStyles.None, CultureInfo.InvariantCulture, out int max)
                    ? max
                    : 0,
                DurationText.Parse(tree.Attributes.GetValueOrDefault("restart_expire_time", "0")) is { Ticks: > 0 } within
                    ? within : Forever);

    /// <summary>A flat tree of the resource at a step of the start order and of those after it. It stops in the reverse order.</summary>
    public static ResourceNode Of(ResourceNode tree, int step, Func<int, bool> isLeftStopped) => tree with
    {
        Type = tree.Type with { Children = [] },
        Children =
        [
            .. ResourceOrder.Start(tree).Index().Skip(Math.Max(step, 1)).Where(at => !isLeftStopped(at.Index))
                .Select(at => at.Item.Children.IsEmpty ? at.Item : at.Item with { Children = [] }),
        ],
    };
}
