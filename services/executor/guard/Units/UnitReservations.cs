using System.Collections.Immutable;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Units;
using Quorate.Executor.Guard.Agents;
using Quorate.Executor.Guard.Verification;
using Quorate.Model.Resources;

namespace Quorate.Executor.Guard.Units;

/// <summary>
/// Disables the reserved units, and gives them and their parts a drop-in that demands a permit. It starts and stops nothing.
/// </summary>
/// <remarks>
/// The drop-in has a condition, so systemd skips a start without an error. A mask or an assertion would fail the scripts of a package.
/// The work is repeated whenever systemd has reloaded, because a package can enable a unit again or add a part to it.
/// </remarks>
internal sealed class UnitReservations : IDisposable
{
    private const string FileName = "quorate-reserved.conf";
    private const string SystemDirectory = "/etc/systemd/system";

    private static readonly TimeSpan TimeMax = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan ReloadPause = TimeSpan.FromSeconds(1);

    private readonly SemaphoreSlim _turn = new(1);
    private readonly SystemdConnection _connection;
    private readonly AgentRunner _runner;
    private readonly Log _log;

    /// <summary>Marks this guard's files, because the nodes of a trial cluster can share a machine with another node.</summary>
    private readonly string _mark;

    /// <summary>The units that start at boot even after they were disabled. Another attempt would only cause another reload.</summary>
    private readonly HashSet<string> _permanent = [];

    private volatile IReadOnlyList<string> _wanted = [];
    private string _directory = SystemDirectory;
    private bool _owesReload;
    private int _isRepeatDue;
    private Task _repeating = Task.CompletedTask;

    public UnitReservations(SystemdConnection connection, AgentRunner runner, string stateDirectory, Log log)
    {
        (_connection, _runner, _log, _mark) = (connection, runner, log, $"# Written by the Quorate node of {stateDirectory}.");
        connection.Reloaded += Repeat;
        connection.Lost += Repeat;
    }

    /// <summary>Reserves exactly these units. Returns the failure, or null.</summary>
    public Task<string?> ReserveAsync(IReadOnlyList<string> units, CancellationToken cancellation)
    {
        _wanted = units;
        return ApplyAsync(cancellation);
    }

    public void Dispose() => _turn.Dispose();

    private static bool StartsAtBoot(UnitState unit) => unit.IsEnabled
        || (unit.UnitFileState == "generated" && unit.Requesters.Any(name => UnitName.TypeOf(name) == "target"));

    /// <summary>A standby's socket would accept clients and then fail. systemd lists only the triggers that it has loaded.</summary>
    private static async Task<IEnumerable<UnitState>> TriggersAsync(UnitGraph graph, UnitState root) =>
        (await graph.WalkAsync([root], unit => unit == root ? [.. root.Activators, $"{UnitName.WithoutType(root.Name)}.socket"] : []))
            .Where(unit => unit.IsTrigger && unit.Triggers.Contains(root.Name));

    private void Repeat()
    {
        if (_wanted.Count > 0 && Interlocked.Exchange(ref _isRepeatDue, 1) == 0)
        {
            _repeating = RepeatAsync(_repeating);
        }
    }

    private async Task RepeatAsync(Task previous)
    {
        await Task.WhenAll(previous, Task.Delay(ReloadPause));
        Volatile.Write(ref _isRepeatDue, 0);
        if (await ApplyAsync(CancellationToken.None) is { } failure)
        {
            _log.AgentFailed(InstallationRules.Group.Value, failure);
        }
    }

    private async Task<string?> ApplyAsync(CancellationToken cancellation)
    {
        await _turn.WaitAsync(CancellationToken.None);
        try
        {
            AgentInvocation run = new()
            {
                Class = AgentClass.Systemd, Action = "reserve", Resource = "the reserved units",
                Environment = ImmutableSortedDictionary<string, string>.Empty,
                TimeoutMilliseconds = (long)TimeMax.TotalMilliseconds,
            };
            await ApplyAsync(new SystemdClient(_connection, new(_runner, InstallationRules.Group, run, TimeMax, cancellation)), _wanted);
            return null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return $"cannot reserve the cluster's units, so systemd can still start them here: {failure.Message}";
        }
        finally
        {
            _turn.Release();
        }
    }

