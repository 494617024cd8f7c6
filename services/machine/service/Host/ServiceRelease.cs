using System.Text.Json;
using System.Text.Json.Nodes;

namespace Quorate.Machine.Service.Host;

/// <summary>Ends the node without stopping its services, so that another cluster manager can take them over.</summary>
internal static class ServiceRelease
{
    private const string Unit = "quorate-node";
    private const string GuardDirectory = "/var/lib/quorate-node/guard";
    private const string DropIn = $"/run/systemd/system/{Unit}.service.d/release.conf";

    /// <summary>Why the services cannot be left running; null if they can.</summary>
    /// <remarks>The guard's own record counts, because the cluster no longer responds once other servers are removed.</remarks>
    public static async Task<string?> CheckAsync(LocalMachine machine, bool isClusterLost) =>
        !Directory.Exists(GuardDirectory) ? null
        : machine.IsContainerHost ? "--keep-services is not available on a container host"
        : !isClusterLost && !IsInMaintenance()
            ? "--keep-services needs maintenance mode, or another node would start the same services; run quorate maintenance on"
        : await FindWatchdogAsync(machine) is { } device && CannotBeDisarmed(device, machine.Host)
            ? $"{device} cannot be disarmed (nowayout), and would reset this machine; drain the node and reboot it instead"
        : null;

    public static async Task RunAsync(LocalMachine machine)
    {
        string? watchdog = await FindWatchdogAsync(machine);
        try
        {
            // The guard stops the services on every signal that it can handle. The unit's KillMode spares all other processes.
            machine.Host.Write(new(DropIn, "[Service]\nKillSignal=SIGKILL\nSuccessExitStatus=SIGKILL\n"));
            await machine.Units.ReadFilesAsync();
            await machine.Uncancelled().Units.DisableAsync(Unit);
            if (watchdog is not null)
            {
                await using FileStream device = new(watchdog, FileMode.Open, FileAccess.Write, FileShare.ReadWrite, bufferSize: 0);
                device.WriteByte((byte)'V');
            }
        }
        finally
        {
            File.Delete(DropIn);
            await machine.Uncancelled().Units.ReadFilesAsync();
        }
    }

    private static bool IsInMaintenance()
    {
        try
        {
            string text = File.ReadAllText(Path.Combine(GuardDirectory, "on-lease-loss.json"));
            return JsonNode.Parse(text) is JsonObject record && record["onLeaseLoss"]?.ToString() == "maintenance";
        }
        catch (Exception failure) when (failure is IOException or JsonException)
        {
            return false;
        }
    }

    private static async Task<string?> FindWatchdogAsync(LocalMachine machine)
    {
        string guard = await machine.Units.ShowAsync(Unit, "MainPID");
        return !Directory.Exists($"/proc/{guard}/fd") ? null : Directory.GetFileSystemEntries($"/proc/{guard}/fd")
            .Select(descriptor => new FileInfo(descriptor).LinkTarget)
            .FirstOrDefault(file => file?.StartsWith("/dev/watchdog", StringComparison.Ordinal) == true);
    }

    private static bool CannotBeDisarmed(string device, IHost host) =>
        host.Read($"/sys/class/watchdog/{(device == "/dev/watchdog" ? "watchdog0" : Path.GetFileName(device))}/nowayout").Trim() == "1";
}
