namespace Quorate.Rmtab.Service;

internal static partial class Log
{
    [LoggerMessage(EventId = 1400, Level = LogLevel.Information, Message = "{MountPoint} of {Service} is exported here, epoch {Epoch}, with {Clients} clients")]
    public static partial void ExportTaken(this ILogger logger, string mountPoint, string service, long epoch, int clients);

    [LoggerMessage(EventId = 1401, Level = LogLevel.Information,
        Message = "{MountPoint} of {Service} is no longer exported here; it had {Clients} clients")]
    public static partial void ExportHandedOver(this ILogger logger, string mountPoint, string service, int clients);

    [LoggerMessage(EventId = 1402, Level = LogLevel.Information,
        Message = "{MountPoint} of {Service} is now exported by {Node}, epoch {Epoch}; this node no longer tracks its clients")]
    public static partial void ExportIsElsewhere(this ILogger logger, string mountPoint, string service, string node, long epoch);

    [LoggerMessage(EventId = 1403, Level = LogLevel.Information,
        Message = "{MountPoint} is no longer mounted; its last saved client list is kept")]
    public static partial void ExportIsGone(this ILogger logger, string mountPoint);

    [LoggerMessage(EventId = 1404, Level = LogLevel.Warning,
        Message = "Ignoring stale {Phase} of {MountPoint}, epoch {Epoch}: {Node} has owned the export since epoch {Newest}")]
    public static partial void RequestIsLate(this ILogger logger, string phase, string mountPoint, long epoch, string node, long newest);

    [LoggerMessage(EventId = 1405, Level = LogLevel.Warning,
        Message = "Cannot cache the client list of {MountPoint}: the limit of {Max} exports is reached")]
    public static partial void TooManyExportsHeard(this ILogger logger, string mountPoint, int max);

    [LoggerMessage(EventId = 1406, Level = LogLevel.Warning,
        Message = "Cannot read or write {File}: {Reason}. Stale NFS clients may reappear after a failover")]
    public static partial void StateNotKept(this ILogger logger, string file, string reason);

    [LoggerMessage(EventId = 1408, Level = LogLevel.Information,
        Message = "Settings reloaded; polling the NFS client table every {Interval}")]
    public static partial void SettingsRead(this ILogger logger, TimeSpan interval);

    [LoggerMessage(EventId = 1409, Level = LogLevel.Error,
        Message = "Some reloaded settings are invalid and keep their previous values: {Reason}")]
    public static partial void SettingsNotRead(this ILogger logger, string reason);

    [LoggerMessage(EventId = 1410, Level = LogLevel.Warning,
        Message = "Cannot listen on {Path}: {Reason}. Until that is corrected, a new NFS lock holder is saved only by the next poll")]
    public static partial void CalloutNotServed(this ILogger logger, string path, string reason);

    [LoggerMessage(EventId = 1407, Level = LogLevel.Error, Message = "Cannot poll {MountPoint} for NFS client changes")]
    public static partial void LookFailed(this ILogger logger, string mountPoint, Exception failure);
}
