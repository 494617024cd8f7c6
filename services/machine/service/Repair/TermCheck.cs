using Quorate.Machine.Core.Repair;

namespace Quorate.Machine.Service.Repair;

/// <summary>Runs before etcd first starts after a boot, because two machines that missed a forced start are still a majority.</summary>
/// <remarks>etcd does not start without its bootstrap file, and Patroni does not start PostgreSQL without etcd.</remarks>
internal static class TermCheck
{
    private static readonly TimeSpan ResponseTimeMax = TimeSpan.FromSeconds(15);

    /// <summary>The newest record among this machine and those of the others that respond in time.</summary>
    public static async Task<ClusterRecord> NewestAsync(IEnumerable<string> others, LocalMachine machine) =>
        (await Task.WhenAll(others.Select(other => machine.WithinAsync(
            ResponseTimeMax, limit => (machine with { Cancellation = limit }).Peers.SendAsync(other, SetupRequest.Fetch)).OrNullAsync())))
        .Aggregate(machine.Cluster, (newest, response) => response?.Cluster?.Revision > newest.Revision ? response.Cluster : newest);

    public static async Task RunAsync(LocalMachine machine)
    {
        TermStanding own = machine.Standing;
        if (!own.Machine.IsComplete || !ForcedStart.IsPossibleIn(own.Cluster) || own.IsConfirmed)
        {
            return;
        }

        own = own.Obstacle is null ? own with { Cluster = await NewestAsync(own.Others, machine) } : own;
        if (own.Obstacle is { } obstacle)
        {
            machine.Host.Delete(EngineFiles.BootstrapFile);
            machine.Host.Log(LogEvent.Progress, $"etcd {obstacle.Problem}. {obstacle.Advice}");
            await machine.Peers.StoreAsync(own.Cluster);
        }
    }
}
