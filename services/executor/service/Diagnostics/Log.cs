namespace Quorate.Executor.Service.Diagnostics;

internal static partial class Log
{
    [LoggerMessage(EventId = 1353, Level = LogLevel.Warning, Message = "A diagnostic query failed; services are not affected: {Reason}")]
    public static partial void InspectionFailed(this ILogger logger, string reason);
}
