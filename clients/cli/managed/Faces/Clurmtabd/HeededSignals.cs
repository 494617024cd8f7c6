using System.Globalization;
using System.Runtime.InteropServices;

namespace Quorate.Cli.Faces.Clurmtabd;

/// <summary>Takes back what a shell decides for each program that it starts with <c>&amp;</c>: that it never hears SIGINT and SIGQUIT.</summary>
/// <remarks>The runtime leaves an ignored signal ignored, and to this tool both say something (rgmanager.md 7.5).</remarks>
internal static partial class HeededSignals
{
    private const string IgnoredField = "SigIgn:";
    private const int Interrupt = 2;
    private const int Quit = 3;

    /// <summary>To be called before anybody in this process registers for them.</summary>
    public static void Restore()
    {
        ulong ignored = ReadIgnored();
        foreach (int number in (ReadOnlySpan<int>)[Interrupt, Quit])
        {
            if ((ignored >> (number - 1) & 1) != 0)
            {
                _ = Signal(number, 0);
            }
        }
    }

    /// <summary>One bit for each signal. Source: proc_pid_status(5).</summary>
    private static ulong ReadIgnored()
    {
        string? line = File.ReadLines("/proc/self/status").FirstOrDefault(line => line.StartsWith(IgnoredField, StringComparison.Ordinal));
        return line is null ? 0 : ulong.Parse(line.AsSpan(IgnoredField.Length).Trim(), NumberStyles.HexNumber, CultureInfo.InvariantCulture);
    }

    /// <summary>Source: signal(2); 0 is SIG_DFL.</summary>
    [LibraryImport("libc", EntryPoint = "signal")]
    private static partial nint Signal(int number, nint handler);
}
