using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Units;
using Quorate.Executor.Guard.Verification;
using Quorate.Model;

namespace Quorate.Executor.Guard.Units;

/// <summary>Reads the last lines that units have logged on this node.</summary>
internal static class UnitJournal
{
    private const int UnitsMax = 16;

    /// <summary>The lines, without the secrets of the units' environment; empty if the journal cannot be read in time.</summary>
    public static async Task<string> ReadAsync(CheckContext context, IEnumerable<UnitState> members)
    {
        UnitState[] units = [.. members.OrderBy(unit => unit.ActiveState != "failed").Take(UnitsMax)];
        AgentResult read = await context.TryAsync(
        [
            "journalctl", "--quiet", "--no-pager", "--no-hostname", "--boot", $"--lines={AgentOutput.LinesMax}",
            .. units.Select(unit => $"--unit={unit.Name}"),
        ]);
        IEnumerable<string> secrets = units.SelectMany(unit => unit.Environment).Select(assignment => assignment.Split('=', 2))
            .SelectMany(pair => SecretText.Of(pair[0], pair[^1]));
        return read.IsSuccess ? SecretText.Mask(read.Output, secrets) : "";
    }

    /// <summary>The last message of the daemon itself in the run that failed last; null if it has written none.</summary>
    /// <remarks>A line has the form <c>MONTH DAY TIME PROGRAM[PID]: MESSAGE</c>. A later run may have begun already.</remarks>
    public static string? LastMessage(string lines)
    {
        string[][] newestFirst = [.. lines.Split('\n').Select(line => line.Split(": ", 2)).Where(line => line is [_, [_, ..]]).Reverse()];
        int failure = Array.FindIndex(newestFirst, line => IsOfSystemd(line[0]) && line[1].Contains("Failed with result"));
        return failure < 0 ? null : newestFirst.Skip(failure)
            .TakeWhile(line => !(IsOfSystemd(line[0]) && line[1].StartsWith("Starting ", StringComparison.Ordinal)))
            .FirstOrDefault(line => line[0].EndsWith(']') && !IsOfSystemd(line[0]))?[1].Trim();
    }

    private static bool IsOfSystemd(string source) => source.Contains(" systemd[", StringComparison.Ordinal);
}
