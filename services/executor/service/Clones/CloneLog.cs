namespace Quorate.Executor.Service.Clones;

internal static partial class CloneLog
{
    [LoggerMessage(EventId = 1398, Level = LogLevel.Warning, Message = "Cannot update the attribute file {File}: {Reason}")]
    public static partial void AttributeFileFailed(this ILogger logger, string file, string reason);

    [LoggerMessage(EventId = 1399, Level = LogLevel.Warning, Message = "The {Notice} notification of {Resource} failed: {Reason}")]
    public static partial void NotificationFailed(this ILogger logger, string notice, string resource, string reason);
}
