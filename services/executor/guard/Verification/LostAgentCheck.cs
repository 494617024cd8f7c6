using Quorate.Contracts.V1;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Guard.Agents;
using Quorate.Executor.Guard.Containment;

namespace Quorate.Executor.Guard.Verification;

/// <summary>Stands in for a script or agent that was lost with a file system of its own service (rule S9).</summary>
/// <remarks>
/// The resource is gone when that file system is unmounted and the service's cgroup is empty. This class checks the mount table. The
/// guard kills the cgroup, and sees it empty, before it records any stop of a whole service, so the check applies to no other operation.
/// </remarks>
internal sealed class LostAgentCheck(AgentRunner runner, IContainment containment, Log log)
{
    /// <summary>Bounds the commands of one check, which may touch storage that hangs.</summary>
    public static readonly TimeSpan TimeMax = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan KillLimit = TimeSpan.FromSeconds(5);

    /// <summary>Without a cgroup, a daemon that cleared its environment would not be found.</summary>
    private bool HasCgroup => containment is CgroupContainment;

    /// <summary>True while the whole service is being stopped.</summary>
    public static bool AppliesTo(JournalEntry journal) => journal is { Action: NodeAction.Stop, Outcome: null, StartEpoch: > 0 };

    /// <summary>Judges the resource of a probe that could not run. An inconclusive finding says what is missing for the proof.</summary>
    /// <exception cref="IOException">A path or the mount table cannot be read.</exception>
    public async Task<Finding> InspectAsync(CheckContext probe, JournalEntry journal)
    {
        Finding finding = Finding.Inconclusive;
        foreach (AgentInvocation monitor in journal.Monitor.Where(run => MountPointOf(run) is not null))
        {
            if (!await LiesOnAsync(probe, probe.Run, monitor))
            {
                continue;
            }

            CheckContext mount = probe.For(monitor);
            Finding mounted = await MountCheck.InspectAsync(mount);
            if (mounted.State != SystemState.Absent)
            {
                return Finding.Inconclusive with { Detail = $"it is stored on {monitor.Resource}, and {mounted.Detail}" };
            }

            finding = HasCgroup && !journal.IsAdopted
                ? new Finding(SystemState.Absent, $"it is stored on {monitor.Resource}, which is unmounted")
                : Finding.Inconclusive with
                {
                    Detail = $"it is stored on {monitor.Resource}, and its processes are in no cgroup that the guard could kill",
                };
        }

        return finding;
    }

    /// <summary>Kills the service's processes if a file system could not be unmounted and an agent on it cannot stop its daemon.</summary>
    /// <returns>True if the unmount is worth another attempt.</returns>
    /// <exception cref="IOException">A path cannot be resolved.</exception>
    public async Task<bool> TryFreeAsync(CheckContext failedStop, JournalEntry journal)
    {
        foreach (AgentInvocation stop in MountPointOf(failedStop.Run) is null ? [] : journal.Stop)
        {
            if (await LiesOnAsync(failedStop, stop, failedStop.Run) && !await IsReadableAsync(failedStop, stop))
            {
                log.KillingForLostAgent(journal.Service, stop.Resource, failedStop.Run.Resource);
                return await containment.KillAsync(runner.Groups.Of(journal.Service), KillLimit);
            }
        }

        return false;
    }

    private static string? MountPointOf(AgentInvocation run) => run switch
    {
        { Provider: "heartbeat", Type: "Filesystem" } => run.Environment.GetValueOrDefault("OCF_RESKEY_directory")?.TrimEnd('/'),
        _ => null,
    } is ['/', ..] directory ? directory : null;

    private static bool IsBelow(string path, string directory) => path.StartsWith($"{directory}/", StringComparison.Ordinal);

    /// <summary>Links are followed, because an init script is often a link into its application's directory.</summary>
    private async Task<bool> LiesOnAsync(CheckContext context, AgentInvocation agent, AgentInvocation fileSystem)
    {
        if (MountPointOf(fileSystem) is not { } directory || runner.PathsOf(agent) is not { Count: > 0 } paths)
        {
            return false;
        }

        string[] resolved = (await context.ExecuteAsync(["realpath", "-m", "--", directory, .. paths])).Split('\n');
        return resolved.Skip(1).Any(path => IsBelow(path, resolved[0]));
    }

    /// <summary>In a child process, because the storage may hang. A read that hangs is no evidence that the agent is lost.</summary>
    private async Task<bool> IsReadableAsync(CheckContext context, AgentInvocation agent) =>
        runner.Find(agent, out _) is { } file && await context.TryAsync("head", "-c", "1", "--", file) is not { ExitCode: 1 };
}
