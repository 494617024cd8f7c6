using System.Collections.Immutable;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Trees;
using Quorate.Model.Resources;

namespace Quorate.Executor.Core.Status;

/// <summary>The periodic checks of a running tree, in start order, with the run each of them is.</summary>
/// <remarks>Source: rgmanager.md 2.4 STATUS, 2.7.</remarks>
public static class StatusPlan
{
    /// <summary>The checks of a tree: every depth of <c>status</c> or <c>monitor</c> that has an interval.</summary>
    public static ImmutableArray<(StatusCheck Check, AgentInvocation Run)> Of(ResourceNode tree) =>
        [.. ResourceOrder.Start(tree).Select(WithAgent).SelectMany(ChecksOf)];

    /// <summary>A request check has an agent only here, so no start, stop or search for copies runs it.</summary>
    private static ResourceNode WithAgent(ResourceNode node) => RequestCheck.Of(node) is not { } request ? node : node with
    {
        Type = node.Type with { Agent = new() { Class = AgentClass.Ocf, Provider = "quorate", Type = RequestCheck.Type } },
        Actions = [new("status", 0, request.Timeout, request.Interval)],
        EnforceTimeouts = true,
    };

    private static IEnumerable<(StatusCheck Check, AgentInvocation Run)> ChecksOf(ResourceNode node, int step)
    {
        foreach (ResourceAction row in CheckActions.Of(node).Where(row => row.Interval > TimeSpan.Zero))
        {
            if (InvocationOf.Action(node, row.Name, row.Depth, row.Interval) is { } run)
            {
                yield return (new StatusCheck(step, node.Label, row.Depth, row.Interval), run);
            }
        }
    }
}
