using Quorate.Contracts;
using Quorate.Scheduler.Core;
using Quorate.Tests.Simulation.Nodes;
using Quorate.Tests.Simulation.Placing;

namespace Quorate.Tests.Simulation;

/// <summary>The trouble of a schedule in which guests are moved by hand.</summary>
/// <remarks>
/// Only online nodes are searched, so a guest that was moved to a node which then leaves the cluster is outside the guarantee. These
/// schedules therefore lose and delay messages and make probes and starts fail, but cut no node off.
/// </remarks>
internal sealed class HandMigration(SimulatedCluster cluster)
{
    public void Inject()
    {
        switch (cluster.World.Chance.Below(8))
        {
            case 1: cluster.StartFailures = cluster.World.Chance.OneOf([0, 0, 100, 300]); break;
            case 2 or 3 or 4: Move(); break;
        }
    }

    private void Move()
    {
        NodeMachine target = cluster.World.Chance.OneOf(cluster.Machines);
        foreach (ServiceName guest in cluster.Services.Where(RandomConfiguration.IsGuest))
        {
            ServiceRecord? record = cluster.Store.Peek<ServiceRow>(ServiceRow.KeyOf(guest))?.Record;
            NodeMachine? source = cluster.Machines.FirstOrDefault(machine => machine.Name == record?.Owner);
            if (record is { State: ServiceState.Started, Pending: null } && source is not null && source != target
                && source.Running.ContainsKey(guest) && target.LeasedIncarnation is not null)
            {
                source.MigrateByHand(guest, target);
            }
        }
    }
}
