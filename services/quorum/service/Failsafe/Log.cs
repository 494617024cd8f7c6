using Quorate.Contracts;
using Quorate.Model.Failsafe;

namespace Quorate.Quorum.Service.Failsafe;

/// <summary>The quorum service's failsafe events, 1180 to 1189.</summary>
internal static partial class Log
{
    [LoggerMessage(EventId = 1180, Level = LogLevel.Warning,
        Message = "Failsafe is active on this replica: {Reason}. Running services continue while a majority of the replicas extends "
            + "their leases; commands, and takeovers without a successor, need the database")]
    public static partial void FailsafeActive(this ILogger logger, string reason);

    [LoggerMessage(EventId = 1181, Level = LogLevel.Information,
        Message = "Failsafe has ended on this replica: lease renewals are committed again")]
    public static partial void FailsafeEnded(this ILogger logger);

    [LoggerMessage(EventId = 1182, Level = LogLevel.Warning,
        Message = "The takeover from node {Node} waits for failsafe reports from quorum replicas {Replicas}, which may still extend its "
            + "lease. Start them and restore their database connection, or power the node off and run `quorate fence ack`")]
    public static partial void TakeoverAwaitsReports(this ILogger logger, NodeName node, ReplicaSet replicas);

    [LoggerMessage(EventId = 1183, Level = LogLevel.Error,
        Message = "Failsafe cannot use the state directory: {Reason}. This replica may be unable to extend leases or to report for a "
            + "takeover. Check Quorate:StateDirectory")]
    public static partial void FailsafeStateUnusable(this ILogger logger, string reason);

    [LoggerMessage(EventId = 1184, Level = LogLevel.Error,
        Message = "Cannot complete the startup without the database: {Reason}. This replica keeps extending leases and retries")]
    public static partial void StartupAwaitsDatabase(this ILogger logger, string reason);
}
