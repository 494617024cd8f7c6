using Quorate.Executor.Core.Agents;

namespace Quorate.Executor.Guard.Verification;

/// <summary>Follows the dependencies of systemd units for one check. Every query throws <see cref="IOException"/> if it fails.</summary>
internal sealed class UnitGraph(CheckContext context)
{
    private const int UnitsMax = 256;

    private readonly Dictionary<string, UnitProperties> _read = [];

    public async Task<UnitProperties> ReadAsync(string name)
    {
        if (_read.TryGetValue(name, out UnitProperties? known))
        {
            return known;
        }

        return _read.Count < UnitsMax
            ? _read[name] = await ShowAsync(name, UnitProperties.Standard)
            : throw new IOException($"{context.Run.Resource} involves more than {UnitsMax} units");
    }

    /// <summary>The given units, followed by all units that can be reached from them.</summary>
    public async Task<List<UnitProperties>> WalkAsync(IEnumerable<string> first, Func<UnitProperties, IEnumerable<string>> next)
    {
        List<string> names = [.. first.Distinct()];
        List<UnitProperties> units = [];
        while (units.Count < names.Count)
        {
            units.Add(await ReadAsync(names[units.Count]));
            names.AddRange([.. next(units[^1]).Except(names)]);
        }

        return units;
    }

    /// <summary>The units that do the work of a resource: the unit itself, its parts, and the unit that it triggers.</summary>
    public async Task<List<UnitProperties>> MembersAsync(string name)
    {
        string[] triggered = await ReadAsync(name) is { IsTrigger: true, ConnectionPattern: null }
            ? (await ShowAsync(name, "ActiveState,Triggers")).Values("Triggers")
            : [];
        return await WalkAsync([name, .. triggered], unit => unit.Parts);
    }

    /// <summary>The active units that can start a member again, directly or by starting a unit that requires the member.</summary>
    public async Task<List<UnitProperties>> ActivatorsAsync(List<UnitProperties> members)
    {
        List<UnitProperties> reached = await WalkAsync(
            members.Select(unit => unit.Name), unit => unit.IsBootTarget ? [] : [.. unit.Activators, .. unit.Dependents]);
        HashSet<string> activators = [.. reached.SelectMany(unit => unit.Activators)];
        return [.. reached.Skip(1).Where(unit => activators.Contains(unit.Name) && !unit.IsStopped)];
    }

    /// <summary>The patterns of those sockets whose connections are still served. Such services outlive their socket.</summary>
    public async Task<List<string>> ConnectionsAsync(List<UnitProperties> members)
    {
        List<string> open = [];
        foreach (string pattern in members.Select(unit => unit.ConnectionPattern).OfType<string>())
        {
            string listed = await context.ExecuteAsync(
                SystemdUnit.Program, "list-units", "--no-legend", "--state=active,activating,deactivating,reloading", "--", pattern);
            open.AddRange(string.IsNullOrWhiteSpace(listed) ? [] : [pattern]);
        }

        return open;
    }

    /// <summary>systemctl prints nothing and exits with 0 if it takes the system to be offline or a chroot.</summary>
    private async Task<UnitProperties> ShowAsync(string name, string properties)
    {
        UnitProperties unit = new(name, await context.ExecuteAsync(SystemdUnit.Program, "show", $"--property={properties}", "--", name));
        return unit.Values("ActiveState") is [] ? throw new IOException($"systemctl reports no state for {name}") : unit;
    }
}
