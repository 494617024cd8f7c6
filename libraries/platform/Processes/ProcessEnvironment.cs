using System.Text;

namespace Quorate.Hosting.Processes;

/// <summary>The environment a process was started with, as /proc shows it. It stays when the process leaves its session, its group and its parents.</summary>
public static class ProcessEnvironment
{
    /// <summary>How long a process may show nothing before it counts as hanging: the kernel lays out a program in some 50 us, and takes one down about as fast.</summary>
    private static readonly TimeSpan DoneWithin = TimeSpan.FromMilliseconds(100);

    /// <summary>Not every kernel tells where code begins (gVisor's says 0 of all): there an empty environment is believed.</summary>
    private static readonly bool AreLayoutsShown = ProcessStat.Read("/proc/self") is { Code: not "0" };

    /// <summary>Whether a process has a variable that is looked for; false for one that has ended and for those of the kernel.</summary>
    /// <param name="directory">That of the process in /proc.</param>
    /// <param name="isLookedFor">Takes <c>NAME=VALUE</c>.</param>
    /// <returns>
    /// Null for one that hangs while it becomes another program, or while it ends. Until the kernel is done with that, it shows no environment, whatever it has; this waits for it.
    /// </returns>
    public static bool? Has(string directory, Func<string, bool> isLookedFor)
    {
        bool? answer = null;
        SpinWait.SpinUntil(() => (answer = Look(directory, isLookedFor)) is not null, DoneWithin);
        return answer;
    }

    private static bool? Look(string directory, Func<string, bool> isLookedFor)
    {
        ProcessStat? before = ProcessStat.Read(directory);
        if (before is { HasMemory: false, HasEnded: false, Threads: > 1 } && LivingThreadOf(directory) is { } thread)
        {
            (directory, before) = (thread, ProcessStat.Read(thread));
        }

        if (before is { HasMemory: false, HasEnded: false, IsKernel: false })
        {
            return null;
        }

        if (before is not { HasMemory: true } || ProcessStat.TryRead(Path.Combine(directory, "environ")) is not { } environment)
        {
            return false;
        }

        if (Encoding.UTF8.GetString(environment).Split('\0').Any(isLookedFor))
        {
            return true;
        }

        // Of the same program before and after, all of it was read.
        ProcessStat? after = ProcessStat.Read(directory);
        bool isSame = after is null or { HasEnded: true } || (after.Code == before.Code && after.Stack == before.Stack);
        return isSame && (environment.Length > 0 || before.Code != "0" || !AreLayoutsShown) ? false : null;
    }

    /// <summary>The first thread of a process may have ended before the others, and shows nothing then.</summary>
    private static string? LivingThreadOf(string directory)
    {
        try
        {
            return Directory.EnumerateDirectories(Path.Combine(directory, "task")).FirstOrDefault(thread => ProcessStat.Read(thread) is { HasMemory: true });
        }
        catch (IOException)
        {
            return null; // gone meanwhile
        }
    }
}
