using Quorate.Cli.Pair;

namespace Quorate.Cli.Setup;

/// <summary>Returns a removed machine to a state in which it can join again. It deletes no data.</summary>
internal static class MachineCleanup
{
    /// <summary>In stop order.</summary>
    private static readonly string[] Units =
        ["refresh.timer", "repair", "node", "rmtab", "scheduler", "quorum", "postgresql", "pair", "rabbitmq", "etcd", "setup.socket"];

    public static async Task StopAsync(CancellationToken cancellation)
    {
        await SystemProgram.RunAsync(["systemctl", "disable", .. Units.Select(unit => $"quorate-{unit}")], cancellation);
        foreach (string unit in Units)
        {
            await SystemProgram.RunAsync(["systemctl", "stop", $"quorate-{unit}"], cancellation);
        }
    }

    public static async Task ArchiveAsync(string archive, CancellationToken cancellation)
    {
        await using FileStream held = await MachineStore.LockAsync("record", cancellation);
        foreach (string dropIn in Units.Select(MachineFiles.DropInOf).Where(File.Exists))
        {
            File.Delete(dropIn);
        }

        await HostsFile.ClearAsync(cancellation);
        string[] configuration = MachineStore.State().HadClusterConf ? [] : [MachineStore.ClusterConf];
        PairMachine.Forget();

        // /etc/quorate is last, because a repeated command needs it.
        string[] paths = [.. Preflight.StateDirectories, .. configuration, "/etc/quorate"];
        Directory.CreateDirectory(archive, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        await SystemProgram.RunAsync(["mv", "--target-directory", archive, .. paths.Where(Path.Exists)], cancellation);
        await SystemProgram.RunAsync(["systemctl", "daemon-reload"], cancellation);
    }
}
