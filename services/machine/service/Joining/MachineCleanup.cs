using Quorate.Machine.Core.Pair;
using Quorate.Machine.Core.Returning;
using Quorate.Machine.Service.Pair;

namespace Quorate.Machine.Service.Joining;

/// <summary>Returns a removed machine to a state in which it can join again. It deletes no data.</summary>
internal static class MachineCleanup
{
    /// <summary>In stop order.</summary>
    private static readonly string[] Units =
    [
        "refresh.timer", "repair", "node", "rmtab", "scheduler", "quorum", "postgresql", "pair", "amqp", "rabbitmq", "etcd", "setup.socket",
    ];

    public static async Task StopAsync(LocalMachine machine)
    {
        await machine.Units.DisableAtBootAsync([.. Units.Select(unit => $"quorate-{unit}")]);
        foreach (string unit in Units.Append("check"))
        {
            await machine.Units.StopAsync($"quorate-{unit}");
        }
    }

    public static async Task ArchiveAsync(string archive, LocalMachine machine)
    {
        using IDisposable held = await machine.Store.LockAsync("record");
        machine.Host.Delete([.. Units.Select(MachineFiles.DropInOf), MachineFiles.SocketDropIn, BootFiles.Directory, PairStatus.Directory]);

        await HostsFile.ClearAsync(machine);
        string[] configuration = machine.State.HadClusterConf ? [] : [MachinePaths.ClusterConf];
        PairMachine.Forget(machine);

        // /etc/quorate is last, because a repeated command needs it.
        // On a container host it is a mount point, which cannot be moved.
        string[] settings = machine.IsContainerHost ? Directory.GetFileSystemEntries("/etc/quorate") : ["/etc/quorate"];
        string[] paths = [.. MachinePaths.StateDirectories, .. configuration, .. settings];
        Directory.CreateDirectory(archive, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        await machine.RunAsync(["mv", "--target-directory", archive, .. paths.Where(machine.Host.Exists)]);
        await machine.Units.ReadFilesAsync();
    }
}
