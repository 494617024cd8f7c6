using System.Text.Json;
using System.Text.Json.Nodes;

namespace Quorate.Cli.Setup;

/// <summary>Ends the node without stopping its services, so that another cluster manager can take them over.</summary>
internal static class ServiceRelease
{
    private const string Unit = "quorate-node";
    private const string GuardDirectory = "/var/lib/quorate-node/guard";
    private const string DropIn = $"/run/systemd/system/{Unit}.service.d/release.conf";

    /// <summary>Why the services cannot be left running; null if they can.</summary>
    /// <remarks>The guard's own record counts, because the cluster no longer responds once other servers are removed.</remarks>
    public static async Task<string?> CheckAsync(CancellationToken cancellation) =>
        !Directory.Exists(GuardDirectory) ? null
        : !IsInMaintenance()
            ? "--keep-services needs maintenance mode, or another node would start the same services; run quorate maintenance on"
        : await FindWatchdogAsync(cancellation) is { } device && CannotBeDisarmed(device)
            ? $"{device} cannot be disarmed (nowayout), and would reset this machine; drain the node and reboot it instead"
        : null;

    public static async Task RunAsync(CancellationToken cancellation)
    {
        string? watchdog = await FindWatchdogAsync(cancellation);
        Directory.CreateDirectory(Path.GetDirectoryName(DropIn) ?? "/");
        try
        {
            // The guard stops the services on every signal that it can handle. The unit's KillMode spares all other processes.
            await File.WriteAllTextAsync(DropIn, "[Service]\nKillSignal=SIGKILL\nSuccessExitStatus=SIGKILL\n", cancellation);
            await SystemProgram.RunAsync(["systemctl", "daemon-reload"], cancellation);
            await SystemProgram.RunAsync(["systemctl", "disable", "--now", Unit], CancellationToken.None);
            if (watchdog is not null)
            {
                await using FileStream device = new(watchdog, FileMode.Open, FileAccess.Write, FileShare.ReadWrite, bufferSize: 0);
                device.WriteByte((byte)'V');
            }
        }
        finally
        {
            File.Delete(DropIn);
            await SystemProgram.RunAsync(["systemctl", "daemon-reload"], CancellationToken.None);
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

    private static async Task<string?> FindWatchdogAsync(CancellationToken cancellation)
    {
        string guard = (await SystemProgram.RunAsync(["systemctl", "show", "--value", "-p", "MainPID", Unit], cancellation)).Trim();
        return !Directory.Exists($"/proc/{guard}/fd") ? null : Directory.GetFileSystemEntries($"/proc/{guard}/fd")
            .Select(descriptor => new FileInfo(descriptor).LinkTarget)
            .FirstOrDefault(file => file?.StartsWith("/dev/watchdog", StringComparison.Ordinal) == true);
    }

    private static bool CannotBeDisarmed(string device)
    {
        string setting = $"/sys/class/watchdog/{(device == "/dev/watchdog" ? "watchdog0" : Path.GetFileName(device))}/nowayout";
        return File.Exists(setting) && File.ReadAllText(setting).Trim() == "1";
    }
}
