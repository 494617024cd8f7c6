namespace Quorate.Scheduler.Service.Redundancy;

/// <summary>Log events about problems of the control plane.</summary>
internal static partial class RedundancyLog
{
    [LoggerMessage(EventId = 1280, Level = LogLevel.Warning, Message = "{Text}")]
    public static partial void ProblemBegan(this ILogger logger, string text);

    [LoggerMessage(EventId = 1281, Level = LogLevel.Information, Message = "{Text}")]
    public static partial void ProblemEnded(this ILogger logger, string text);

    [LoggerMessage(EventId = 1282, Level = LogLevel.Warning,
        Message = "Cannot exchange reports with the other schedulers; status shows their last reports until a retry succeeds: {Reason}")]
    public static partial void ReportsNotExchanged(this ILogger logger, string reason);

    [LoggerMessage(EventId = 1283, Level = LogLevel.Warning,
        Message = "Cannot record the findings; their alerts and their SQL view wait until a retry succeeds: {Reason}")]
    public static partial void FindingsNotRecorded(this ILogger logger, string reason);
}
