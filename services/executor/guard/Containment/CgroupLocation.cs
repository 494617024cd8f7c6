using System.Runtime.InteropServices;

namespace Quorate.Executor.Guard.Containment;

/// <summary>Chooses where in the cgroup hierarchy a guard keeps its groups.</summary>
internal static unsafe partial class CgroupLocation
{
    private const string UnifiedPrefix = "0::/";
    private const int SearchDepthMax = 4;

    /// <summary>
    /// An earlier guard's directory if it still has processes, which must be killed wherever that guard ran. Otherwise a directory in the
    /// cgroup that systemd delegated to this unit, or at the top if there is none.
    /// </summary>
    public static string Find(string hierarchy, string name, Func<string, bool> isPopulated)
    {
        EnumerationOptions search = new() { RecurseSubdirectories = true, MaxRecursionDepth = SearchDepthMax };
        return Directory.EnumerateDirectories(hierarchy, name, search).FirstOrDefault(isPopulated)
            ?? Path.Combine(Delegated(hierarchy) ?? hierarchy, name);
    }

    private static string? Delegated(string hierarchy) => File.ReadLines("/proc/self/cgroup")
        .Where(line => line.StartsWith(UnifiedPrefix, StringComparison.Ordinal) && line.EndsWith(".service", StringComparison.Ordinal))
        .Select(line => Path.Combine(hierarchy, line[UnifiedPrefix.Length..]))
        .FirstOrDefault(own => IsSet(own, "trusted.delegate") || IsSet(own, "user.delegate"));

    private static bool IsSet(string path, string attribute)
    {
        byte value = 0;
        return GetAttribute(path, attribute, &value, 1) == 1 && value == '1';
    }

    [LibraryImport("libc", EntryPoint = "getxattr", StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint GetAttribute(string path, string name, byte* value, nuint size);
}
