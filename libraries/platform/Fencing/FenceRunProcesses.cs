using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using Quorate.Hosting.Processes;

namespace Quorate.Hosting.Fencing;

/// <summary>
/// All processes of one run of a fence agent, found by a mark in their environment: a child keeps it however often it forks, in whatever
/// session or group. A parent's end would hide it from a walk of the tree.
/// </summary>
/// <param name="mark">Not to be found anywhere else.</param>
public sealed class FenceRunProcesses(string mark)
{
    /// <summary>The variable that carries the mark.</summary>
    public const string Variable = "FENCE_RUN";

    private static readonly TimeSpan GoneWithin = TimeSpan.FromSeconds(2);

    /// <summary>What ran before the agent is none of its processes.</summary>
    private readonly HashSet<string> _strangers = [.. Directory.EnumerateDirectories("/proc")];

    private readonly string _entry = $"{Variable}={mark}";

    /// <summary>Kills what is left until nothing is.</summary>
    /// <returns>False when something is left that does not die.</returns>
    public Task<bool> EndAllAsync() => LeftoverProcesses.EndAllAsync(Find, Kill, GoneWithin);

    private (IReadOnlyCollection<int> Found, bool MayBeMore) Find()
    {
        List<int> found = [];
        bool mayBeMore = false;
        foreach (string directory in Directory.EnumerateDirectories("/proc"))
        {
            if (int.TryParse(Path.GetFileName(directory), NumberStyles.None, CultureInfo.InvariantCulture, out int id))
            {
                bool? isMarked = ProcessEnvironment.Has(directory, variable => variable == _entry);
                mayBeMore |= isMarked is null && !_strangers.Contains(directory);
                if (isMarked == true)
                {
                    found.Add(id);
                }
            }
        }

        return (found, mayBeMore);
    }

    private static void Kill(int id)
    {
        try
        {
            using Process process = Process.GetProcessById(id);
            process.Kill();
        }
        catch (Exception failure) when (failure is ArgumentException or InvalidOperationException or Win32Exception)
        {
            // It ended by itself, or belongs to another user.
        }
    }
}
