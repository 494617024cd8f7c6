namespace Quorate.Scheduler.Service.Diagnostics;

internal static partial class DiagnosticsLog
{
    [LoggerMessage(EventId = 1250, Level = LogLevel.Warning,
        Message = "Cannot store diagnostics from {Node}; `quorate logs` may lack some output: {Reason}")]
    public static partial void DiagnosticsNotStored(this ILogger logger, string node, string reason);

    [LoggerMessage(EventId = 1251, Level = LogLevel.Warning,
        Message = "Cannot decide on request {RequestId} after verifying its target; it is sent again within a minute: {Reason}")]
    public static partial void VerifiedMoveNotDecided(this ILogger logger, string requestId, string reason);
}
