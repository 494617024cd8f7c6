using System.Collections.Concurrent;
using System.Text.RegularExpressions;

namespace Quorate.Executor.Guard.Verification;

/// <summary>Remembers which guest a VirtualDomain definition named at its start, for when the definition becomes unreadable.</summary>
/// <param name="directory">Survives a restart of the guard.</param>
internal sealed class GuestNames(string directory)
{
    private readonly ConcurrentDictionary<string, string> _names = new(StringComparer.Ordinal);

    /// <summary>Reads the name from the definition, in a child process because the file may be on storage that hangs.</summary>
    public static async Task<string?> ReadAsync(CheckContext context) =>
        Regex.Match((await context.TryAsync("cat", "--", context["config"])).Output, "<name>([^<]+)</name>") is { Success: true } match
            ? match.Groups[1].Value
            : null;

    /// <summary>Records the name before a start or an incoming migration.</summary>
    /// <param name="context">The agent's run.</param>
    /// <param name="fallback">The name that the agent uses without a definition; null if it cannot start the guest then.</param>
    /// <exception cref="IOException">The name is only kept in memory.</exception>
    public async Task RecordAsync(CheckContext context, string? fallback)
    {
        string path = PathOf(context);
        _names[path] = (context.IsInstalled("virsh") ? await ReadAsync(context) ?? fallback : null) ?? Find(context) ?? "";
        await File.WriteAllTextAsync(path, $"{_names[path]}\n");
    }

    /// <summary>The recorded name; empty if the start lacked virsh or the definition; null if there is no complete record.</summary>
    public string? Find(CheckContext context)
    {
        string path = PathOf(context);
        return _names.GetValueOrDefault(path) ?? (File.Exists(path) && File.ReadAllText(path) is [.. var name, '\n'] ? name : null);
    }

    /// <summary>True if VirtualDomain has run that guest on this node, according to the agent's own state file.</summary>
    public bool WasManaged(string name) => File.Exists(Path.Combine(directory, $"VirtualDomain-{name}-emu.state"));

    private string PathOf(CheckContext context) => Path.Combine(directory, $"guest-{Uri.EscapeDataString(context.Run.Resource)}");
}
