using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Trees;

namespace Quorate.Executor.Guard.Verification;

/// <summary>Finds a file system in the kernel's mount table.</summary>
internal static class MountCheck
{
    public static async Task<Finding> InspectAsync(CheckContext context)
    {
        string directory = context["directory"].TrimEnd('/');
        if (!directory.StartsWith('/'))
        {
            return Finding.Inconclusive;
        }

        List<(string Source, string Target)> mounts = SystemTable.Read("/proc/self/mounts");
        string target = mounts.Exists(mount => mount.Target == directory) ? directory : await context.ResolveAsync(directory);
        if (mounts.Exists(mount => mount.Target == target))
        {
            // Never a lazy unmount: it would hide a file system that is still being written.
            return new Finding(SystemState.Present, $"{target} is still mounted")
            {
                RemoveAsync = () => context.ExecuteAsync("umount", "--", target),
            };
        }

        if (ExclusiveDevice(context) is not { } device)
        {
            return await InspectDetachedAsync(context);
        }

        return mounts.Find(mount => DeviceOf(mount.Source) == device).Target is { } other
            ? new Finding(SystemState.Unknown, $"{device} is still mounted on {other}")
            : await InspectDetachedAsync(context);
    }

    /// <summary>Finds a file system that was unmounted lazily. An agent does that, because opening the device may hang.</summary>
    private static async Task<Finding> InspectDetachedAsync(CheckContext context)
    {
        if (SharedFileSystem.Is(context.Run) || !DeviceTag.PathOf(context["device"]).StartsWith('/'))
        {
            return Finding.Absent;
        }

        AgentResult result = await context.TryAsync(context.Run with
        {
            Provider = "quorate",
            Type = "fs",
            Action = "find-detached",
            InClone = null,
            Environment = context.Run.Environment.Remove(ReplacementAgent.Variable).SetItem("OCF_RESKEY_mountpoint", context["directory"]),
        });
        return result.ExitCode == (int)OcfExitCode.NotRunning ? Finding.Absent
            : new Finding(result.IsSuccess ? SystemState.Present : SystemState.Unknown, result.Reason);
    }

    /// <summary>Finds a device that is unmounted here but still mounted in another mount namespace, such as a container's.</summary>
    /// <returns>Null if there is no such mount.</returns>
    public static Finding? InspectOtherNamespaces(CheckContext context)
    {
        HashSet<string?> namespaces = [];
        if (ExclusiveDevice(context) is not { } device || MountsOf("self", device, namespaces).Count > 0)
        {
            return null;
        }

        List<(string Process, string Target)> copies = [.. Directory.EnumerateDirectories("/proc").Select(path => Path.GetFileName(path))
            .Where(name => name.All(char.IsAsciiDigit))
            .SelectMany(process => MountsOf(process, device, namespaces).Select(target => (process, target))).Reverse()];
        if (copies is not [var first, ..])
        {
            return null;
        }

        return new Finding(SystemState.Present, $"{device} is still mounted on {first.Target} in the namespace of process {first.Process}")
        {
            RemoveAsync = async () =>
            {
                foreach ((string process, string target) in copies)
                {
                    await context.ExecuteAsync("umount", "--namespace", process, "--", target);
                }
            },
        };
    }

    /// <summary>The mount points of a device in the namespace of a process, unless that namespace was visited already.</summary>
    private static List<string> MountsOf(string process, string device, HashSet<string?> visited)
    {
        try
        {
            string? name = new FileInfo($"/proc/{process}/ns/mnt").LinkTarget;
            List<(string Source, string Target)> mounts = visited.Contains(name) ? [] : SystemTable.Read($"/proc/{process}/mounts");
            visited.Add(name);
            return [.. mounts.Where(mount => DeviceOf(mount.Source) == device).Select(mount => mount.Target)];
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException && process != "self")
        {
            // The process has exited, or is not accessible.
            return [];
        }
    }

    /// <summary>Null for Btrfs subvolumes and cluster file systems, which share one device between services.</summary>
    private static string? ExclusiveDevice(CheckContext context) =>
        SharedFileSystem.Is(context.Run) || context["fstype"] == "btrfs" ? null : DeviceOf(context["device"]);

    private static string? DeviceOf(string source)
    {
        string path = DeviceTag.PathOf(source);
        return path.StartsWith("/dev/", StringComparison.Ordinal) && File.Exists(path)
            ? File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path
            : null;
    }
}
