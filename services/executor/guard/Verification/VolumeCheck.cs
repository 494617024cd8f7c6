using Quorate.Executor.Core.Agents;

namespace Quorate.Executor.Guard.Verification;

/// <summary>Finds active logical volumes among the kernel's device-mapper devices, which needs neither LVM tools nor the disks.</summary>
internal static class VolumeCheck
{
    private const string BlockDevices = "/sys/block";

    public static Finding Inspect(CheckContext context, string group, string volume)
    {
        if (group.Length == 0 || !Directory.Exists(BlockDevices))
        {
            return Finding.Inconclusive;
        }

        string[] active = [.. Directory.GetDirectories(BlockDevices, "dm-*").Select(NameOf).Where(name => Matches(name, group, volume))];
        return active.Length == 0 ? Finding.Absent : new Finding(SystemState.Present, $"volume {string.Join(", ", active)} is still active")
        {
            RemoveAsync = () => context.ExecuteAsync(
                volume.Length == 0 ? ["vgchange", "-an", "--", group] : ["lvchange", "-an", "--", $"{group}/{volume}"]),
        };
    }

    /// <summary>LVM names a device <c>GROUP-VOLUME[-LAYER]</c> and doubles the hyphens within each part.</summary>
    private static bool Matches(string device, string group, string volume) =>
        device.Replace("--", "/", StringComparison.Ordinal).Split('-') is [var first, var second, ..]
        && first.Replace('/', '-') == group && (volume.Length == 0 || second.Replace('/', '-') == volume);

    private static string NameOf(string device)
    {
        try
        {
            return File.ReadAllText(Path.Combine(device, "dm", "name")).TrimEnd('\n');
        }
        catch (IOException) when (!Directory.Exists(device))
        {
            return "";
        }
    }
}
