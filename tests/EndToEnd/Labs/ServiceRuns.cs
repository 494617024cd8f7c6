using Quorate.Cli.Demo.Witness;

namespace Quorate.Tests.EndToEnd.Labs;

/// <summary>Reads from the witness files where services ran and whether they were interrupted.</summary>
public static class ServiceRuns
{
    /// <summary>A running witness daemon writes several times a second; on a busy machine it may be this late.</summary>
    private const long SilenceNanosecondsMax = 5_000_000_000;

    /// <summary>The node of each service that was running at a time.</summary>
    public static Dictionary<string, string> OwnersAt(IEnumerable<WitnessLine> lines, long time) => lines
        .Where(line => line.Event is "start" or "stop" && line.Time <= time)
        .GroupBy(line => line.Name, (_, events) => events.OrderBy(line => line.Time).Last())
        .Where(last => last.Event == "start")
        .ToDictionary(last => last.Name, last => last.Node);

    /// <summary>The services that were stopped, restarted or killed in a period.</summary>
    public static string[] Interrupted(IReadOnlyList<WitnessLine> lines, long from, long to)
    {
        ILookup<string, WitnessLine> during = lines.Where(line => line.Time > from && line.Time <= to).ToLookup(line => line.Name);
        return [.. OwnersAt(lines, from)
            .Where(run => during[run.Key].Any(line => line.Event is "start" or "stop")
                || to - during[run.Key].Select(line => line.Time).DefaultIfEmpty(from).Max() > SilenceNanosecondsMax)
            .Select(run => $"{run.Key} on {run.Value}").Order(StringComparer.Ordinal)];
    }
}
