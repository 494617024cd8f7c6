using System.Collections.Immutable;
using Quorate.Executor.Core.Clones;

namespace Quorate.Executor.Core.Tools;

/// <summary>One call of a Pacemaker tool by an agent.</summary>
/// <param name="Tool">The tool's name.</param>
/// <param name="Arguments">Its arguments.</param>
/// <param name="Environment">Returns a variable of the agent's environment, or null.</param>
/// <param name="Now">The CLOCK_BOOTTIME millisecond.</param>
internal sealed record ToolCall(string Tool, ImmutableArray<string> Arguments, Func<string, string?> Environment, long Now)
{
    /// <summary>The calling resource; empty outside an agent.</summary>
    public string Id => Environment(CloneRuns.IdVariable) ?? "";

    /// <summary>Reads the options, by their first long name. Null if one is unknown or lacks its value.</summary>
    /// <param name="known">Entries such as <c>n/name/attr-name=</c>. A final <c>=</c> requires a value, and <c>?</c> allows one.</param>
    public Dictionary<string, string>? Options(string known)
    {
        Dictionary<string, string> options = [];
        Queue<string> words = new(Arguments);
        while (words.TryDequeue(out string? word))
        {
            bool isLong = word.StartsWith("--", StringComparison.Ordinal);
            string[] parts = isLong ? word[2..].Split('=', 2) : word is ['-', var letter, .. var rest] ? [$"{letter}", rest] : [""];
            string? attached = parts is [_, var text] && (isLong || text.Length > 0) ? text : null;
            if (Array.Find(known.Split(' '), entry => entry.TrimEnd('=', '?').Split('/').Contains(parts[0])) is not { } entry)
            {
                return null;
            }

            bool takesValue = entry[^1] == '=' || (entry[^1] == '?' && (attached is not null || words.FirstOrDefault() is [not '-', ..]));
            if (takesValue && attached is null && !words.TryDequeue(out attached))
            {
                return null;
            }

            options[entry.TrimEnd('=', '?').Split('/').First(name => name.Length > 1)] = takesValue ? attached ?? "" : "";
            if (!takesValue && !isLong && attached is not null)
            {
                words = new(words.Prepend($"-{attached}"));
            }
        }

        return options;
    }
}
