using System.Text.RegularExpressions;

namespace Quorate.Machine.Core.Layout;

/// <summary>Validates node names, and relates them to host names.</summary>
internal static partial class MachineNames
{
    /// <summary>Node names go into certificates, URLs and configuration files, so they must be host names or IPv4 addresses.</summary>
    public static void Check(string name)
    {
        if (!HostName().IsMatch(name) || Uri.CheckHostName(name) == UriHostNameType.Unknown)
        {
            throw new SetupException($"'{name}' is not a valid node name: use a host name of up to 59 letters, digits, '-' and '.'");
        }
    }

    /// <summary>The node name that a host name stands for, such as a.example.com for a; the host name if there is none.</summary>
    public static string MatchHost(IReadOnlyList<string> nodes, string host) => nodes.Contains(host) ? host
        : nodes.FirstOrDefault(node => node.Split('.')[0].Equals(host, StringComparison.OrdinalIgnoreCase)) ?? host;

    [GeneratedRegex(@"\A[A-Za-z0-9]([A-Za-z0-9.-]{0,57}[A-Za-z0-9])?\z")]
    private static partial Regex HostName();
}
