using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Core.Attributes;
using Quorate.Tests.Simulation.Engine;

namespace Quorate.Tests.Simulation.Clones;

/// <summary>Misleads the scheduler about what permits a promotion. Without a mutation the rows pass unchanged.</summary>
internal static class CloneMutations
{
    public static MembershipChanged AsStored(World world, MembershipChanged membership) =>
        !world.Breaks(Mutation.PromotionBeforeFencing) ? membership : membership with
        {
            Nodes = [.. membership.Nodes.Select(node => node.State == NodeState.Lost ? node with { State = NodeState.Fenced } : node)],
        };

    /// <summary>A permanent score applies wherever the agent has set none.</summary>
    public static AttributeTable AsPlanned(SimulatedCluster cluster, AttributeTable table) =>
        !cluster.World.Breaks(Mutation.ScoreAssumed) ? table : table with
        {
            Rows = table.Rows.AddRange(cluster.Machines.Select(machine =>
                new AttributeRow(machine.Name, $"{AttributeNames.Score}{CloneConfiguration.Promotable}-v1", "1", null, 0))),
        };
}
