using System.Globalization;

namespace Quorate.Machine.Core.Repair;

/// <summary>Reads the kernel's pressure stall information, of a machine or of one unit.</summary>
internal static class Pressure
{
    public const double PercentMin = 50;

    /// <summary>The control plane has priority, so other processes can wait for a processor without delaying it.</summary>
    public const double MachineProcessorPercentMin = 90;

    /// <summary>A field of the first line, which counts the time in which some process waited; 0 if it is missing.</summary>
    public static double Field(string text, string name) =>
        Number(text.Split(' ', '\n').FirstOrDefault(word => word.StartsWith($"{name}=", StringComparison.Ordinal))?[(name.Length + 1)..]);

    /// <summary>Between two readings of /proc/stat, the share of the wanted processor time that the hypervisor withheld.</summary>
    public static double StolenPercent(string before, string after) =>
        Times(after).Zip(Times(before), (later, earlier) => later - earlier).ToArray()
            is [_, var user, var nice, var system, _, _, _, _, > 0 and var stolen, ..]
            ? 100 * stolen / (user + nice + system + stolen) : 0;

    private static IEnumerable<double> Times(string stat) =>
        stat.Split('\n')[0].Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(Number);

    private static double Number(string? text) => double.TryParse(text, CultureInfo.InvariantCulture, out double number) ? number : 0;
}
