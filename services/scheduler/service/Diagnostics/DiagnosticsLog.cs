namespace Quorate.Scheduler.Service.Diagnostics;

internal static partial class DiagnosticsLog
{
    [LoggerMessage(EventId = 1250, Level = LogLevel.Warning,
        Message = "Cannot store diagnostics from {Node}; `quorate logs` may lack some output: {Reason}")]
    public static partial void DiagnosticsNotStored(this ILogger logger, string node, string reason);
}
