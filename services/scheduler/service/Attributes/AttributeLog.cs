namespace Quorate.Scheduler.Service.Attributes;

internal static partial class AttributeLog
{
    [LoggerMessage(EventId = 1299, Level = LogLevel.Warning, Message = "Cannot store the attributes of {Node}: {Reason}. Retrying")]
    public static partial void AttributesNotStored(this ILogger logger, string node, string reason);
}
