using Quorate.Contracts.V1;
using Quorate.Scheduler.Core;

namespace Quorate.Tests.Unit.Scheduler;

internal static class Inventories
{
    /// <summary>The node reports that the service may be running there, at the current epoch.</summary>
    public static Decision Inventory(this Cluster cluster, string name, string node, bool isBusy = false)
    {
        InventoryEntry entry = new() { Service = cluster[name].Name, Epoch = cluster[name].Epoch, IsRunning = true, IsBusy = isBusy };
        return cluster.Decide(name, new ServiceEvent.InventoryReported(new(node), Cluster.Life(node), entry));
    }
}
