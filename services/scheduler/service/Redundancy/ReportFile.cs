using Quorate.Hosting.Settings;
using Quorate.Scheduler.Core.Redundancy;

namespace Quorate.Scheduler.Service.Redundancy;

/// <summary>Reads the file in which quorate-repair reports on this machine.</summary>
internal sealed class ReportFile(QuorateOptions options)
{
    private const string ReplicaPrefix = "scheduler-";
    private const int LengthMax = 65_536;

    private ReportFileState _state = new(
        options.Replica.StartsWith(ReplicaPrefix, StringComparison.Ordinal) ? options.Replica[ReplicaPrefix.Length..] : options.Replica);

    /// <summary>Call once per round. Returns null if no file is configured.</summary>
    public ServerReport? Read()
    {
        if (options.ServerReportFile is not { Length: > 0 } path)
        {
            return null;
        }

        try
        {
            _state = new FileInfo(path).Length > LengthMax
                ? _state.AfterFailure($"{path} is too large")
                : _state.After(File.ReadAllText(path));
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            _state = _state.AfterFailure(failure is FileNotFoundException ? $"{path} is missing" : $"{path} cannot be read");
        }

        return _state.Report;
    }
}
