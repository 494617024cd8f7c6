namespace Quorate.Executor.Service.Rolls;

/// <summary>The executor's events of a roll, 1323 to 1325.</summary>
internal static partial class RollLog
{
    [LoggerMessage(EventId = 1323, Level = LogLevel.Information, Message = "Starting the command of roll {Roll} as the unit quorate-roll")]
    public static partial void RollCommandStarts(this ILogger logger, string roll);

    [LoggerMessage(EventId = 1324, Level = LogLevel.Information, Message = "Rebooting this machine for a roll")]
    public static partial void RollReboots(this ILogger logger);

    [LoggerMessage(EventId = 1325, Level = LogLevel.Error, Message = "Cannot carry out a step of the roll: {Error}")]
    public static partial void RollActFailed(this ILogger logger, string error);
}
