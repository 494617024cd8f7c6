using System.Globalization;
using Quorate.Machine.Core.Layout;
using Quorate.Machine.Core.Reports;
using Quorate.Machine.Service.Host;

namespace Quorate.Machine.Service.Reports;

/// <summary>This machine's part of <c>quorate report</c>. It needs no running daemon, and no secret leaves the machine.</summary>
internal static class MachineReport
{
    private const int LinesMax = 50_000;
    private const int CharactersMax = 8_000_000;
    private const string Copies = MachinePaths.ConfigurationCopies;

    private static readonly TimeSpan TimeMax = TimeSpan.FromSeconds(90);

    /// <summary>The files by name.</summary>
    public static async Task<Dictionary<string, string>> CollectAsync(DateTimeOffset since, DateTimeOffset until, LocalMachine machine)
    {
        string[] copies = Directory.Exists(Copies) ? [.. Directory.GetFiles(Copies).OrderBy(machine.Host.WrittenAt)] : [];
        string[] versions = [.. copies.Prepend(MachinePaths.ClusterConf).Select(machine.Host.Read)];
        ReportMask mask = new(versions, machine.Host.Read("/etc/quorate/environment"));
        string journal = "journalctl --utc --output=short-iso-precise --reverse " + string.Create(
            CultureInfo.InvariantCulture, $"--since=@{since.ToUnixTimeSeconds()} --until=@{until.ToUnixTimeSeconds() + 1}");
        string newest = $"head --lines={LinesMax} | head --bytes={CharactersMax} | tac";
        (string Name, string Script)[] parts =
        [
            ("quorate.log", $"{journal} --unit='quorate-*' | {newest}"),
            ("warnings.log", $"{journal} --priority=warning | {newest}"),
            ("status.txt", "/opt/quorate/quorate status"),
            ("machine.txt", string.Join(
                '\n', "date --utc", "uname -a", "cat /opt/quorate/build-id", "uptime", "free -m", "df -h --local", "ip -brief address",
                "journalctl --list-boots", "systemctl list-units --all 'quorate-*'", $"cat {MachinePaths.ReportFile}")),
        ];
        Dictionary<string, string> files = new() { ["settings.txt"] = mask.Settings };
        if (versions[^1].Length > 0)
        {
            files["cluster.conf"] = mask.Configuration(versions[^1]);
        }

        foreach ((string name, string script) in parts)
        {
            files[name] = mask.Text(await machine.TryRunAsync(["sh", "-c", $"exec 2>&1; {script}; true"], TimeMax) ?? "timed out\n");
        }

        return files;
    }
}