    private async Task ApplyAsync(SystemdClient systemd, IReadOnlyList<string> wanted)
    {
        if (wanted.Count > 0)
        {
            string[] paths = (await systemd.GetAsync("UnitPath")).GetArray<string>();
            _directory = paths.Contains(SystemDirectory) ? SystemDirectory : paths[0];
        }

        Dictionary<string, string> files = [];
        List<(string Name, List<UnitState> Members)> enabled = [];
        foreach (string name in wanted)
        {
            UnitGraph graph = new(systemd);
            List<UnitState> members = await graph.MembersAsync(name);
            if (UnitObstacles.IsProtected(members[0]))
            {
                continue;
            }

            // A unit that is a resource itself has its own permit.
            UnitState[] blocked = [.. members, .. await TriggersAsync(graph, members[0])];
            foreach (UnitState part in blocked.Where(part => !UnitObstacles.IsProtected(part)))
            {
                files.TryAdd(PathOf(part), TextFor(name));
            }

            files[PathOf(members[0])] = TextFor(name);
            enabled.AddRange(StartsAtBoot(members[0]) && !_permanent.Contains(name) ? [(name, members)] : []);
        }

        WriteExactly(files);
        await DisableAsync(systemd, enabled);
        if (_owesReload)
        {
            await systemd.ReloadAsync();
            _owesReload = false;
        }

        foreach ((string name, _) in enabled)
        {
            _permanent.UnionWith(StartsAtBoot(await systemd.ReadAsync(name)) ? [name] : []);
        }
    }

    private string PathOf(UnitState unit) => Path.Combine(_directory, $"{unit.Name}.d", FileName);

    private string TextFor(string unit) => $"""
        {_mark}
        # systemd starts this unit only on the node that owns it. To lift that, remove the resource or set reserved=0 on it.
        # To start it while the cluster is down, create the file that is named below.
        [Unit]
        {UnitPermits.ConditionFor(unit)}

        """;

    private void WriteExactly(Dictionary<string, string> files)
    {
        Dictionary<string, string> present = (Directory.Exists(_directory) ? Directory.GetDirectories(_directory, "*.d") : [])
            .Select(directory => Path.Combine(directory, FileName)).Where(File.Exists).ToDictionary(path => path, File.ReadAllText);
        foreach (string path in present.Keys.Except(files.Keys).Where(old => present[old].StartsWith(_mark, StringComparison.Ordinal)))
        {
            _owesReload = true;
            File.Delete(path);
            if (new FileInfo(path).Directory is { } directory && directory.GetFileSystemInfos() is [])
            {
                directory.Delete();
            }
        }

        // The mark is not compared, or two nodes on one machine would rewrite each other's files for ever.
        foreach ((string path, string text) in files.Where(file =>
            present.GetValueOrDefault(file.Key)?.EndsWith(file.Value[_mark.Length..], StringComparison.Ordinal) != true))
        {
            _owesReload = true;
            new FileInfo(path).Directory?.Create();
            File.WriteAllText(path, text);
        }
    }

    /// <summary>Only systemctl also disables an init script. It removes links that the resource needs too, so those are put back.</summary>
    private async Task DisableAsync(SystemdClient systemd, List<(string Name, List<UnitState> Members)> units)
    {
        foreach ((string name, List<UnitState> members) in units)
        {
            (string Path, string? Target)[] links =
            [
                .. members.SelectMany(unit => (string[])[$"{_directory}/{unit.Name}.wants", $"{_directory}/{unit.Name}.requires"])
                    .Where(Directory.Exists).SelectMany(Directory.GetFiles)
                    .Append($"{_directory}/{UnitName.Complete(name)}").Select(path => (path, new FileInfo(path).LinkTarget)),
            ];
            _owesReload = true;
            AgentResult disabled = await systemd.Context.TryAsync(AgentLookup.Systemctl, "disable", "--no-reload", "--", members[0].Name);
            foreach ((string path, string? target) in links)
            {
                if (target is not null && new FileInfo(path) is { LinkTarget: null } link)
                {
                    link.Directory?.Create();
                    link.CreateAsSymbolicLink(target);
                }
            }

            if (!disabled.IsSuccess)
            {
                _log.AgentFailed(InstallationRules.Group.Value, $"cannot disable {members[0].Name}: {CheckContext.ErrorOf(disabled)}");
            }
        }
    }
}
