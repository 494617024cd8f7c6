namespace Quorate.Machine.Core.Repair;

/// <summary>Tells a slow start of an engine from one that hangs or keeps failing.</summary>
/// <param name="Process">The id of the starting process.</param>
/// <param name="Demand">The time for which it has used or awaited a processor.</param>
/// <param name="Since">When it was first seen, by the clock of repairs.</param>
/// <param name="Failures">The starts that have ended before it.</param>
/// <param name="IsAdvancing">The result of the last check.</param>
internal sealed record StartProgress(int Process, TimeSpan Demand, TimeSpan Since, int Failures, bool IsAdvancing)
{
    /// <summary>On a starved machine, a start can fail because of a timeout.</summary>
    private const int FailuresMax = 1;

    /// <summary>A broker that waits for the others uses less between two checks.</summary>
    private static readonly TimeSpan DemandMin = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan TimeMax = TimeSpan.FromMinutes(4);

    public static StartProgress After(StartProgress? before, int process, TimeSpan demand, TimeSpan now) => before?.Process == process
        ? before with
        {
            Demand = demand,
            IsAdvancing = before.Failures <= FailuresMax && now - before.Since < TimeMax && demand - before.Demand >= DemandMin,
        }
        : new(process, demand, now, before?.Failures + 1 ?? 0, IsAdvancing: !(before?.Failures >= FailuresMax));
}
