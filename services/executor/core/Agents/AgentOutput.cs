using System.Collections.Immutable;
using System.Text;
using Quorate.Model;

namespace Quorate.Executor.Core.Agents;

/// <summary>The part of an agent's output that may leave the node: the last lines, without secrets or control characters.</summary>
/// <param name="Stdout">The last lines of standard output.</param>
/// <param name="Stderr">The last lines of standard error.</param>
/// <param name="IsTruncated">True if earlier lines were omitted.</param>
public sealed record AgentOutput(ImmutableArray<string> Stdout, ImmutableArray<string> Stderr, bool IsTruncated)
{
    /// <summary>The lines kept of each stream.</summary>
    public const int LinesMax = 20;

    /// <summary>The characters kept of each line.</summary>
    public const int LineLengthMax = 400;

    private const int TailBytes = 4 * 1024;
    private const string ParameterPrefix = "OCF_RESKEY_";

    /// <summary>No output.</summary>
    public static AgentOutput Empty { get; } = new([], [], IsTruncated: false);

    /// <summary>The line most likely to explain a failure; empty if there is none. Trace lines of <c>set -x</c> are skipped.</summary>
    public string LastLine => Stdout.Concat(Stderr).LastOrDefault(line => !line.StartsWith('+'))?.Trim() ?? "";

    /// <summary>The secrets among the parameters of an invocation.</summary>
    public static IEnumerable<string> SecretsOf(AgentInvocation run) => run.Environment
        .Where(variable => variable.Key.StartsWith(ParameterPrefix, StringComparison.Ordinal))
        .SelectMany(variable => SecretText.Of(variable.Key[ParameterPrefix.Length..], variable.Value)).Concat(run.MaskedValues ?? []);

    /// <summary>Extracts the output of a result. Lines are shortened after masking, so that no part of a secret remains.</summary>
    public static AgentOutput Of(AgentResult result, IReadOnlyCollection<string> secrets)
    {
        string[] output = LinesOf(EndOf(result.Output, result.OutputTail), secrets);
        string[] errors = LinesOf(EndOf(result.Errors, result.ErrorsTail), secrets);
        return new AgentOutput(Last(output), Last(errors), result.DroppedBytes > 0 || Math.Max(output.Length, errors.Length) > LinesMax);
    }

    /// <summary>A full tail may follow a gap. Its first line is dropped, because that can begin in the middle of a secret.</summary>
    private static string EndOf(string head, string? tail) =>
        tail is null || Encoding.UTF8.GetByteCount(tail) < TailBytes
            ? head + tail
            : tail.Split(['\n', '\r'], 2).ElementAtOrDefault(1) ?? "";

    private static string[] LinesOf(string text, IReadOnlyCollection<string> secrets) => text.Length == 0
        ? []
        : [.. SecretText.Mask(PlainText.Lines(text), secrets).Split('\n').Where(line => !string.IsNullOrWhiteSpace(line))];

    private static ImmutableArray<string> Last(string[] lines) =>
        [.. lines.TakeLast(LinesMax).Select(line => PlainText.Shorten(line.TrimEnd(), LineLengthMax))];
}
