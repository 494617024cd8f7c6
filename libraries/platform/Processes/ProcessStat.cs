using System.Globalization;
using System.Text;

namespace Quorate.Hosting.Processes;

/// <summary>What the kernel says of a process, or of one of its threads. Source: proc_pid_stat(5).</summary>
/// <param name="State">One letter; Z for a thread that has ended and was not waited for.</param>
/// <param name="Parent">Its parent's id.</param>
/// <param name="Threads">How many it has left; a process may outlive its first one.</param>
/// <param name="Began">When, in the kernel's ticks: with the id it names a process for good.</param>
/// <param name="IsKernel">True for a thread of the kernel's own.</param>
/// <param name="HasMemory">False for the kernel's own, and for what ends: it gives its memory back first, and closes its files then.</param>
/// <param name="Code">Where its program's code begins; 0 until the kernel has laid out the program.</param>
/// <param name="Stack">Where its stack begins; another address with each program.</param>
public sealed record ProcessStat(string State, int Parent, int Threads, string Began, bool IsKernel, bool HasMemory, string Code, string Stack)
{
    private const int LastField = 25;
    private const long KernelThread = 0x200000;

    /// <summary>True when no thread of it is left that could still write.</summary>
    public bool HasEnded => State is "Z" or "X" && Threads <= 1;

    /// <summary>Null for a process that is gone.</summary>
    /// <param name="directory">That of the process, or of a thread, in /proc.</param>
    public static ProcessStat? Read(string directory)
    {
        if (TryRead(Path.Combine(directory, "stat")) is not { } bytes)
        {
            return null;
        }

        // "pid (name) state ppid ...", where the name may hold anything: what counts follows its last parenthesis.
        string text = Encoding.UTF8.GetString(bytes);
        string[] fields = text[(text.LastIndexOf(')') + 1)..].Split(' ', StringSplitOptions.RemoveEmptyEntries);
        return fields.Length > LastField
            ? new(fields[0], (int)Number(fields[1]), (int)Number(fields[17]), fields[19], (Number(fields[6]) & KernelThread) != 0, fields[20] != "0", fields[23],
                fields[LastField])
            : null;
    }

    /// <summary>A file of /proc; null when its process is gone, or is another user's.</summary>
    internal static byte[]? TryRead(string file)
    {
        try
        {
            return File.ReadAllBytes(file);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static long Number(string text) => long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long number) ? number : 0;
}
