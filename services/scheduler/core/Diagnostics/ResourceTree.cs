using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Model.Resources;

namespace Quorate.Scheduler.Core.Diagnostics;

/// <summary>Combines the configured resources of a service with their states and failures.</summary>
public static class ResourceTree
{
    /// <summary>The resources, depth first, in start order.</summary>
    /// <param name="root">The configured tree.</param>
    /// <param name="states">As the owner reports them.</param>
    /// <param name="otherwise">The state of a resource that the owner does not report.</param>
    /// <param name="failures">Failed runs, oldest first.</param>
    /// <param name="counts">Failure totals by resource and action.</param>
    public static IEnumerable<ResourceView> Of(
        ResourceNode root, IReadOnlyList<ResourceStatus> states, string otherwise, IReadOnlyList<AgentRun> failures,
        ILookup<string, (string Action, long Count)> counts)
    {
        Dictionary<ResourceNode, int> depths = new(ReferenceEqualityComparer.Instance) { [root] = 0 };
        foreach (ResourceNode node in ResourceOrder.Start(root))
        {
            foreach (ResourceNode child in node.Children)
            {
                depths[child] = depths[node] + 1;
            }

            ResourceStatus? status = states.FirstOrDefault(state => state.Resource == node.Label);
            yield return new ResourceView
            {
                Resource = node.Label,
                Depth = depths[node],
                State = node.Type.Agent?.Class == AgentClass.Group && !RequestCheck.Is(node) ? "group" : status?.State ?? otherwise,
                LastCheckAt = status?.LastCheckAt,
                StartFailures = counts[node.Label].Where(total => total.Action is not ("stop" or "status")).Sum(total => total.Count),
                StopFailures = counts[node.Label].Where(total => total.Action == "stop").Sum(total => total.Count),
                CheckFailures = counts[node.Label].Where(total => total.Action == "status").Sum(total => total.Count),
                LastFailure = failures.LastOrDefault(run => run.Resource == node.Label),
            };
        }
    }
}
