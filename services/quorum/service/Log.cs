using Quorate.Contracts.Catalogue;

namespace Quorate.Quorum.Service;

/// <summary>The quorum service's events: #1 of the catalogue, and its own 1100 to 1199.</summary>
internal static partial class Log
{
    [LoggerMessage(EventId = (int)CatalogueMessage.QuorumDissolved, EventName = nameof(CatalogueMessage.QuorumDissolved),
        Level = LogLevel.Critical, Message = "#1: Quorum Dissolved")]
    public static partial void QuorumDissolved(this ILogger logger);

    [LoggerMessage(EventId = 1100, Level = LogLevel.Information,
        Message = "Generation {Generation}: quorate {IsQuorate}, {Votes} votes of {VotesNeeded} needed: {Reason}")]
    public static partial void GenerationChanged(this ILogger logger, long generation, bool isQuorate, int votes, int votesNeeded, string reason);

    [LoggerMessage(EventId = 1101, Level = LogLevel.Information, Message = "Node {Node}, incarnation {Incarnation}, {Change}. {Reason}")]
    public static partial void NodeChanged(this ILogger logger, string node, string incarnation, string change, string reason);

    [LoggerMessage(EventId = 1102, Level = LogLevel.Warning, Message = "Node {Node}, incarnation {Incarnation}, is {State}: {Reason}")]
    public static partial void NodeEnded(this ILogger logger, string node, string incarnation, string state, string reason);

    [LoggerMessage(EventId = 1103, Level = LogLevel.Warning, Message = "Heartbeat of node {Node}, incarnation {Incarnation}, refused: {Reason}")]
    public static partial void HeartbeatRefused(this ILogger logger, string? node, string? incarnation, string reason);

    [LoggerMessage(EventId = 1104, Level = LogLevel.Error,
        Message = "Cannot store {Count} node heartbeats; failure detection is paused on this replica: {Reason}")]
    public static partial void HeartbeatsNotStored(this ILogger logger, int count, string reason);

    [LoggerMessage(EventId = 1105, Level = LogLevel.Error,
        Message = "Cannot write the replica heartbeat to the database; failure detection is paused on this replica: {Reason}")]
    public static partial void TickFailed(this ILogger logger, string reason);

    [LoggerMessage(EventId = (int)CatalogueMessage.ArbiterWentBack, EventName = nameof(CatalogueMessage.ArbiterWentBack),
        Level = LogLevel.Critical, Message = "#1130: The database lost committed data: found {Stored}, expected at least {Highest}")]
    public static partial void ArbiterWentBack(this ILogger logger, string stored, string highest);

    [LoggerMessage(EventId = (int)CatalogueMessage.ArbiterAccepted, EventName = nameof(CatalogueMessage.ArbiterAccepted),
        Level = LogLevel.Warning, Message = "#1131: A database that lost committed data was accepted, era {Era} begins")]
    public static partial void ArbiterAccepted(this ILogger logger, string era);

    [LoggerMessage(EventId = 1106, Level = LogLevel.Warning, Message = "Acceptance of the database by request {RequestId}: {Result}, {Reason}")]
    public static partial void ArbiterAcceptanceOrdered(this ILogger logger, string requestId, string result, string reason);

    [LoggerMessage(EventId = 1107, Level = LogLevel.Error,
        Message = "Cannot save the database position to the state directory: {Reason}. Retrying")]
    public static partial void ArbiterNotWritten(this ILogger logger, string reason);

    [LoggerMessage(EventId = 1108, Level = LogLevel.Warning, Message = "Fence of node {Node} acknowledged by request {RequestId}: {Result}, {Reason}")]
    public static partial void FenceAcknowledged(this ILogger logger, string node, string requestId, string result, string reason);

    [LoggerMessage(EventId = 1112, Level = LogLevel.Warning,
        Message = "Fencing of node {Node} requested ({RequestId}): {Result}, {Reason}")]
    public static partial void FenceOrdered(this ILogger logger, string node, string requestId, string result, string reason);

