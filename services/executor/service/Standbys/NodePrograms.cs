using System.Diagnostics;
using Quorate.Executor.Core.Standbys;
using Quorate.Hosting.Fencing;

namespace Quorate.Executor.Service.Standbys;

/// <summary>Asks the node's programs. Each is started for many names at once, so that the time hardly grows with the services.</summary>
internal static class NodePrograms
{
    private const int NamesMax = 1000;
    private const int QueryCharactersMax = 8 << 20;
    private const int UnitDepthMax = 3;
    private const int EnvironmentBytesMax = 1 << 20;

    private static readonly TimeSpan TimeMax = TimeSpan.FromSeconds(10);

    /// <summary>The inspection's own timeout normally comes first.</summary>
    private static readonly TimeSpan QueryTimeMax = TimeSpan.FromSeconds(30);

    public static Task<FenceAgentExit> RunAsync(
        ProcessStartInfo start, CancellationToken cancellation, TimeSpan? timeMax = null, int? outputMax = null)
    {
        start.Environment["LC_ALL"] = "C";
        return FenceAgentRunner.TryRunAsync(start, "", static text => text, timeMax ?? TimeMax, cancellation, outputMax);
    }

    /// <summary>The output of a command for all names. Its exit status is ignored, because some names are expected to be unknown.</summary>
    /// <exception cref="IOException">The program did not start, did not end in time, or printed too much.</exception>
    public static async Task<string> QueryAsync(string[] command, IEnumerable<string> names, CancellationToken cancellation)
    {
        List<string> outputs = [];
        foreach (string[] part in names.Distinct().Chunk(NamesMax))
        {
            FenceAgentExit exit =
                await RunAsync(new(command[0], [.. command[1..], "--", .. part]), cancellation, QueryTimeMax, QueryCharactersMax);
            outputs.Add(exit.Code is null ? throw new IOException($"{command[0]} failed: {exit.Detail}")
                : exit.Output.Length < QueryCharactersMax ? exit.Output
                : throw new IOException($"{command[0]} printed more than {QueryCharactersMax >> 20} MiB"));
        }

        return string.Join('\n', outputs);
    }

    /// <summary>Adds what systemd says of the units. A node without systemd has none.</summary>
    public static async Task<StandbyResource[]> WithUnitsAsync(IEnumerable<StandbyResource> resources, CancellationToken cancellation)
    {
        StandbyResource[] all = [.. resources];
        Dictionary<string, UnitFacts> units = [];
        string[] wanted = Directory.Exists("/run/systemd/system") ? [.. all.Select(resource => resource.Unit).OfType<string>()] : [];
        for (int depth = 0; depth < UnitDepthMax && wanted.Length > 0; depth++)
        {
            string output = await QueryAsync(["systemctl", "show", $"--property={UnitFacts.Properties}"], wanted, cancellation);
            foreach (UnitFacts unit in UnitFacts.Parse(output, ReadEnvironment))
            {
                unit.Names.ToList().ForEach(name => units[name] = unit);
            }

            wanted = units.Count == 0 ? throw new IOException("systemd does not describe the units")
                : [.. units.Values.SelectMany(unit => unit.Parts).Except(units.Keys)];
        }

        return [.. all.Select(resource => resource with { Units = [.. Members(resource.Unit ?? "", UnitDepthMax).Distinct()] })];

        IEnumerable<UnitFacts> Members(string name, int depth) => depth > 0 && units.TryGetValue(name, out UnitFacts? unit)
            ? unit.Parts.SelectMany(part => Members(part, depth - 1)).Prepend(unit) : [];
    }

    /// <summary>The comparison reports a file that cannot be read.</summary>
    private static string[] ReadEnvironment(string file)
    {
        try
        {
            FileInfo target = File.ResolveLinkTarget(file, returnFinalTarget: true) as FileInfo ?? new(file);
            return target.Length is > 0 and <= EnvironmentBytesMax ? File.ReadAllLines(file) : [];
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }
}
