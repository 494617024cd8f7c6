using System.Net;
using System.Text;
using System.Text.RegularExpressions;

namespace Quorate.Machine.Service.Host;

/// <summary>Keeps the cluster's addresses in /etc/hosts, whether DNS fails or another program rewrites the file (decision 0061).</summary>
internal static partial class HostsFile
{
    private const string Path = "/etc/hosts";
    private const string Copy = $"{MachinePaths.SetupDirectory}/hosts";

    private static readonly TimeSpan LookupTimeMax = TimeSpan.FromSeconds(10);

    /// <summary>Looks the servers up in DNS, and updates their addresses.</summary>
    public static async Task RefreshAsync(ClusterRecord cluster, LocalMachine machine)
    {
        string[] names =
            [.. cluster.WithWitness(cluster.Servers.Except(cluster.Vacancies)).Where(name => !IPAddress.TryParse(name, out _))];
        string?[] outputs = await Task.WhenAll(
            names.Select(
                name => machine.TryRunAsync(["getent", "--service=dns", cluster.IsIpv6 ? "ahostsv6" : "ahostsv4", name], LookupTimeMax)));
        await ChangeAsync(text => HostsText.Pin(Restore(text, machine), [.. names.Zip(outputs)]), machine);
    }

    /// <summary>At boot and after each change of the file. It does not wait for DNS.</summary>
    public static Task RestoreAsync(LocalMachine machine) => ChangeAsync(text => Restore(text, machine), machine);

    public static Task ClearAsync(LocalMachine machine) => ChangeAsync(text => HostsText.Clear(HostsText.Release(text)), machine);

    public static Task RedirectAsync(string address, LocalMachine machine) =>
        ChangeAsync(text => HostsText.Redirect(Restore(text, machine), machine.Node, address), machine);

    public static Task ReleaseAsync(LocalMachine machine) => ChangeAsync(text => Restore(HostsText.Release(text), machine), machine);

    public static string[] Redirections(LocalMachine machine) => HostsText.Redirections(machine.Host.Read(Path));

    private static string Restore(string text, LocalMachine machine)
    {
        Lazy<HashSet<string>> words = new(() => ReadSettings(machine));
        string restored = HostsText.Restore(text, HostsText.Release(machine.Host.Read(Copy)), name => words.Value.Contains(name));
        return machine.State is not { Address: { } address } state || IPAddress.TryParse(state.Node, out _) ? restored
            : state.IsAddressFound ? HostsText.Redirect(restored, state.Node, address) : HostsText.Bind(restored, state.Node, address);
    }

    /// <summary>Any word can be a host: that of a machine, an existing engine, a fence device, a file server or an alert target.</summary>
    private static HashSet<string> ReadSettings(LocalMachine machine)
    {
        string[] files = [MachinePaths.RecordFile, "/etc/quorate/environment", machine.ConfigurationFile];
        return files.SelectMany(file => Word().Matches(machine.Host.Read(file))).Select(word => word.Value)
            .ToHashSet(StringComparer.OrdinalIgnoreCase);
    }

    // Written in place, because the file can be a link or a mount and has a security label. Latin-1 preserves every byte.
    private static async Task ChangeAsync(Func<string, string> change, LocalMachine machine)
    {
        try
        {
            using IDisposable held = await machine.Store.LockAsync("hosts");
            string before = await File.ReadAllTextAsync(Path, Encoding.Latin1, machine.Cancellation);
            string after = change(before);
            if (after != before)
            {
                using FileStream file = new(Path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
                file.Write(Encoding.Latin1.GetBytes(after));
                file.SetLength(file.Position);
                file.Flush(flushToDisk: true);
            }

            await machine.Store.WriteAsync([new(Copy, after)]);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            machine.Host.Log(
                LogEvent.Warning, $"the cluster may depend on DNS, because {Path} was not updated: {failure.Message}");
        }
    }

    [GeneratedRegex(@"[\w.-]+")]
    private static partial Regex Word();
}
