using System.Globalization;
using System.Text.RegularExpressions;
using Quorate.Executor.Guard.Native;
using Quorate.Hosting.Processes;

namespace Quorate.Executor.Guard.Containers;

/// <summary>The processes in the cgroups of containers at one moment. It needs no engine, and works with cgroup v1 and v2.</summary>
internal sealed partial class ContainerProcesses
{
    private const int SignalTerminate = 15;

    private readonly List<(int Id, int Parent, string Groups)> _processes = [];

    public ContainerProcesses()
    {
        foreach (string directory in Directory.EnumerateDirectories("/proc"))
        {
            if (int.TryParse(Path.GetFileName(directory), NumberStyles.None, CultureInfo.InvariantCulture, out int id)
                && GroupsOf(directory) is var groups && ContainerId().IsMatch(groups)
                && ProcessStat.Read(directory) is { HasEnded: false } stat)
            {
                _processes.Add((id, stat.Parent, groups));
            }
        }
    }

    /// <summary>Kills until the cgroups are empty; false if they are not in time.</summary>
    public static Task<bool> KillAsync(IReadOnlyList<string> containers, TimeSpan limit) => LeftoverProcesses.EndAllAsync(
        () => ([.. containers.SelectMany(new ContainerProcesses().Of).Select(process => process.Id)], false),
        process => Signal(process, Libc.SignalKill), limit);

    public bool IsAlive(string container) => Of(container).Any();

    /// <summary>True if the engine runs any container, other than one that has the guard in it.</summary>
    public bool HasAny(string engine)
    {
        string own = GroupsOf("/proc/self") + GroupsOf("/proc/1");
        return _processes.Exists(process => process.Groups.Contains("libpod", StringComparison.Ordinal) == (engine == "podman")
            && ContainerId().Matches(process.Groups).Any(id => !own.Contains(id.Value, StringComparison.Ordinal)));
    }

    /// <summary>Sends SIGTERM to the first process of a container.</summary>
    public void Terminate(string container)
    {
        foreach ((int id, _) in Of(container).ExceptBy(Of(container).Select(process => process.Id), process => process.Parent))
        {
            Signal(id, SignalTerminate);
        }
    }

    /// <summary>Podman's monitor has the container's id in its own cgroup, and must live to record the exit.</summary>
    private IEnumerable<(int Id, int Parent)> Of(string container) =>
        from process in _processes
        where process.Groups.Contains(container, StringComparison.Ordinal)
            && !process.Groups.Contains($"conmon-{container}", StringComparison.Ordinal)
        select (process.Id, process.Parent);

    /// <summary>With cgroup v1, a paused process does not even die until it is thawed.</summary>
    private static void Signal(int process, int signal)
    {
        string groups = GroupsOf(string.Create(CultureInfo.InvariantCulture, $"/proc/{process}"));
        _ = Libc.Kill(process, signal);
        try
        {
            if (groups.Split(":freezer:") is [_, var rest])
            {
                File.WriteAllText($"/proc/1/root/sys/fs/cgroup/freezer{rest.Split('\n')[0]}/freezer.state", "THAWED");
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The cgroup is gone, or its processes will be found again.
        }
    }

    private static string GroupsOf(string process)
    {
        try
        {
            return File.ReadAllText($"{process}/cgroup");
        }
        catch (Exception ended) when (ended is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }

    [GeneratedRegex("[0-9a-f]{64}")]
    private static partial Regex ContainerId();
}
