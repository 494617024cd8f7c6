using Quorate.Model.Failsafe;

namespace Quorate.Executor.Service.Leases;

/// <summary>The executor's failsafe events, 1371 to 1379.</summary>
internal static partial class FailsafeLog
{
    [LoggerMessage(EventId = 1375, Level = LogLevel.Information, Message = "Failsafe is available with these quorum replicas: {Replicas}")]
    public static partial void FailsafeAvailable(this ILogger logger, ReplicaSet replicas);

    [LoggerMessage(EventId = 1371, Level = LogLevel.Warning,
        Message = "Failsafe is unavailable, so this node's lease expires in a database outage. Check that Quorate:QuorumUrls names the "
            + "quorum replicas, and that each is upgraded, has a state directory and has Quorate:Failsafe on")]
    public static partial void FailsafeUnavailable(this ILogger logger);

    [LoggerMessage(EventId = 1372, Level = LogLevel.Warning,
        Message = "Failsafe is active: the quorum replicas extend this node's lease without the database. Running services continue; "
            + "commands, and recovery without a successor, wait for the database")]
    public static partial void FailsafeActive(this ILogger logger);

    [LoggerMessage(EventId = 1373, Level = LogLevel.Information,
        Message = "Failsafe has ended: the lease is renewed in the database again")]
    public static partial void FailsafeEnded(this ILogger logger);

    [LoggerMessage(EventId = 1374, Level = LogLevel.Error,
        Message = "Failsafe cannot use {Path}: {Reason}. This node cannot set or change its quorum replicas until the file can be written")]
    public static partial void FailsafeFileUnusable(this ILogger logger, string path, string reason);
}
