namespace Quorate.Quorum.Service.Peers;

/// <summary>The quorum service's events about other replicas and Patroni, 1190 to 1199.</summary>
internal static partial class Log
{
    [LoggerMessage(EventId = 1190, Level = LogLevel.Warning,
        Message = "The database primary at {Address} does not respond to two quorum replicas. Deleted its leader key, so that Patroni "
            + "holds an election now")]
    public static partial void LeaderKeyReleased(this ILogger logger, string address);

    [LoggerMessage(EventId = 1191, Level = LogLevel.Warning,
        Message = "The database primary at {Address} does not respond, and its leader key cannot be deleted yet: {Reason}. Patroni "
            + "holds an election when the key expires at the latest. If the outage lasts longer, run `quorate doctor`")]
    public static partial void LeaderKeyKept(this ILogger logger, string address, string reason);

    [LoggerMessage(EventId = 1192, Level = LogLevel.Warning,
        Message = "Cannot ask a quorum replica what it hears: {Reason}. Takeovers after a database failover take longer, and a witness "
            + "cannot vote")]
    public static partial void PeerRefuses(this ILogger logger, string reason);

    [LoggerMessage(EventId = 1193, Level = LogLevel.Warning,
        Message = "Cannot yet store that a node was fenced: {Reason}. Its services that have no successor wait for that")]
    public static partial void FenceNotRecorded(this ILogger logger, string reason);

    [LoggerMessage(EventId = 1194, Level = LogLevel.Warning,
        Message = "Fencing of node {Node}, incarnation {Incarnation}, begins without waiting for the database: {Reason}")]
    public static partial void VotedFenceBegins(this ILogger logger, string node, string incarnation, string reason);
}
