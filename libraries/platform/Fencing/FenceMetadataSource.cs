using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.RegularExpressions;

namespace Quorate.Hosting.Fencing;

/// <summary>Reads the metadata of fence agents and caches it until the agent's file changes. Failures are not cached.</summary>
public sealed partial class FenceMetadataSource(FenceAgentRunner runner)
{
    private const int ScriptBytesMax = 64 * 1024;
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);

    private readonly ConcurrentDictionary<string, (DateTime Modified, string Xml)> _cache = new(StringComparer.Ordinal);

    /// <summary>Requests an agent's metadata. The request names no node and no device.</summary>
    /// <returns>The XML, or the text of a shell script that has no metadata action. Both are null if the request failed.</returns>
    public async Task<(string? Xml, string? Script)> ReadAsync(string agent, CancellationToken cancellation)
    {
        if (runner.Find(agent) is not { } program)
        {
            return default;
        }

        try
        {
            FileInfo file = new(File.ResolveLinkTarget(program, returnFinalTarget: true)?.FullName ?? program);
            DateTime modified = file.LastWriteTimeUtc;
            if (_cache.TryGetValue(program, out (DateTime Modified, string Xml) cached) && cached.Modified == modified)
            {
                return (cached.Xml, null);
            }

            // A site script may treat an unknown action as a request to fence, so one that plainly lacks the action is not sent it.
            string text = file.Length <= ScriptBytesMax ? await File.ReadAllTextAsync(program, cancellation) : "";
            if (ShellScriptWithOffCase().IsMatch(text) && !MetadataOrDelegation().IsMatch(text))
            {
                return (null, text);
            }

            string? xml = await RequestAsync(program, cancellation);
            if (xml is not null)
            {
                _cache[program] = (modified, xml);
            }

            return (xml, null);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return default;
        }
    }

    private static async Task<string?> RequestAsync(string program, CancellationToken cancellation)
    {
        // Some agents accept this action only on the command line.
        foreach (string[] arguments in (string[][])[[], ["-o", "metadata"]])
        {
            FenceAgentExit exit = await FenceAgentRunner.TryRunAsync(
                new ProcessStartInfo(program, arguments), "action=metadata\n", static output => output, Timeout, cancellation);
            cancellation.ThrowIfCancellationRequested();
            if (exit.Code is null)
            {
                break;
            }

            if (RootElement().Match(exit.Output) is { Success: true } root)
            {
                return root.Value;
            }
        }

        return null;
    }

    [GeneratedRegex(@"\A#![^\n]*sh\b.*\boff\*?[)|]", RegexOptions.Singleline | RegexOptions.NonBacktracking)]
    private static partial Regex ShellScriptWithOffCase();

    [GeneratedRegex(@"meta|xml|resource-agent|[/|]\s*fence_|\b(exec|source)\s|^\s*(\.\s|fence_)", RegexOptions.Multiline)]
    private static partial Regex MetadataOrDelegation();

    [GeneratedRegex("<resource-agent.*</resource-agent>", RegexOptions.Singleline | RegexOptions.NonBacktracking)]
    private static partial Regex RootElement();
}
