using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Restraints;
using Quorate.Tests.Simulation.Engine;

namespace Quorate.Tests.Simulation.Arbiter;

/// <summary>Stores an operator's drain or undrain. The replica's next tick publishes the membership.</summary>
internal static class Drains
{
    public static async Task ApplyAsync(SimulatedCluster cluster, QuorumReplica replica, object command)
    {
        NodeName node = command is DrainNode drain ? drain.Node : ((UndrainNode)command).Node;
        using Transaction work = cluster.Store.Begin(replica.Life);
        ArbiterRow row = await work.LockAsync<ArbiterRow>(ArbiterRow.Key) ?? new ArbiterRow(ArbiterState.New, null);
        RestraintDecision decision = Restraint.Drain(row.State, cluster.Configuration, node, isOn: command is DrainNode);
        work.Write(ArbiterRow.Key, row with { State = decision.Next });
        work.OnCommitted(replica.Kick);
        await work.CommitAsync();
        cluster.World.Tell($"{replica.Life}: {decision.Reason}");
    }
}