    [LoggerMessage(EventId = 1113, Level = LogLevel.Warning, Message = "Fencing of node {Node}, incarnation {Incarnation}, begins (claim {Claim}): {Reason}")]
    public static partial void FencingBegins(this ILogger logger, string node, string incarnation, long claim, string reason);

    [LoggerMessage(EventId = 1114, Level = LogLevel.Error,
        Message = "Fencing of node {Node} was interrupted and will resume on this or another replica: {Reason}")]
    public static partial void FencingInterrupted(this ILogger logger, string node, string reason);

    [LoggerMessage(EventId = 1115, Level = LogLevel.Warning,
        Message = "Fencing of node {Node}, incarnation {Incarnation}, stopped on this replica: "
            + "another replica took over, or fencing is no longer permitted")]
    public static partial void FencingNotOurs(this ILogger logger, string node, string incarnation);

    [LoggerMessage(EventId = 1116, Level = LogLevel.Error, Message = "Fencing of node {Node}: round {Round} of {Rounds} failed: {Reason}")]
    public static partial void FencingRoundFailed(this ILogger logger, string node, int round, int rounds, string reason);

    [LoggerMessage(EventId = 1117, Level = LogLevel.Warning, Message = "Fencing of node {Node}: {What}")]
    public static partial void FenceAgentEnded(this ILogger logger, string node, string what);

    [LoggerMessage(EventId = (int)CatalogueMessage.FenceDeviceFailed, EventName = nameof(CatalogueMessage.FenceDeviceFailed),
        Level = LogLevel.Error, Message = "#1121: A fence device of node {Node} failed: {Why}")]
    public static partial void FenceDeviceFailed(this ILogger logger, string node, string why);

    [LoggerMessage(EventId = (int)CatalogueMessage.NodeFenced, EventName = nameof(CatalogueMessage.NodeFenced),
        Level = LogLevel.Warning, Message = "#1120: Node {Node} was fenced: {How}")]
    public static partial void NodeFenced(this ILogger logger, string node, string how);

    [LoggerMessage(EventId = (int)CatalogueMessage.FencingFailed, EventName = nameof(CatalogueMessage.FencingFailed),
        Level = LogLevel.Critical, Message = "#1122: Fencing of node {Node} failed, waiting for an administrator: {Why}")]
    public static partial void FencingFailed(this ILogger logger, string node, string why);

    [LoggerMessage(EventId = (int)CatalogueMessage.NodeStaysOff, EventName = nameof(CatalogueMessage.NodeStaysOff),
        Level = LogLevel.Error, Message = "#1123: Node {Node} was fenced and stays off: {Why}")]
    public static partial void NodeStaysOff(this ILogger logger, string node, string why);

    [LoggerMessage(EventId = (int)CatalogueMessage.FenceRefuted, EventName = nameof(CatalogueMessage.FenceRefuted),
        Level = LogLevel.Critical, Message = "#1124: Node {Node} is running although its fence device reported it as off: {What}")]
    public static partial void FenceRefuted(this ILogger logger, string node, string what);

    [LoggerMessage(EventId = (int)CatalogueMessage.AcknowledgementRefuted, EventName = nameof(CatalogueMessage.AcknowledgementRefuted),
        Level = LogLevel.Critical, Message = "#1125: Node {Node} is running although an operator confirmed that it was off: {What}")]
    public static partial void AcknowledgementRefuted(this ILogger logger, string node, string what);

    [LoggerMessage(EventId = 1160, Level = LogLevel.Warning, Message = "Fence device {Device} of node {Node}: {Problem}")]
    public static partial void FenceDeviceCheckFailed(this ILogger logger, string device, string node, string problem);

    [LoggerMessage(EventId = 1161, Level = LogLevel.Information, Message = "Fence device {Device} of node {Node} passes its check again")]
    public static partial void FenceDeviceRecovered(this ILogger logger, string device, string node);

    [LoggerMessage(EventId = 1162, Level = LogLevel.Warning,
        Message = "Cannot store the fence device warnings; status may be out of date until the next check: {Reason}")]
    public static partial void FenceWarningsNotStored(this ILogger logger, string reason);

