namespace Quorate.Scheduler.Service.Alerts;

/// <summary>Log events of alert delivery.</summary>
internal static partial class AlertLog
{
    [LoggerMessage(EventId = 1270, Level = LogLevel.Warning,
        Message = "Cannot deliver alert {Alert} to target {Target}: {Reason}. Retrying in {DelaySeconds} s")]
    public static partial void AlertRetried(this ILogger logger, string alert, string target, string reason, long delaySeconds);

    [LoggerMessage(EventId = 1271, Level = LogLevel.Error,
        Message = "Dropped an alert for target {Target}: {Reason}. Check the receiver. Not delivered: {Text}")]
    public static partial void AlertDropped(this ILogger logger, string target, string reason, string text);

    [LoggerMessage(EventId = 1272, Level = LogLevel.Warning,
        Message = "Cannot read or record the alerts for target {Target}; delivery is paused until a retry succeeds: {Reason}")]
    public static partial void AlertsPaused(this ILogger logger, string target, string reason);

    [LoggerMessage(EventId = 1273, Level = LogLevel.Error,
        Message = "Cannot read event {Id}, so it raises no alert: {Reason}. Upgrade all schedulers to the same release")]
    public static partial void AlertEventUnreadable(this ILogger logger, string id, string reason);

    [LoggerMessage(EventId = 1274, Level = LogLevel.Error,
        Message = "Alert target {Target} receives no alerts: {Reason}. Correct the setting and restart the scheduler")]
    public static partial void AlertTargetInvalid(this ILogger logger, string target, string reason);

    [LoggerMessage(EventId = 1275, Level = LogLevel.Warning,
        Message = "Cannot read the alert targets; those that are known still get alerts: {Reason}")]
    public static partial void AlertTargetsNotRead(this ILogger logger, string reason);

    [LoggerMessage(EventId = 1276, Level = LogLevel.Debug, Message = "Cannot read the number of database outages: {Reason}")]
    public static partial void OutagesNotCounted(this ILogger logger, string reason);
}
