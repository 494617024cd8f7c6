using Quorate.Executor.Core.Units;
using Quorate.Executor.Guard.Verification;

namespace Quorate.Executor.Guard.Units;

/// <summary>Stops the units that would start a unit again, and restores the triggers among them at the unit's next start.</summary>
/// <param name="directory">Holds the lists of stopped units. It survives a restart of the guard, and is emptied after a boot.</param>
internal sealed class UnitActivators(string directory)
{
    /// <summary>Follows the name of a unit that was enabled when it was stopped.</summary>
    private const string Enabled = " enabled";

    /// <summary>Bounds the work that precedes the unit's own start or stop.</summary>
    private static readonly TimeSpan TimeMax = TimeSpan.FromSeconds(10);

    /// <summary>Queues the stop jobs. A unit with a pending stop job activates nothing, so the caller need not wait for them.</summary>
    /// <exception cref="IOException">systemd failed, or the list cannot be written.</exception>
    public async Task StopAsync(SystemdClient stop)
    {
        (SystemdClient systemd, CheckContext context) = (stop.Half(TimeMax), stop.Context);
        UnitGraph graph = new(systemd);
        UnitState[] activators =
            [.. (await graph.ActivatorsAsync(await graph.MembersAsync(context.Run.Type))).Where(unit => !unit.IsBootTarget)];
        if (activators.Length > 0)
        {
            Task queued = Task.WhenAll(activators.Select(unit => systemd.StopAsync(unit.Name)));

            // An upholding unit is not restored, because it could also start units that belong on another node.
            IEnumerable<string> triggers = activators.Where(unit => unit.IsTrigger)
                .Select(unit => unit.IsEnabled ? unit.Name + Enabled : unit.Name);

            // A state disk that hangs must not use up the time for the stop.
            Task write = Task.Run(() => File.WriteAllLines(PathOf(context), [.. Recorded(context).Union(triggers)]));
            await Task.WhenAll(queued, await Task.WhenAny(write, CheckContext.PauseAsync()));
        }
    }

    /// <summary>Must precede the unit's start, because systemd does not start a socket whose service is running.</summary>
    /// <exception cref="IOException">A unit did not start, or the list cannot be read.</exception>
    public async Task RestoreAsync(SystemdClient start)
    {
        SystemdClient systemd = start.Half(TimeMax);
        string[] lines = Recorded(start.Context);
        foreach (string line in lines)
        {
            // An operator may have disabled it since.
            string name = line.Split(' ')[0];
            if (name == line || (await systemd.ReadAsync(name)).IsEnabled)
            {
                await systemd.Context.WaitAsync(await systemd.StartAsync(name), TimeMax);
            }
        }

        if (lines.Length > 0)
        {
            File.Delete(PathOf(start.Context));
        }
    }

    private string[] Recorded(CheckContext context) => File.Exists(PathOf(context)) ? File.ReadAllLines(PathOf(context)) : [];

    private string PathOf(CheckContext context) => Path.Combine(directory, $"activators-{context.Run.Type}");
}
