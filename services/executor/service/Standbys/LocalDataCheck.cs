using Quorate.Contracts.V1;
using Quorate.Executor.Core.Standbys;

namespace Quorate.Executor.Service.Standbys;

/// <summary>Finds the databases whose data is on this node's own disk, and so would not move with their service.</summary>
internal static class LocalDataCheck
{
    private static readonly SingleRun Run = new();

    /// <summary>A check that fails finds nothing; the installation check then reports the unit.</summary>
    public static async Task<InstallationProblem[]> RunAsync(StandbyScope scope) =>
        (await Run.TryAsync(() => FindAsync(scope), scope.Timeout)).Result ?? [];

    private static async Task<InstallationProblem[]> FindAsync(StandbyScope scope)
    {
        List<InstallationProblem> problems = [];
        ServiceStorage? storage = null;
        foreach (StandbyResource resource in await scope.ResourcesAsync())
        {
            foreach (KnownDaemon daemon in resource.Daemons.Where(daemon => daemon.DataDirectory is not null))
            {
                string output = daemon.DataQuery is [var program, .. var arguments]
                    ? (await NodePrograms.RunAsync(new(program, arguments), scope.Timeout)).Output : "";
                storage ??= new(StandbyResource.StorageOf(scope.Configuration));
                if (daemon.DataDirectoryIn(output) is ['/', ..] directory && !storage.Contains(directory) && !IsShared(directory))
                {
                    problems.Add(new()
                    {
                        Service = resource.Service.Name, Resource = resource.Node.Label, IsCertain = false, IsLocalData = true,
                        Reason = $"the data in {directory} is on each node's own disk, so a failover would serve other data; "
                            + "add --device and --mountpoint (see guide-daemon.md), or replicate it (see guide-postgresql.md)",
                    });
                }
            }
        }

        return [.. problems];
    }

    /// <summary>True on a network or cluster file system that the machine mounts itself.</summary>
    private static bool IsShared(string directory) => Directory.Exists(directory) && new DriveInfo(directory) is var drive
        && (drive.DriveType == DriveType.Network || drive.DriveFormat.StartsWith("fuse", StringComparison.Ordinal));
}
