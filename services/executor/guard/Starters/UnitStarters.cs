using System.Text.RegularExpressions;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Units;
using Quorate.Executor.Guard.Units;

namespace Quorate.Executor.Guard.Starters;

/// <summary>Finds the ways in which systemd can start a unit by itself: at boot, through an active trigger, or for D-Bus.</summary>
internal static class UnitStarters
{
    private static readonly string[] BusServices = ["/usr/share/dbus-1/system-services", "/usr/local/share/dbus-1/system-services"];

    /// <exception cref="IOException">systemd does not respond.</exception>
    public static async Task<List<Starter>> FindAsync(SystemdClient systemd, string name)
    {
        UnitGraph graph = new(systemd);
        List<UnitState> members = await graph.MembersAsync(name);
        List<UnitState> reached = await graph.WalkAsync(members, unit => unit.IsBootTarget ? [] : [.. unit.Activators, .. unit.Requesters]);
        HashSet<string> boot = [.. reached.Skip(1).Where(unit => unit.IsBootTarget).Select(unit => unit.Name)];
        HashSet<string> activators = [.. reached.SelectMany(unit => unit.Activators)];
        List<Starter> found = [];
        foreach (UnitState unit in reached.Where(unit => !boot.Contains(unit.Name)))
        {
            string effect =
                unit.Name == members[0].Name ? "" : members.Contains(unit) ? $" and belongs to {name}" : $" and can start {name}";

            // systemd shows the link of an enabled unit as a dependency only after a reload.
            if (unit.Requesters.Concat(unit.Activators).Any(boot.Contains) || unit is { IsEnabled: true, Requesters: [] })
            {
                found.Add(new($"{unit.Name} starts at boot{effect}", unit.IsEnabled && (unit.IsTrigger || members.Contains(unit))
                    ? $"Run there: systemctl disable {unit.Name}"
                    : $"Remove the dependency. To find it, run there: systemctl list-dependencies --reverse --all {name}"));
            }
            else if (members[0].IsStopped && !unit.IsStopped && activators.Contains(unit.Name))
            {
                found.Add(new($"{unit.Name} is active{effect}", $"Run there: systemctl stop {unit.Name}"));
            }
        }

        string names = string.Join('|', members.SelectMany(unit => unit.Names).Append(name).Select(Regex.Escape));
        found.AddRange(await FileStarters.FindAsync(systemd.Context, new(
            BusServices, $@"^SystemdService\s*=\s*({names})\s*$", $"lets a D-Bus client start {name}",
            "Remove that file, or the unit's alias that it names.")));
        return found;
    }
}
