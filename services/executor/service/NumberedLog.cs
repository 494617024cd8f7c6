using Quorate.Contracts.Catalogue;

namespace Quorate.Executor.Service;

/// <summary>The catalogue's messages that an executor raises, each logged by a method of its own: its number is the event's id, and what varies is a field.</summary>
internal static partial class NumberedLog
{
    /// <summary>Logs one of them.</summary>
    /// <param name="logger">Where to.</param>
    /// <param name="message">Which.</param>
    /// <param name="values">One for each hole of its template.</param>
    /// <exception cref="ArgumentOutOfRangeException">It has no method here.</exception>
    public static void Numbered(this ILogger logger, CatalogueMessage message, IReadOnlyList<object?> values)
    {
        switch (message)
        {
            case CatalogueMessage.ConfigurationUnreachable:
                logger.ConfigurationUnreachable();
                break;
            case CatalogueMessage.ServicesNotLoaded:
                logger.ServicesNotLoaded();
                break;
            case CatalogueMessage.ResourceTreeNotBuilt:
                logger.ResourceTreeNotBuilt();
                break;
            case CatalogueMessage.ClusterUnreachable:
                logger.ClusterUnreachable();
                break;
            case CatalogueMessage.TransitionNotInitialized:
                logger.TransitionNotInitialized();
                break;
            case CatalogueMessage.MountPointNotValidated:
                logger.MountPointNotValidated(values[0]);
                break;
            case CatalogueMessage.NfsFailoverWillMalfunction:
                logger.NfsFailoverWillMalfunction(values[0]);
                break;
            case CatalogueMessage.UncleanShutdown:
                logger.UncleanShutdown();
                break;
            case CatalogueMessage.UncleanStop:
                logger.UncleanStop(values[0], values[1]);
                break;
            case CatalogueMessage.NfsSyscallFailed:
                logger.NfsSyscallFailed(values[0], values[1]);
                break;
            case CatalogueMessage.ExportNotHandedOver:
                logger.ExportNotHandedOver(values[0], values[1]);
                break;
            case CatalogueMessage.RanWithoutOrder:
                logger.RanWithoutOrder(values[0], values[1]);
                break;
            case CatalogueMessage.NodeCannotJoin:
                logger.NodeCannotJoin(values[0], values[1]);
                break;
            case CatalogueMessage.ResourceActionFailed:
                logger.ResourceActionFailed(values[0], values[1], values[2]);
                break;
            default:
                throw new ArgumentOutOfRangeException(nameof(message), message, "give this message a method here");
        }
    }

    [LoggerMessage(EventId = (int)CatalogueMessage.ConfigurationUnreachable, EventName = nameof(CatalogueMessage.ConfigurationUnreachable),
        Level = LogLevel.Critical, Message = "#5: Couldn't connect to ccsd!")]
    private static partial void ConfigurationUnreachable(this ILogger logger);

    [LoggerMessage(EventId = (int)CatalogueMessage.ServicesNotLoaded, EventName = nameof(CatalogueMessage.ServicesNotLoaded),
        Level = LogLevel.Critical, Message = "#6: Error loading services")]
    private static partial void ServicesNotLoaded(this ILogger logger);

    [LoggerMessage(EventId = (int)CatalogueMessage.ResourceTreeNotBuilt, EventName = nameof(CatalogueMessage.ResourceTreeNotBuilt),
        Level = LogLevel.Critical, Message = "#7: Error building resource tree")]
    private static partial void ResourceTreeNotBuilt(this ILogger logger);

    [LoggerMessage(EventId = (int)CatalogueMessage.ClusterUnreachable, EventName = nameof(CatalogueMessage.ClusterUnreachable),
        Level = LogLevel.Critical, Message = "#9: Couldn't connect to cluster")]
    private static partial void ClusterUnreachable(this ILogger logger);

    [LoggerMessage(EventId = (int)CatalogueMessage.TransitionNotInitialized, EventName = nameof(CatalogueMessage.TransitionNotInitialized),
        Level = LogLevel.Error, Message = "#36: Cannot initialize services")]
    private static partial void TransitionNotInitialized(this ILogger logger);

    [LoggerMessage(EventId = (int)CatalogueMessage.MountPointNotValidated, EventName = nameof(CatalogueMessage.MountPointNotValidated),
        Level = LogLevel.Warning, Message = "#64: Could not validate {MountPoint}")]
    private static partial void MountPointNotValidated(this ILogger logger, object? mountPoint);

    [LoggerMessage(EventId = (int)CatalogueMessage.NfsFailoverWillMalfunction, EventName = nameof(CatalogueMessage.NfsFailoverWillMalfunction),
        Level = LogLevel.Warning, Message = "#65: NFS failover of {MountPoint} will malfunction")]
    private static partial void NfsFailoverWillMalfunction(this ILogger logger, object? mountPoint);

    [LoggerMessage(EventId = (int)CatalogueMessage.UncleanShutdown, EventName = nameof(CatalogueMessage.UncleanShutdown),
        Level = LogLevel.Warning, Message = "#67: Shutting down uncleanly")]
    private static partial void UncleanShutdown(this ILogger logger);

    [LoggerMessage(EventId = (int)CatalogueMessage.UncleanStop, EventName = nameof(CatalogueMessage.UncleanStop),
        Level = LogLevel.Warning, Message = "#69: Unclean {Action} of {Service}")]
    private static partial void UncleanStop(this ILogger logger, object? action, object? service);

    [LoggerMessage(EventId = (int)CatalogueMessage.NfsSyscallFailed, EventName = nameof(CatalogueMessage.NfsSyscallFailed),
        Level = LogLevel.Warning, Message = "#72: clunfsops: NFS syscall {Operation} failed: {Error}.")]
    private static partial void NfsSyscallFailed(this ILogger logger, object? operation, object? error);

    [LoggerMessage(EventId = (int)CatalogueMessage.ExportNotHandedOver, EventName = nameof(CatalogueMessage.ExportNotHandedOver),
        Level = LogLevel.Warning, Message = "#1380: The NFS client list of {MountPoint} was not saved before the export stopped: {Why}")]
    private static partial void ExportNotHandedOver(this ILogger logger, object? mountPoint, object? why);

    [LoggerMessage(EventId = (int)CatalogueMessage.RanWithoutOrder, EventName = nameof(CatalogueMessage.RanWithoutOrder),
        Level = LogLevel.Warning, Message = "#1381: {Service} was found running on {Node} outside cluster control; stopping it there")]
    private static partial void RanWithoutOrder(this ILogger logger, object? service, object? node);

    [LoggerMessage(EventId = (int)CatalogueMessage.NodeCannotJoin, EventName = nameof(CatalogueMessage.NodeCannotJoin),
        Level = LogLevel.Warning, Message = "#1382: Node {Node} cannot join until its earlier services are verified stopped: {Reason}")]
    private static partial void NodeCannotJoin(this ILogger logger, object? node, object? reason);

    [LoggerMessage(EventId = (int)CatalogueMessage.ResourceActionFailed, EventName = nameof(CatalogueMessage.ResourceActionFailed),
        Level = LogLevel.Warning, Message = "#1352: {Service} on {Node}: {Failure}")]
    private static partial void ResourceActionFailed(this ILogger logger, object? service, object? node, object? failure);
}
