using System.Collections.Concurrent;
using Quorate.Executor.Core.Agents;

namespace Quorate.Executor.Guard.Verification;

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

    /// <summary>Orders a running unit and its parts after each start. An adopted unit has no start, so its first check counts.</summary>
    /// <exception cref="IOException">systemd failed, or the unit's own dependencies demand the opposite order.</exception>
    public async Task EnsureAsync(CheckContext running)
    {
        if (!_isInNodeUnit || !(_seen.TryAdd(running.Run.Type, true) || running.Run.Action == "start"))
        {
            return;
        }

        CheckContext context = running.Half(TimeMax);
        List<UnitProperties> members = await new UnitGraph(context).MembersAsync(context.Run.Type);
        string[] names = [.. members.SelectMany(unit => unit.Values("Names"))];
        string link = $"quorate-order-{context.Run.Type.Replace("@", @"\x40", StringComparison.Ordinal)}.service";

        // The dependencies may have changed since the last start. This fails if there was none.
        await context.TryAsync(SystemdUnit.Program, "stop", "--job-mode=ignore-dependencies", "--", link);

        // systemd resolves an ordering cycle by dropping a job, which could be the stop of the node.
        if (names.Intersect(await LaterUnitsAsync(context)).FirstOrDefault() is { } conflict)
        {
            throw new IOException($"{Describe(conflict)}. {Remedy}");
        }

        await context.ExecuteAsync(
            "systemd-run", "--quiet", "--no-block", "--collect", "--remain-after-exit", $"--unit={link}",
            $"--description=Shutdown order of {context.Run.Type}", $"--property=Before={NodeUnit}",
            $"--property=After={string.Join(' ', names).Replace(@"\", @"\\", StringComparison.Ordinal)}", "true");
    }

    /// <summary>Finds the parts of a unit that cannot be ordered. Changes nothing.</summary>
    /// <exception cref="IOException">systemd failed.</exception>
    public static async Task<List<Starter>> FindConflictsAsync(CheckContext context)
    {
        string[] later = await LaterUnitsAsync(context);
        List<Starter> found = [];
        foreach (UnitProperties unit in await new UnitGraph(context).MembersAsync(context.Run.Type))
        {
            // systemd unloads a stopped unit, which is then missing from the list.
            string order = await context.ExecuteAsync(SystemdUnit.Program, "show", "--property=After", "--", unit.Name);
            if (new UnitProperties(unit.Name, order).Values("After").Intersect(later).Any())
            {
                found.Add(new(Describe(unit.Name), $"{Remedy}.") { IsShutdownConflict = true });
            }
        }

        return found;
    }

    private static string Describe(string unit) => $"{unit} is ordered after {NodeUnit}, so systemd stops it before the handover";

    /// <summary>The node's unit, and the loaded units that start after it.</summary>
    private static async Task<string[]> LaterUnitsAsync(CheckContext context) =>
        (await context.ExecuteAsync(SystemdUnit.Program, "list-dependencies", "--before", "--all", "--plain", "--full", NodeUnit))
            .Split(' ', '\n');
}
