using Quorate.Contracts.V1;
using Quorate.Hosting.Files;
using Quorate.Hosting.Timing;

namespace Quorate.Executor.Service.Health;

/// <summary>Reports a state directory that is full, read-only or hung, by writing a small file to it periodically.</summary>
internal sealed class StateDiskCheck(NodeHealth health, IReadOnlyList<string> directories)
{
    private const string Check = "state-disk";
    private const int FreeBytesMin = 64 * 1024;

    /// <summary>Higher than <see cref="FreeBytesMin"/>, so that services do not fail back to a disk that is still nearly full.</summary>
    private const int FreeBytesToRecover = 512 * 1024;

    /// <summary>A full or read-only disk shows without a write, so a healthy one is written only in every fifth round.</summary>
    private const int RoundsPerWrite = 5;

    private long _rounds;

    /// <summary>The pause between probes.</summary>
    public TimeSpan Interval { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>Long enough for a busy disk or a multipath failover.</summary>
    public TimeSpan HungAfter { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Probes until cancelled.</summary>
    public Task RunAsync(CancellationToken cancellation) =>
        new PeriodicLoop(TimeProvider.System).RunAsync(CheckAsync, stop => Task.Delay(Interval, stop), cancellation);

    private async Task CheckAsync(CancellationToken cancellation)
    {
        bool hadFailed = health.Problems?.Any(problem => problem.Check == Check) == true;
        bool writes = _rounds++ % RoundsPerWrite == 0 || hadFailed;
        HashSet<ulong?> flushed = [];
        string? reason = null;
        foreach (string directory in directories)
        {
            int bytes = hadFailed ? FreeBytesToRecover : FreeBytesMin;
            reason ??= await ProbeAsync(directory, () => Probe(directory, bytes, writes, flushed), cancellation);
        }

        if (reason is null)
        {
            health.Clear(Check);
        }
        else
        {
            // A single failure does not justify interrupting services.
            Report(reason, movesServices: hadFailed);
        }
    }

    private async Task<string?> ProbeAsync(string directory, Func<string?> run, CancellationToken cancellation)
    {
        Task<string?> probe = Task.Run(run, cancellation);
        try
        {
            return await probe.WaitAsync(HungAfter, cancellation);
        }
        catch (TimeoutException)
        {
            Report($"the state disk does not respond: a write to {directory} hangs", movesServices: true);
            return await probe.WaitAsync(cancellation);
        }
    }

    /// <remarks>Directories on one file system share a flush; <paramref name="flushed"/> has the devices of this round.</remarks>
    private static string? Probe(string directory, int bytes, bool writes, HashSet<ulong?> flushed)
    {
        const int NoSpace = 28;
        try
        {
            if (!writes && FileStatus.IsWritable(directory) && new DriveInfo(directory).AvailableFreeSpace >= FreeBytesToRecover)
            {
                return null;
            }

            using FileStream file = new(Path.Combine(directory, "disk-check"), new FileStreamOptions
            {
                Mode = FileMode.Create,
                Access = FileAccess.Write,
                Share = FileShare.ReadWrite,
                Options = FileOptions.DeleteOnClose,
                PreallocationSize = bytes,
            });
            file.WriteByte(0);
            file.Flush(flushToDisk: writes && flushed.Add(FileStatus.Of(directory)?.Device));
            return null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // .NET reports a failed preallocation without its error number.
            bool isFull = failure.HResult == NoSpace || failure.Message.Contains("disk was full", StringComparison.Ordinal);
            return isFull ? $"the state disk is full: No space left on device in {directory}"
                : $"cannot write to the state disk: {failure.Message}";
        }
    }

    private void Report(string reason, bool movesServices) =>
        health.Report(new NodeProblem { Check = Check, Reason = reason, BlocksStarts = true, MovesServices = movesServices });
}
