using Microsoft.Extensions.Logging;
using Quorate.Contracts.Catalogue;

namespace Quorate.Hosting.Logging;

/// <summary>Logs numbered messages. The event id, level, text and field names come from the catalogue.</summary>
internal static class CatalogueLog
{
    /// <summary>Logs a message with one value for each placeholder of its text, in order.</summary>
    public static void Catalogued(this ILogger logger, CatalogueMessage message, IReadOnlyList<object?> values)
    {
        MessageDefinition definition = MessageCatalogue.Of(message);
        LogLevel level = definition.Severity switch
        {
            <= MessageSeverity.Critical => LogLevel.Critical,
            MessageSeverity.Error => LogLevel.Error,
            MessageSeverity.Warning => LogLevel.Warning,
            _ => LogLevel.Information,
        };
        string advice = message == CatalogueMessage.ServiceParked ? ". This is a defect; keep the history and report it" : "";
        object?[] fields = [.. values];
#pragma warning disable CA2254 // Each event id has one constant template, and no value is part of it.
        logger.Log(level, new EventId((int)message, definition.Name), definition.LogTemplate + advice, fields);
#pragma warning restore CA2254
    }
}
