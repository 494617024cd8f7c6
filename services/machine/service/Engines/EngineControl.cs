using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using Quorate.Hosting.Files;

namespace Quorate.Machine.Service.Engines;

/// <summary>Starts, stops and clears this machine's instance of an engine.</summary>
internal static class EngineControl
{
    private static readonly TimeSpan StopTimeMax = TimeSpan.FromSeconds(20);

    /// <summary>True from <see cref="StopAsync"/> to <see cref="StartAsync"/>. A unit that an operator stopped is not repaired.</summary>
    public static bool IsSuspended(this EngineUnit unit, LocalMachine machine) => machine.Host.Exists(unit.SuspendedFile);

    /// <summary>Stops the unit, and kills it if it hangs.</summary>
    public static async Task StopAsync(this EngineUnit unit, LocalMachine machine)
    {
        machine.Host.Write(new(unit.SuspendedFile, ""));
        Task stop = machine.Units.StopAsync(unit.Name);
        await (await Task.WhenAny(stop, machine.DelayAsync(StopTimeMax)) == stop ? stop : machine.Units.KillAsync(unit.Name));
        await stop;
    }

    /// <summary>As <see cref="StopAsync"/>, without waiting for an orderly end.</summary>
    public static async Task KillAsync(this EngineUnit unit, LocalMachine machine)
    {
        machine.Host.Write(new(unit.SuspendedFile, ""));
        await machine.Units.KillAsync(unit.Name);
        await machine.Units.StopFirstAsync(unit.Name, StopTimeMax);
    }

    /// <summary>Does not wait until the engine is ready, which can depend on other machines.</summary>
    public static async Task StartAsync(this EngineUnit unit, LocalMachine machine)
    {
        await machine.Units.BeginStartAsync(unit.Name);
        machine.Host.Delete(unit.SuspendedFile);
    }

    public static async Task RestartAsync(this EngineUnit unit, LocalMachine machine)
    {
        await unit.StopAsync(machine);
        await unit.StartAsync(machine);
    }

    /// <summary>Stops the unit and sets its data aside. The remains of a failed rebuild are deleted instead.</summary>
    public static async Task ClearAsync(this EngineUnit unit, LocalMachine machine)
    {
        await unit.StopAsync(machine);
        // Never deleted in place, because the engine could start with the files that a power loss leaves.
        string discarded = $"{unit.Directory}.discarded";
        if (machine.Host.Exists(unit.Directory))
        {
            string target = machine.Host.Exists(unit.IncompleteFile) ? discarded : unit.SetAside;
            machine.Host.Delete(target);
            machine.Host.Move(unit.Directory, target);
        }

        machine.Host.Delete(discarded);
        machine.Host.Write(new(unit.IncompleteFile, ""));
    }

    /// <summary>True if a program, a library or a setting has changed since the unit started.</summary>
    public static async Task<bool> IsOutdatedAsync(this EngineUnit unit, LocalMachine machine)
    {
        // The kernel gives the boot time in whole seconds, so the process may have started that much later.
        // Package managers preserve the modification time, so for a program the time of the status change is used.
        return (await unit.FindProcessAsync(machine))?.Start.AddSeconds(1) is { } start
            && (EngineAccounts.IsShared(unit, machine.Host.Read) || unit.Settings.Any(file => machine.Host.WrittenAt(file) > start)
                || unit.Scripts.Where(machine.Host.Exists).Concat(MappedFiles(unit))
                    .Any(file => !(FileStatus.Of(file)?.ChangedAt <= start)));
    }

    /// <summary>The unit's main process; null if it has none.</summary>
    public static async Task<EngineProcess?> FindProcessAsync(this EngineUnit unit, LocalMachine machine)
    {
        int id = int.Parse(await machine.Units.ShowAsync(unit.Name, "MainPID"), CultureInfo.InvariantCulture);
        try
        {
            using Process? process = id == 0 ? null : Process.GetProcessById(id);
            return process is null ? null : new(id, process.StartTime.ToUniversalTime(), process.TotalProcessorTime);
        }
        catch (Exception ended) when (ended is ArgumentException or InvalidOperationException or Win32Exception)
        {
            return null;
        }
    }

    private static IEnumerable<string> MappedFiles(EngineUnit unit) => Directory.EnumerateDirectories("/proc")
        .Where(
            process => LinuxHost.LinesOf($"{process}/cgroup").Any(line => line.EndsWith($"/{unit.Name}.service", StringComparison.Ordinal)))
        .SelectMany(process => LinuxHost.LinesOf($"{process}/maps"))
        .Select(line => line.Split(' ', 6, StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        .Where(fields => fields is [_, [_, _, 'x', _], _, _, _, var path] && path.StartsWith("/usr/", StringComparison.Ordinal))
        .Select(fields => fields[^1]).Distinct();
}

/// <param name="Id">The process id.</param>
/// <param name="Start">In UTC.</param>
/// <param name="Processor">The processor time that it has used.</param>
internal sealed record EngineProcess(int Id, DateTime Start, TimeSpan Processor);
