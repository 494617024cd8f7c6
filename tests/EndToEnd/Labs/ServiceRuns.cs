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

    /// <summary>The services that were stopped, restarted or killed in a period, except those on the failed node.</summary>
    public static string[] Interrupted(IReadOnlyList<WitnessLine> lines, long from, long to, string? failedNode = null)
    {
        ILookup<string, WitnessLine> during = lines.Where(line => line.Time > from && line.Time <= to).ToLookup(line => line.Name);
        return [.. OwnersAt(lines, from)
            .Where(run => run.Value != failedNode && (during[run.Key].Any(line => line.Event is "start" or "stop")
                || to - during[run.Key].Select(line => line.Time).DefaultIfEmpty(from).Max() > SilenceNanosecondsMax))
            .Select(run => $"{run.Key} on {run.Value}").Order(StringComparer.Ordinal)];
    }

    /// <summary>The time from a node's failure until its last service started again; null while one has not.</summary>
    public static TimeSpan? Takeover(IReadOnlyList<WitnessLine> lines, string node, long failedAt)
    {
        long?[] starts = [.. OwnersAt(lines, failedAt).Where(run => run.Value == node).Select(run =>
            lines.Where(line => line.Name == run.Key && line.Event == "start" && line.Time > failedAt).Min(line => (long?)line.Time))];
        return starts.Contains(null) ? null : TimeSpan.FromMicroseconds(((starts.Max() ?? failedAt) - failedAt) / 1000);
    }
}
