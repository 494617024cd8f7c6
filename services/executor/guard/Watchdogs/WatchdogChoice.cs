using System.Globalization;

namespace Quorate.Executor.Guard.Watchdogs;

/// <summary>Orders the machine's watchdogs without opening them, which would arm them. /dev/watchdog is merely the first to load.</summary>
/// <remarks>Source: Documentation/ABI/testing/sysfs-class-watchdog of the Linux kernel.</remarks>
internal static class WatchdogChoice
{
    private const string First = "/dev/watchdog";
    private const int DevicesMax = 32;

    /// <summary>The devices to try, the best first. Apart from /dev/watchdog, each is known to reset the machine.</summary>
    /// <param name="readFile">Reads a file of /proc or /sys; empty if it is missing.</param>
    public static IEnumerable<string> Of(Func<string, string> readFile)
    {
        // ipmi_watchdog has no entry in the class, and loads only if it gets /dev/watchdog.
        bool isIpmi = readFile(WatchdogTrust.IpmiAction).Length > 0;
        return Enumerable.Range(0, DevicesMax).Skip(isIpmi ? 0 : 1)
            .Select(number => (Path: $"{First}{number}", Trust: TrustOf(number, readFile)))
            .Where(device => device.Trust is { IsSelfFencing: true })
            .Prepend((Path: First, Trust: isIpmi ? WatchdogTrust.Of(WatchdogTrust.Ipmi, 0, readFile) : TrustOf(0, readFile)))
            .OrderBy(device => RankOf(device.Trust))
            .Select(device => device.Path);
    }

    /// <summary>A device that the kernel does not describe keeps its place.</summary>
    private static int RankOf(WatchdogTrust? trust) => trust switch
    {
        null or { Limitation: null } => 0,
        { IsSelfFencing: true, IsKernelTimer: false } => 1,
        { IsSelfFencing: true } => 2,
        _ => 3,
    };

    private static WatchdogTrust? TrustOf(int number, Func<string, string> readFile) =>
        readFile($"/sys/class/watchdog/watchdog{number}/options").Trim() is ['0', 'x', .. var digits]
        && uint.TryParse(digits, NumberStyles.HexNumber, CultureInfo.InvariantCulture, out uint flags)
            ? WatchdogTrust.Of(readFile($"/sys/class/watchdog/watchdog{number}/identity").Trim(), flags, readFile)
            : null;
}
