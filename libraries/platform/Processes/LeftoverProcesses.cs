using System.Diagnostics;
using System.Globalization;

namespace Quorate.Hosting.Processes;

/// <summary>Processes that must be gone before anything goes on: after a fence agent, and after a service where there are no cgroups.</summary>
public static class LeftoverProcesses
{
    /// <summary>A process may fork and end while a look goes through the list, so that neither it nor its child is seen.</summary>
    private const int CleanLooksMin = 2;

    private static readonly TimeSpan LookAgainAfter = TimeSpan.FromMilliseconds(10);

    /// <summary>Kills what is found until nothing is: what forks meanwhile is found by the next look.</summary>
    /// <param name="look">The processes that are left, and whether there may be more that cannot be told from others.</param>
    /// <param name="kill">Must not fail for one that has ended.</param>
    /// <param name="limit">How long they may take to be gone; one that hangs in the kernel is not waited for any longer.</param>
    /// <returns>False when something is left that does not die.</returns>
    public static async Task<bool> EndAllAsync(Func<(IReadOnlyCollection<int> Found, bool MayBeMore)> look, Action<int> kill, TimeSpan limit)
    {
        long began = Stopwatch.GetTimestamp();
        // A killed process shows no environment any more, and may still write what it has open.
        Dictionary<int, string> dying = [];
        for (int cleanLooks = 0; cleanLooks < CleanLooksMin;)
        {
            bool isLast = Stopwatch.GetElapsedTime(began) >= limit;
            (IReadOnlyCollection<int> found, bool mayBeMore) = look();
            foreach (int process in found)
            {
                if (Began(process) is { } start)
                {
                    dying[process] = start;
                    kill(process);
                }
            }

            if (!mayBeMore && dying.All(process => Began(process.Key) != process.Value))
            {
                cleanLooks++;
                continue;
            }

            if (isLast)
            {
                return false;
            }

            cleanLooks = 0;
            await Task.Delay(LookAgainAfter);
        }

        return true;
    }

    /// <summary>When a process began; null once it has ended.</summary>
    private static string? Began(int process) =>
        ProcessStat.Read(string.Create(CultureInfo.InvariantCulture, $"/proc/{process}")) is { HasEnded: false } stat ? stat.Began : null;
}
