namespace Quorate.Scheduler.Service.Status;

/// <summary>Log events about the freshness of status views.</summary>
internal static partial class StatusLog
{
    [LoggerMessage(EventId = 1290, Level = LogLevel.Warning,
        Message = "No quorum replica confirms the cluster state; status is stale. Run `quorate status` to check the control plane")]
    public static partial void StatusStale(this ILogger logger);

    [LoggerMessage(EventId = 1291, Level = LogLevel.Information, Message = "A quorum replica confirms the cluster state; status is fresh")]
    public static partial void StatusFresh(this ILogger logger);

    [LoggerMessage(EventId = 1292, Level = LogLevel.Warning,
        Message = "Cannot record the confirmed cluster state; status becomes stale unless a retry succeeds: {Reason}")]
    public static partial void StatusNotRecorded(this ILogger logger, string reason);

    [LoggerMessage(EventId = 1294, Level = LogLevel.Warning,
        Message = "This scheduler cannot reach the database, although a quorum replica can. It leaves commands and results to the other "
            + "schedulers meanwhile. Run `quorate doctor`")]
    public static partial void QueuesLeft(this ILogger logger);
}
