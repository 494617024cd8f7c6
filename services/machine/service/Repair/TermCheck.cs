using Quorate.Machine.Core.Repair;

namespace Quorate.Machine.Service.Repair;

/// <summary>Runs before etcd first starts after a boot, because two machines that missed a forced start are still a majority.</summary>
/// <remarks>etcd does not start without its bootstrap file, and Patroni does not start PostgreSQL without etcd.</remarks>
internal static class TermCheck
{
    /// <param name="newest">The newest record among the machines that respond.</param>
    public static async Task RunAsync(ClusterRecord newest, LocalMachine machine)
    {
        TermStanding own = machine.Standing;
        if (!own.Machine.IsComplete || !own.Cluster.RunsEtcd(machine.Node) || own.IsConfirmed)
        {
            return;
        }

        own = own.Obstacle is null ? own with { Cluster = newest } : own;
        if (own.Obstacle is { } obstacle)
        {
            machine.Host.Delete(EngineFiles.BootstrapFile);
            machine.Host.Log(LogEvent.Progress, $"etcd {obstacle.Problem}. {obstacle.Advice}");
            await machine.Peers.StoreAsync(own.Cluster);
        }
    }
}
