using System.Collections.Concurrent;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Units;

namespace Quorate.Executor.Guard.Units;

/// <summary>Keeps systemd from stopping a managed unit at shutdown before the node has handed over its services.</summary>
/// <remarks>
/// A transient unit is ordered after the managed unit and before the node, and systemd stops the three in the reverse order. A drop-in
/// would need a reload of systemd, which also applies an operator's unfinished edits.
/// </remarks>
internal sealed class ShutdownOrder
{
    private const string NodeUnit = "quorate-node.service";
    private const string Remedy = "Remove that dependency, which is usually After=multi-user.target, and restart the service";
    private const string OwnGroups = "/proc/self/cgroup";

    private static readonly TimeSpan TimeMax = TimeSpan.FromSeconds(10);

    private readonly bool _isInNodeUnit = File.Exists(OwnGroups) && File.ReadAllText(OwnGroups).Split('/', '\n').Contains(NodeUnit);
    private readonly ConcurrentDictionary<string, bool> _seen = [];

    /// <summary>Call this after a start, because the unit's dependencies may have changed since the last one.</summary>
    public void Forget(string unit) => _seen.TryRemove(unit, out _);

    /// <summary>Orders a running unit and its parts, once after a start or an adoption.</summary>
    /// <exception cref="IOException">systemd failed, or the unit's own dependencies demand the opposite order.</exception>
    public async Task EnsureAsync(SystemdClient check)
    {
        string name = check.Context.Run.Type;
        if (!_isInNodeUnit || _seen.ContainsKey(name))
        {
            return;
        }

        try
        {
            await OrderAsync(check.Half(TimeMax), name);
        }
        finally
        {
            // An operation cancels the check, and the next check must then try again.
            if (!check.Context.IsCancelled)
            {
                _seen[name] = true;
            }
        }
    }

    /// <summary>Finds the parts of a unit that cannot be ordered. Changes nothing.</summary>
    /// <exception cref="IOException">systemd failed.</exception>
    public static async Task<IEnumerable<Starter>> FindConflictsAsync(SystemdClient systemd)
    {
        UnitGraph graph = new(systemd);
        return (await ConflictsAsync(graph, await graph.MembersAsync(systemd.Context.Run.Type)))
            .Select(unit => new Starter(Describe(unit), $"{Remedy}.") { IsShutdownConflict = true });
    }

    private static async Task OrderAsync(SystemdClient systemd, string name)
    {
        UnitGraph graph = new(systemd);
        List<UnitState> members = await graph.MembersAsync(name);
        UnitState link = await graph.ReadAsync($"quorate-order-{name.Replace("@", @"\x40", StringComparison.Ordinal)}.service");
        UnitState? conflict = (await ConflictsAsync(graph, members)).FirstOrDefault();
        if (conflict is null && link.IsActive && members.TrueForAll(unit => link.After.Contains(unit.Name)))
        {
            return;
        }

        await systemd.Context.WaitAsync(await systemd.StopAsync(link.Name, SystemdClient.IgnoreDependencies), TimeMax);

        // systemd resolves an ordering cycle by dropping a job, which could be the stop of the node.
        if (conflict is not null)
        {
            throw new IOException($"{Describe(conflict)}. {Remedy}");
        }

        string names = string.Join(' ', members.Select(unit => unit.Name)).Replace(@"\", @"\\", StringComparison.Ordinal);
        await systemd.Context.ExecuteAsync(
            "systemd-run", "--quiet", "--no-block", "--collect", "--remain-after-exit", $"--unit={link.Name}",
            $"--description=Shutdown order of {name}", $"--property=Before={NodeUnit}", $"--property=After={names}", "true");
    }

    private static string Describe(UnitState unit) => $"{unit.Name} is ordered after {NodeUnit}, so systemd stops it before the handover";

    /// <summary>systemd unloads a stopped unit, which is then missing from the units after the node. So its own list is compared.</summary>
    private static async Task<IEnumerable<UnitState>> ConflictsAsync(UnitGraph graph, List<UnitState> members)
    {
        HashSet<string> later =
            [.. (await graph.WalkAsync([await graph.ReadAsync(NodeUnit)], unit => unit.Before)).Select(unit => unit.Name)];
        return members.Where(unit => later.Contains(unit.Name) || later.Overlaps(unit.After));
    }
}
