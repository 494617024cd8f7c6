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

        // Btrfs subvolumes and cluster file systems share one device between services.
        if (SharedFileSystem.Is(context.Run) || context["fstype"] == "btrfs" || DeviceOf(context["device"]) is not { } device)
        {
            return Finding.Absent;
        }

        return mounts.Find(mount => DeviceOf(mount.Source) == device).Target is { } other
            ? new Finding(SystemState.Unknown, $"{device} is still mounted on {other}")
            : Finding.Absent;
    }

    private static string? DeviceOf(string source)
    {
        string path = source.Split(['=', ' '], 2) switch
        {
            ["LABEL" or "-L", var label] => $"/dev/disk/by-label/{label}",
            ["UUID" or "-U", var uuid] => $"/dev/disk/by-uuid/{uuid}",
            _ => source,
        };
        return path.StartsWith("/dev/", StringComparison.Ordinal) && File.Exists(path)
            ? File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path
            : null;
    }
}
