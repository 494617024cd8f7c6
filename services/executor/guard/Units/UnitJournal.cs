using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Units;
using Quorate.Executor.Guard.Verification;
using Quorate.Model;

namespace Quorate.Executor.Guard.Units;

/// <summary>Reads the last lines that units have logged on this node.</summary>
internal static class UnitJournal
{
    private const int UnitsMax = 16;

    /// <summary>More than are shown, because many are routine.</summary>
    private const int LinesMax = 3 * AgentOutput.LinesMax;

    /// <summary>The lines, without the secrets of the units' environment; empty if the journal cannot be read in time.</summary>
    public static async Task<string> ReadAsync(CheckContext context, IEnumerable<UnitState> members)
    {
        UnitState[] units = [.. members.OrderBy(unit => unit.ActiveState != "failed").Take(UnitsMax)];
        AgentResult read = await context.TryAsync(
        [
            "journalctl", "--quiet", "--no-pager", "--no-hostname", "--boot", $"--lines={LinesMax}",
            .. units.Select(unit => $"--unit={unit.Name}"),
        ]);
        IEnumerable<string> secrets = units.SelectMany(unit => unit.Environment).Select(assignment => assignment.Split('=', 2))
            .SelectMany(pair => SecretText.Of(pair[0], pair[^1]));
        return read.IsSuccess ? SecretText.Mask(read.Output, secrets) : "";
    }
}
