using System.Net;

namespace Quorate.Model.Holdings;

/// <summary>Canonical forms of paths, addresses and units. No link is resolved: these are names on a node.</summary>
internal static class Spelling
{
    private static readonly string[] InitDirectories = ["/etc/init.d/", "/etc/rc.d/init.d/"];

    private static readonly string[] UnitSuffixes =
        [".service", ".socket", ".target", ".mount", ".automount", ".timer", ".path", ".swap", ".slice", ".scope", ".device"];

    /// <summary>Without repeated and trailing slashes, <c>.</c> and <c>..</c>.</summary>
    public static string OfPath(string path)
    {
        List<string> parts = [];
        foreach (string part in path.Split('/', StringSplitOptions.RemoveEmptyEntries).Where(part => part != "."))
        {
            if (part != "..")
            {
                parts.Add(part);
            }
            else if (parts.Count > 0)
            {
                parts.RemoveAt(parts.Count - 1);
            }
        }

        return (path.StartsWith('/') ? "/" : "") + string.Join('/', parts);
    }

    /// <summary>Without the prefix length; null for a host name.</summary>
    public static string? OfAddress(string address) =>
        IPAddress.TryParse(address.Split('/', '%')[0].Trim(), out IPAddress? parsed) ? parsed.ToString() : null;

    public static string OfUnit(string unit) =>
        UnitSuffixes.Any(suffix => unit.EndsWith(suffix, StringComparison.Ordinal)) ? unit : $"{unit}.service";

    /// <summary>An init script is the unit of its name, because systemd runs the one for the other.</summary>
    public static string OfScript(string file)
    {
        string path = OfPath(file);
        string name = path[(path.LastIndexOf('/') + 1)..];
        return path == name || InitDirectories.Contains(path[..^name.Length]) ? OfUnit(name) : path;
    }
}
