using Quorate.Machine.Core.Layout;
using Quorate.Tests.Simulation.Nodes;
using Quorate.Tests.Simulation.Sites;

namespace Quorate.Tests.Simulation.Upkeep;

/// <summary>Everything that a machine keeps on its disk.</summary>
internal static class DiskImage
{
    /// <summary>Returns the action that puts the image back while the machine is off.</summary>
    public static Action Take(Site site, SiteMachine machine)
    {
        site.World.Tell($"step: an image of {machine.Name} is taken");
        SimulatedCluster cluster = site.Cluster;
        var (files, replica) = (machine.Service!.Files.ToDictionary(), cluster.Installations[machine.QuorumHost]);
        var (position, savedAt, leases) =
            (cluster.SavedPositions.GetValueOrDefault(machine.QuorumHost), replica.PositionSavedAt, replica.Leases);
        Action engines = machine.Postgres.TakeImage() + site.Database.TakeImage(machine.Postgres) + machine.Pair?.TakeImage();
        return engines + Of(machine.Node) + (() =>
        {
            site.World.Tell($"step: the disk of {machine.Name} is rolled back");
            site.Pair?.HasEarlierImage = true;
            (machine.Service.Files, cluster.Installations[machine.QuorumHost]) = (files.ToDictionary(), replica);
            (cluster.SavedPositions[machine.QuorumHost], replica.PositionSavedAt, replica.Leases) = (position, savedAt, leases);
        });
    }

    public static void Erase(Site site, SiteMachine machine, ClusterRecord record)
    {
        machine.SwitchOff(Power.ShutDown);
        machine.Service!.Install(record);
        machine.Postgres.Discard();
        machine.Node?.LoseDisk();
        machine.Pair?.Erase();
        site.Cluster.SavedPositions.Remove(machine.QuorumHost);
        site.Cluster.Installations[machine.QuorumHost] = new($"{machine.QuorumHost}-{site.World.Now}");
    }

    private static Action? Of(NodeMachine? node)
    {
        var (record, journal, policy) = (node?.Record, node?.Journal.ToList(), node?.OnLeaseLoss);
        return node is null ? null : () =>
        {
            node.LoseDisk();
            (node.Record, node.OnLeaseLoss) = (record, policy.GetValueOrDefault());
            journal?.ForEach(entry => node.Journal[entry.Key] = entry.Value);
        };
    }
}
