using Quorate.Executor.Core.Units;

namespace Quorate.Executor.Guard.Units;

/// <summary>Waits while systemd starts or stops units, for as long as those units allow.</summary>
internal static class UnitWait
{
    /// <summary>The pause between two reads doubles up to this.</summary>
    private const int PauseMaxMilliseconds = 1_000;
    private const int PauseMinMilliseconds = 10;

    /// <summary>Returns the last states once the job has ended and no unit changes any more, or when the wait is overdue.</summary>
    /// <param name="systemd">Its time limit also ends the wait.</param>
    /// <param name="job">Completes when the job ends.</param>
    /// <param name="read">Reads the units to wait for.</param>
    /// <exception cref="IOException">systemd failed, or the action's time is over.</exception>
    public static async Task<List<UnitState>> UntilSettledAsync(
        SystemdClient systemd, Task job, Func<UnitGraph, Task<List<UnitState>>> read)
    {
        UnitProgress progress = UnitProgress.None;
        for (int pause = PauseMinMilliseconds; ; pause = Math.Min(2 * pause, PauseMaxMilliseconds))
        {
            await systemd.Context.WaitAsync(job, TimeSpan.FromMilliseconds(PauseMaxMilliseconds));
            bool hasEnded = job.IsCompleted;
            UnitGraph graph = new(systemd);
            List<UnitState> units = await read(graph);
            if (hasEnded && !units.Exists(unit => unit is { IsChanging: true, AwaitsRestart: false }))
            {
                return units;
            }

            List<UnitState> involved = [.. units, .. await AwaitedAsync(graph, units)];
            progress = progress.After(involved, Environment.TickCount64);
            if (progress.Exceeds(UnitTimeouts.Allowance(involved), Environment.TickCount64))
            {
                return units;
            }

            await Task.Delay(hasEnded ? pause : 0);
        }
    }

    /// <summary>A queued start waits for the units that it needs, and a queued stop for those that need it.</summary>
    private static async Task<List<UnitState>> AwaitedAsync(UnitGraph graph, List<UnitState> units) =>
        await graph.WalkAsync(units, unit =>
            !unit.HasJob ? [] : unit.IsInactive ? unit.Dependencies : unit.IsActive ? unit.Dependents : []);
}
