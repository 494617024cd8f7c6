using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Units;
using Quorate.Executor.Guard.Native;
using Quorate.Executor.Guard.Verification;

namespace Quorate.Executor.Guard.Units;

/// <summary>Stops a unit with all that belongs to it, and finds what is left (rule S9).</summary>
/// <remarks>
/// The stop job of an umbrella unit, such as Debian's postgresql.service, ends while its instances are still shutting down.
/// <c>KillMode=process</c> leaves processes on purpose, but on a former owner they would be a second copy.
/// </remarks>
internal sealed class UnitStop(SystemdClient systemd)
{
    private const int Kill = 9;
    private const int Terminate = 15;
    private const int Continue = 18;

    /// <summary>The part of a configured timeout that is kept for killing the last processes.</summary>
    private static readonly TimeSpan KillTime = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    private string Name => systemd.Context.Run.Type;

    /// <summary>What has not stopped; inconclusive if everything has.</summary>
    /// <param name="includesActivators">False in a search for copies, where a socket that only listens is no copy.</param>
    /// <exception cref="IOException">systemd failed.</exception>
    public async Task<Finding> InspectAsync(UnitGraph graph, bool includesActivators)
    {
        List<UnitState> members = await graph.MembersAsync(Name);
        List<UnitState> activators = includesActivators ? await graph.ActivatorsAsync(members) : [];
        string names = string.Join(", ", activators.Select(unit => unit.Name));
        return activators.Count > 0 ? new(SystemState.Present, $"unit {names} is active and can start {Name} again")
            : await graph.RemainingAsync(members) is [_, ..] remaining
            ? new(SystemState.Present, string.Join(", ", remaining.Select(unit => unit.Description)))
            : Finding.Inconclusive;
    }

    /// <exception cref="IOException">systemd failed, or the action's time is over.</exception>
    public async Task RunAsync()
    {
        // At shutdown, a unit that is ordered before the node already has a stop job, which waits for the node to exit.
        string mode = (await systemd.GetAsync("SystemState")).GetString() == "stopping"
            ? SystemdClient.IgnoreDependencies : SystemdClient.Replace;
        await ResumeAsync();
        await UnitWait.UntilSettledAsync(systemd, await systemd.StopAsync(UnitName.Complete(Name), mode), StoppingAsync);
        List<UnitState> members = await new UnitGraph(systemd).MembersAsync(Name);
        List<Task> jobs = [];
        foreach (UnitState unit in (await new UnitGraph(systemd).RemainingAsync(members)).Where(unit => !unit.IsInactive || unit.HasJob))
        {
            jobs.Add(await systemd.StopAsync(unit.Name, mode));
        }

        await EndProcessesAsync(jobs.Count == 0 ? members : await UnitWait.UntilSettledAsync(systemd, Task.WhenAll(jobs), RemainingAsync));
    }

    /// <summary>Kills what is left. Returns what that was; null if nothing was left.</summary>
    /// <exception cref="IOException">systemd failed.</exception>
    public async Task<string?> ForceAsync()
    {
        UnitGraph graph = new(systemd);
        List<UnitState> members = await graph.MembersAsync(Name);

        // Stopping a target of the boot could stop the whole machine.
        UnitState[] left =
            [.. (await graph.ActivatorsAsync(members)).Where(unit => !unit.IsBootTarget), .. await graph.RemainingAsync(members)];

        // A pending stop job keeps Restart= from starting the killed unit again. One refusal must not spare the other units.
        await Task.WhenAll(left.Select(unit => (Task)systemd.StopAsync(unit.Name))).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.WhenAll(left.Where(unit => unit.HasProcesses).Select(unit => systemd.KillAsync(unit.Name, Kill)));
        return left.Length == 0 ? null : string.Join(", ", left.Select(unit => unit.Description));
    }

    /// <summary>A suspended process would use up the timeout of <c>ExecStop=</c>. systemd would log a line for each signal.</summary>
    private async Task ResumeAsync()
    {
        foreach (UnitState unit in (await new UnitGraph(systemd).MembersAsync(Name)).Where(unit => unit.HasProcesses))
        {
            (await systemd.ListProcessesAsync(unit.Name)).FindAll(id => id > 1).ForEach(id => _ = Libc.Kill(id, Continue));
        }
    }

    /// <summary>The job of a timer is activating for as long as it runs, and needs a stop of its own.</summary>
    private async Task<List<UnitState>> StoppingAsync(UnitGraph graph) =>
        [.. (await graph.MembersAsync(Name)).Where((unit, index) => index == 0 || unit.ActiveState != "activating")];

    private async Task<List<UnitState>> RemainingAsync(UnitGraph graph) => await graph.RemainingAsync(await graph.MembersAsync(Name));

    /// <summary>
    /// Processes that systemd has left get the unit's stop timeout to exit. Those of an overdue stop have had their time.
    /// </summary>
    private async Task EndProcessesAsync(List<UnitState> units)
    {
        TimeSpan grace = units.Where(unit => unit is { HasProcesses: true, IsInactive: true })
            .Select(unit => unit.StopTimeout < UnitTimeouts.Idle ? unit.StopTimeout.Value : UnitTimeouts.Idle).DefaultIfEmpty().Max();
        TimeSpan usable = systemd.Context.Left - KillTime;
        await SignalAsync(await SignalAsync(units, Terminate, grace < usable ? grace : usable), Kill, KillTime);
    }

    /// <summary>Returns the units that still have processes after the wait.</summary>
    private async Task<List<UnitState>> SignalAsync(List<UnitState> units, int signal, TimeSpan wait)
    {
        units = units.FindAll(unit => unit.HasProcesses);
        await Task.WhenAll(units.Select(unit => systemd.KillAsync(unit.Name, signal)));
        for (long end = Environment.TickCount64 + (long)wait.TotalMilliseconds; units.Count > 0 && Environment.TickCount64 < end;)
        {
            await Task.Delay(Pause);
            units = [.. (await Task.WhenAll(units.Select(unit => systemd.ReadAsync(unit.Name)))).Where(unit => unit.HasProcesses)];
        }

        return units;
    }
}
