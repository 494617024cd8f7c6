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
        foreach (string unit in Units.Concat(["check", "hosts.path"]))
        {
            await machine.Units.StopAsync($"quorate-{unit}");
        }
    }

    public static async Task ArchiveAsync(string archive, LocalMachine machine)
    {
        using IDisposable held = await machine.Store.LockAsync("record");
        machine.Host.Delete([.. Units.Select(MachineFiles.DropInOf), MachineFiles.SocketDropIn, HostCompose.WitnessDropIn]);
        machine.Host.Delete([BootFiles.Directory, .. machine.RemovablePartsOf(PairStatus.Directory)]);

        // The guard has reserved these units, and no longer runs to release them.
        await machine.RunAsync(["find", "/etc/systemd/system", "-name", "quorate-reserved.conf", "-delete"]);
        await HostsFile.ClearAsync(machine);
        string[] configuration = machine.State.HadClusterConf ? [] : [MachinePaths.ClusterConf];
        PairMachine.Forget(machine);

        // /etc/quorate is last, because a repeated command needs it.
        string[] paths = [.. MachinePaths.StateDirectories, .. configuration, .. machine.RemovablePartsOf("/etc/quorate")];
        Directory.CreateDirectory(archive, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        await machine.RunAsync(["mv", "--target-directory", archive, .. paths.Where(machine.Host.Exists)]);
        await machine.Units.ReadFilesAsync();
    }
}
