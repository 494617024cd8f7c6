using Quorate.Executor.Core.Units;

namespace Quorate.Executor.Guard.Units;

/// <summary>
/// Follows the dependencies of units, and reads each only once. Every query throws <see cref="IOException"/> if it fails.
/// </summary>
internal sealed class UnitGraph(SystemdClient systemd)
{
    private const int UnitsMax = 1024;

    private readonly Dictionary<string, UnitState> _read = [];

    public async Task<UnitState> ReadAsync(string name)
    {
        name = UnitName.Complete(name);
        if (_read.TryGetValue(name, out UnitState? known))
        {
            return known;
        }

        UnitState unit = _read.Count < UnitsMax
            ? await systemd.ReadAsync(name)
            : throw new IOException($"{systemd.Context.Run.Resource} involves more than {UnitsMax} units");
        return _read[name] = _read[unit.Name] = unit;
    }

    /// <summary>The given units, followed by all units that can be reached from them.</summary>
    public async Task<List<UnitState>> WalkAsync(IEnumerable<UnitState> first, Func<UnitState, IEnumerable<string>> next)
    {
        List<UnitState> units = [.. first];
        HashSet<string> names = [.. units.Select(unit => unit.Name)];
        for (int index = 0; index < units.Count; index++)
        {
            foreach (string name in next(units[index]).Where(names.Add))
            {
                units.Add(await ReadAsync(name));
            }
        }

        return units;
    }

    /// <summary>The units that stop with a resource: the unit itself, its parts, and the unit that it triggers.</summary>
    public async Task<List<UnitState>> MembersAsync(string name)
    {
        UnitState root = await ReadAsync(name);
        return await WalkAsync([root], unit => unit.Name == root.Name && !unit.Accepts ? [.. unit.Triggers, .. unit.Parts] : unit.Parts);
    }

    /// <summary>
    /// The units that must run for a resource: the unit itself, and those of its parts that it starts and that are no jobs.
    /// </summary>
    public async Task<List<UnitState>> RequiredAsync(string name) =>
    [
        .. (await WalkAsync([await ReadAsync(name)], unit => unit.Parts.Intersect(unit.Dependencies)))
            .Where((unit, index) => index == 0 || !unit.IsJob),
    ];

    /// <summary>The active units that can start a member again, directly or by starting a unit that requires the member.</summary>
    public async Task<List<UnitState>> ActivatorsAsync(List<UnitState> members)
    {
        List<UnitState> reached = await WalkAsync(members, unit => unit.IsBootTarget ? [] : [.. unit.Activators, .. unit.Dependents]);
        HashSet<string> activators = [.. reached.SelectMany(unit => unit.Activators)];
        return [.. reached.Skip(1).Where(unit => activators.Contains(unit.Name) && !unit.IsStopped)];
    }

    /// <summary>The members that have not stopped, and the services of their sockets' connections, which outlive the socket.</summary>
    public async Task<List<UnitState>> RemainingAsync(List<UnitState> members)
    {
        List<UnitState> remaining = [.. members.Where(unit => !unit.IsStopped)];
        foreach (string pattern in members.Select(unit => unit.ConnectionPattern).OfType<string>())
        {
            foreach (string name in await systemd.ListRunningAsync(pattern))
            {
                remaining.Add(await systemd.ReadAsync(name));
            }
        }

        return remaining;
    }
}
