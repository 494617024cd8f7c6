using System.CommandLine;
using Quorate.Cli.Setup;

namespace Quorate.Cli.Survival;

/// <summary>Runs before etcd first starts after a boot, because two machines that missed a forced start are still a majority.</summary>
/// <remarks>etcd does not start without its bootstrap file, and Patroni does not start PostgreSQL without etcd.</remarks>
internal static class TermCheck
{
    private static readonly TimeSpan ResponseTimeMax = TimeSpan.FromSeconds(15);

    public static Command Create()
    {
        Command command = new("check-term", "For quorate-etcd.service: keep an outdated member from starting.") { Hidden = true };
        command.SetAction((_, cancellation) => SetupSteps.ReportAsync(() => RunAsync(cancellation)));
        return command;
    }

    /// <summary>The newest record among this machine and those of the others that respond in time.</summary>
    public static async Task<ClusterRecord> NewestAsync(IEnumerable<string> others, CancellationToken cancellation)
    {
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(ResponseTimeMax);
        ServerPeers peers = new(limit.Token);
        ClusterRecord newest = MachineStore.Cluster();
        await foreach (Task<SetupResponse> fetch in Task.WhenEach(others.Select(other => peers.SendAsync(other, SetupRequest.Fetch))))
        {
            if (fetch.IsCompletedSuccessfully && (await fetch).Cluster is { } theirs && theirs.Revision > newest.Revision)
            {
                newest = theirs;
            }
        }

        cancellation.ThrowIfCancellationRequested();
        return newest;
    }

    private static async Task RunAsync(CancellationToken cancellation)
    {
        TermStanding own = TermStanding.Read();
        if (!own.Machine.IsComplete || !ForcedStart.IsPossibleIn(own.Cluster) || own.IsConfirmed)
        {
            return;
        }

        own = own.Obstacle is null ? own with { Cluster = await NewestAsync(own.Others, cancellation) } : own;
        if (own.Obstacle is { } obstacle)
        {
            File.Delete(EtcdCluster.BootstrapFile);
            Console.WriteLine($"etcd {obstacle.Problem}. {obstacle.Advice}");
            await new ServerPeers(cancellation).StoreAsync(own.Cluster);
        }
    }
}
