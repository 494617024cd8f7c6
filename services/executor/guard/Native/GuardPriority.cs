using System.Runtime.InteropServices;

namespace Quorate.Executor.Guard.Native;

/// <summary>The CPU priority and the OOM protection of the guard, which services must not inherit.</summary>
internal static unsafe partial class GuardPriority
{
    private const string Library = "libc";
    private const string OomFile = "/proc/self/oom_score_adj";
    private const int RoundRobin = 2;
    private const int ResetOnFork = 0x40000000;
    private const int LockCurrentAndFutureOnFault = 1 | 2 | 4;

    /// <summary>An executor that leaks memory must remain killable, but only after the services.</summary>
    private const string ExecutorOomScore = "-900";

    private static readonly string OomScore = File.Exists(OomFile) ? File.ReadAllText(OomFile).Trim() : "0";
    private static readonly bool IsRaised = GetNice(0, 0) < 0 || RealTimePriority() > 0;

    /// <summary>Keeps the pages of a prioritized guard in memory. Children do not inherit memory locks.</summary>
    public static void LockMemory(Log log)
    {
        if (IsRaised && LockAll(LockCurrentAndFutureOnFault) != 0)
        {
            log.MemoryNotLocked(Libc.Failure("mlockall").Message);
        }
    }

    /// <summary>
    /// Gives the calling thread of a prioritized guard the lowest real-time priority. A nice value counts only within the guard's
    /// cgroup, so other cgroups can otherwise keep that thread waiting for seconds.
    /// </summary>
    /// <returns>The reason for a failure.</returns>
    public static string? MakeThreadRealTime()
    {
        int priority = 1;
        return !IsRaised || RealTimePriority() > 0 || SetPolicy(0, RoundRobin | ResetOnFork, &priority) == 0
            ? null
            : Libc.Failure("sched_setscheduler").Message;
    }

    /// <summary>The executor's command line. It keeps the CPU priority, because it renews the lease.</summary>
    public static string[] ForExecutor(string[] command) => OomScore == "-1000" ? WithOomScore(ExecutorOomScore, command) : command;

    /// <summary>Starts an agent with normal priority and OOM score.</summary>
    /// <param name="command">The agent's command line.</param>
    /// <param name="spawn">Must create the process on the calling thread.</param>
    public static Child SpawnAgent(string[] command, Func<string[], Child> spawn)
    {
        string[] arguments = OomScore == "0" ? command : WithOomScore("0", command);
        if (!IsRaised)
        {
            return spawn(arguments);
        }

        // The flag would also reset the threads that this one creates, so it is set only for the spawn.
        int policy = GetPolicy(0);
        int priority = RealTimePriority();
        _ = SetPolicy(0, policy | ResetOnFork, &priority);
        try
        {
            return spawn(arguments);
        }
        finally
        {
            _ = SetPolicy(0, policy, &priority);
        }
    }

    // The child sets the score itself, because it could fork before a write by the guard.
    private static string[] WithOomScore(string score, string[] command) =>
        ["/bin/sh", "-c", $"echo {score} 2>/dev/null >{OomFile}; exec \"$@\"", "quorate-run", .. command];

    private static int RealTimePriority()
    {
        int priority = 0;
        return GetParameters(0, &priority) == 0 ? priority : 0;
    }

    [LibraryImport(Library, EntryPoint = "getpriority")]
    private static partial int GetNice(int kind, uint id);

    [LibraryImport(Library, EntryPoint = "sched_getscheduler")]
    private static partial int GetPolicy(int thread);

    [LibraryImport(Library, EntryPoint = "sched_getparam")]
    private static partial int GetParameters(int thread, int* priority);

    [LibraryImport(Library, EntryPoint = "sched_setscheduler", SetLastError = true)]
    private static partial int SetPolicy(int thread, int policy, int* priority);

    [LibraryImport(Library, EntryPoint = "mlockall", SetLastError = true)]
    private static partial int LockAll(int flags);
}