    [LoggerMessage(EventId = 1163, Level = LogLevel.Warning,
        Message = "Fencing of node {Node} waits, because {Reason}. See quorate doctor")]
    public static partial void FencingNotPermitted(this ILogger logger, string node, string reason);

    [LoggerMessage(EventId = 1164, Level = LogLevel.Warning,
        Message = "Fencing of node {Node} has lost the database or quorum. Verifying it and switching the node on without them")]
    public static partial void FencingFinishesAlone(this ILogger logger, string node);

    [LoggerMessage(EventId = 1165, Level = LogLevel.Warning,
        Message = "Switching node {Node} on: this replica restarted while fencing it, and has no database or no quorum")]
    public static partial void SwitchingOnAfterRestart(this ILogger logger, string node);

    [LoggerMessage(EventId = 1166, Level = LogLevel.Warning,
        Message = "Cannot use switched-off.json in the state directory; a fenced node may stay off after a restart: {Reason}")]
    public static partial void PowerDebtFileFailed(this ILogger logger, string reason);

    [LoggerMessage(EventId = 1118, Level = LogLevel.Warning, Message = "A database statement for fencing failed: {Reason}. Retrying")]
    public static partial void FencingRetried(this ILogger logger, string reason);

    [LoggerMessage(EventId = 1119, Level = LogLevel.Warning, Message = "Refused the command in message {MessageId}: {Fault}")]
    public static partial void OrderUnusable(this ILogger logger, Guid messageId, string fault);

    [LoggerMessage(EventId = 1132, Level = LogLevel.Warning, Message = "Maintenance switched {State} by request {RequestId}")]
    public static partial void MaintenanceOrdered(this ILogger logger, string state, string requestId);

    [LoggerMessage(EventId = 1133, Level = LogLevel.Warning, Message = "Maintenance, request {RequestId}: {Result}, {Reasons}")]
    public static partial void MaintenanceAnswered(this ILogger logger, string requestId, string result, string reasons);

    [LoggerMessage(EventId = 1134, Level = LogLevel.Warning, Message = "Cannot delete expired records: {Reason}. Retrying")]
    public static partial void CleaningFailed(this ILogger logger, string reason);

    [LoggerMessage(EventId = 1109, Level = LogLevel.Debug, Message = "Membership published for {RequestedBy}")]
    public static partial void MembershipRequested(this ILogger logger, string requestedBy);

    [LoggerMessage(EventId = 1110, Level = LogLevel.Error,
        Message = "More than {Bound} heartbeats are queued; dropped one, which its node will retry")]
    public static partial void TooManyHeartbeats(this ILogger logger, int bound);

    [LoggerMessage(EventId = 1111, Level = LogLevel.Debug,
        Message = "Node {Node}, incarnation {Incarnation}: write conflict with another replica, retrying: {Reason}")]
    public static partial void AdmissionRetried(this ILogger logger, string node, string incarnation, string reason);

    [LoggerMessage(EventId = 1137, Level = LogLevel.Error,
        Message = "Ignoring corrupt or invalid configuration version {Version} ({Digest}); the previous version remains active")]
    public static partial void ConfigurationUnusable(this ILogger logger, int version, string digest);

    [LoggerMessage(EventId = 1139, Level = LogLevel.Warning,
        Message = "Ignoring configuration version {Version} ({Digest}), which this database has not stored. It comes from before a restore "
            + "or a forced start. If you need its changes, repeat them with `quorate config apply`")]
    public static partial void ConfigurationOfAnotherHistory(this ILogger logger, int version, string digest);

    [LoggerMessage(EventId = 1138, Level = LogLevel.Warning,
        Message = "Using the stored configuration (version {Stored}), not {File} (version {Offered}). "
            + "Run `quorate config apply` to change it")]
    public static partial void StoredConfigurationUsed(this ILogger logger, int stored, string file, int offered);

    [LoggerMessage(EventId = 1136, Level = LogLevel.Warning, Message = "Request {RequestId}: {Result}, {Reason}")]
    public static partial void RestraintOrdered(this ILogger logger, string requestId, string result, string reason);
}
