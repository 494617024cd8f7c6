using Quorate.Contracts;
using Quorate.Contracts.Catalogue;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Agents;

namespace Quorate.Executor.Service;

/// <summary>The executor's own events, 1300 to 1399. Numbered messages of the catalogue go through <see cref="MessageRaiser"/>.</summary>
internal static partial class Log
{
    [LoggerMessage(EventId = 1385, Level = LogLevel.Information, Message = "Node {Node} is unfenced on device {Device}")]
    public static partial void Unfenced(this ILogger logger, string node, string device);

    [LoggerMessage(EventId = 1386, Level = LogLevel.Error,
        Message = "Node {Node} takes no services: {Reason}. Check the device and the <unfence> section; unfencing is retried")]
    public static partial void NotUnfenced(this ILogger logger, string node, string reason);

    [LoggerMessage(EventId = 1387, Level = LogLevel.Warning,
        Message = "Cannot access {File}; a restarted executor repeats the unfencing: {Reason}")]
    public static partial void UnfenceRecordUnavailable(this ILogger logger, string file, string reason);

    [LoggerMessage(EventId = (int)CatalogueMessage.QuorumDissolved, EventName = nameof(CatalogueMessage.QuorumDissolved), Level = LogLevel.Critical, Message = "#1: Quorum Dissolved")]
    public static partial void QuorumDissolved(this ILogger logger);

    [LoggerMessage(EventId = 1300, Level = LogLevel.Information,
        Message = "Node {Node} is incarnation {Incarnation}: {Entries} services in the journal, contained by {Containment}")]
    public static partial void SessionBegins(this ILogger logger, string node, string incarnation, int entries, string containment);

    [LoggerMessage(EventId = 1301, Level = LogLevel.Information,
        Message = "Node {Node} was admitted as incarnation {Incarnation} to the quorum formed in generation {Generation}, "
            + "lease of {TtlMilliseconds} ms")]
    public static partial void Admitted(this ILogger logger, string node, string incarnation, long generation, long ttlMilliseconds);

    [LoggerMessage(EventId = 1302, Level = LogLevel.Warning,
        Message = "No lease granted, heartbeat response {Verdict}: {Reason}{Blocking}")]
    public static partial void NotGranted(this ILogger logger, HeartbeatVerdict verdict, string reason, string blocking);

    [LoggerMessage(EventId = 1303, Level = LogLevel.Warning, Message = "Heartbeats over HTTP are failing: {Problems}")]
    public static partial void HeartbeatUnanswered(this ILogger logger, string problems);

    [LoggerMessage(EventId = 1304, Level = LogLevel.Error, Message = "Ending incarnation {Incarnation}: {Reason}")]
    public static partial void IncarnationGivenUp(this ILogger logger, string incarnation, string reason);

    [LoggerMessage(EventId = 1305, Level = LogLevel.Warning, Message = "The guard ends incarnation {Incarnation}: {Reason}")]
    public static partial void IncarnationEnds(this ILogger logger, string incarnation, string reason);

    [LoggerMessage(EventId = 1306, Level = LogLevel.Error,
        Message = "The guard has not yet verified that the services of incarnation {Incarnation} have stopped: {Reasons}")]
    public static partial void StopUnproven(this ILogger logger, string incarnation, string reasons);

    [LoggerMessage(EventId = 1307, Level = LogLevel.Critical,
        Message = "Lost the connection to the guard; the executor is exiting: {Reason}")]
    public static partial void GuardGone(this ILogger logger, string reason);

    [LoggerMessage(EventId = 1308, Level = LogLevel.Information, Message = "Node {Node} leaves the cluster and stops {Services} services")]
    public static partial void Leaving(this ILogger logger, string node, int services);

    [LoggerMessage(EventId = 1347, Level = LogLevel.Information,
        Message = "Node {Node} is shutting down: moving its {Services} services to other nodes first")]
    public static partial void HandingOver(this ILogger logger, string node, int services);

    [LoggerMessage(EventId = 1349, Level = LogLevel.Error,
        Message = "{Service} is running on {Node} outside cluster control and could not be stopped: {Reason}. Stop it manually")]
    public static partial void StrayNotStopped(this ILogger logger, string service, string node, string reason);

    [LoggerMessage(EventId = 1309, Level = LogLevel.Information,
        Message = "Node {Node} has left: all services of incarnation {Incarnation} are verified stopped")]
    public static partial void Left(this ILogger logger, string node, string incarnation);

    [LoggerMessage(EventId = 1310, Level = LogLevel.Error,
        Message = "Node {Node} is exiting without a verified stop; services may still be running: {Reason}")]
    public static partial void LeftUnproven(this ILogger logger, string node, string reason);

    [LoggerMessage(EventId = 1370, Level = LogLevel.Error,
        Message = "Node {Node} cannot initialize incarnation {Incarnation}; the executor is exiting: {Reason}. Check its state directory")]
    public static partial void SessionNotSetUp(this ILogger logger, string node, string incarnation, string reason);

    [LoggerMessage(EventId = 1320, Level = LogLevel.Warning, Message = "Cannot connect to queue {Queue}: {Reason}. Retrying")]
    public static partial void QueueNotConnected(this ILogger logger, string queue, string reason);

    [LoggerMessage(EventId = 1321, Level = LogLevel.Information, Message = "Receiving operations from {Queue}")]
    public static partial void QueueConnected(this ILogger logger, string queue);

    [LoggerMessage(EventId = 1322, Level = LogLevel.Warning,
        Message = "No messages arrive on queue {Queue} although the broker is available and HTTP heartbeats succeed; reconnecting")]
    public static partial void QueueSilent(this ILogger logger, string queue);

    [LoggerMessage(EventId = 1330, Level = LogLevel.Information, Message = "{Action} of {Service} begins, epoch {Epoch}: {Reason}")]
    public static partial void OperationBegins(this ILogger logger, NodeAction action, string service, long epoch, string reason);

    [LoggerMessage(EventId = 1331, Level = LogLevel.Information, Message = "{Action} of {Service} ended, epoch {Epoch}: {Outcome}. {Detail}")]
    public static partial void OperationEnded(this ILogger logger, NodeAction action, string service, long epoch, OperationOutcome outcome, string detail);

    [LoggerMessage(EventId = 1361, Level = LogLevel.Warning, Message = "{Action} of {Service} is ignored, epoch {Epoch}: {Reason}")]
    public static partial void OperationIgnored(this ILogger logger, NodeAction action, string service, long epoch, string reason);

    [LoggerMessage(EventId = 1332, Level = LogLevel.Warning, Message = "{Action} of {Service} is refused, epoch {Epoch}: {Reason}")]
    public static partial void OperationRefused(this ILogger logger, NodeAction action, string service, long epoch, string reason);

    [LoggerMessage(EventId = 1333, Level = LogLevel.Information,
        Message = "{Service} epoch {Epoch}, attempt {Attempt}: already finished; resending the result")]
    public static partial void OperationRepeated(this ILogger logger, string service, long epoch, int attempt);

    [LoggerMessage(EventId = 1334, Level = LogLevel.Debug, Message = "{Service} epoch {Epoch}, attempt {Attempt}: already in progress")]
    public static partial void OperationBusy(this ILogger logger, string service, long epoch, int attempt);

    [LoggerMessage(EventId = 1335, Level = LogLevel.Warning, Message = "{Service} epoch {Epoch} was left unfinished by an earlier executor: {Detail}")]
    public static partial void OperationResumed(this ILogger logger, string service, long epoch, string detail);

    [LoggerMessage(EventId = 1336, Level = LogLevel.Information,
        Message = "Resuming supervision of {Service}, started by an earlier executor in epoch {Epoch}: {Detail}")]
    public static partial void ServiceAdopted(this ILogger logger, string service, long epoch, string detail);

    [LoggerMessage(EventId = 1337, Level = LogLevel.Warning, Message = "Cannot read the operation record {File}: {Reason}")]
    public static partial void OperationUnreadable(this ILogger logger, string file, string reason);

    [LoggerMessage(EventId = 1338, Level = LogLevel.Error,
        Message = "{Action} of {Service}, epoch {Epoch}: the guard rejected the result: {Reason}")]
    public static partial void FinishRefused(this ILogger logger, NodeAction action, string service, long epoch, string reason);

    [LoggerMessage(EventId = 1339, Level = LogLevel.Error,
        Message = "The result for {Service}, epoch {Epoch}, is reported but cannot be saved: {Reason}. "
            + "Check free space in the executor's state directory")]
    public static partial void AnswerNotKept(this ILogger logger, string service, long epoch, string reason);

    [LoggerMessage(EventId = 1340, Level = LogLevel.Debug, Message = "{Service}: {Resource} {Action}: {End} {ExitCode} after {Milliseconds} ms")]
    public static partial void AgentRan(this ILogger logger, string service, string resource, string action, AgentEnd end, int? exitCode, long milliseconds);

    [LoggerMessage(EventId = 1368, Level = LogLevel.Warning, Message = "Waiting for {Service} to stop, for up to {Seconds} s: {Detail}")]
    public static partial void StopPending(this ILogger logger, string service, long seconds, string detail);

    [LoggerMessage(EventId = 1369, Level = LogLevel.Warning, Message = "{Service} is degraded and keeps running: {Detail}")]
    public static partial void ResourceDegraded(this ILogger logger, string service, string detail);

    [LoggerMessage(EventId = 1341, Level = LogLevel.Warning,
        Message = "{Service}: {Said}. Standard error: {Errors} ({DroppedBytes} bytes dropped)")]
    public static partial void AgentFailed(this ILogger logger, string service, string said, string errors, long droppedBytes);

    [LoggerMessage(EventId = 1342, Level = LogLevel.Warning, Message = "Status check failed for {Service}, epoch {Epoch}: {Detail}")]
    public static partial void StatusFailed(this ILogger logger, string service, long epoch, string detail);

    [LoggerMessage(EventId = 1343, Level = LogLevel.Warning, Message = "{Service}: the check of {Resource} was not run: {Reason}")]
    public static partial void CheckNotRun(this ILogger logger, string service, string resource, string reason);

    [LoggerMessage(EventId = 1344, Level = LogLevel.Warning, Message = "{Service}: status check failure tolerated, {Count} of {Max}")]
    public static partial void FailureTolerated(this ILogger logger, string service, int count, int max);

    [LoggerMessage(EventId = 1345, Level = LogLevel.Warning,
        Message = "{Service}: restarting only {Subtree}, restart {Count} of {Max} (0: unlimited)")]
    public static partial void SubtreeRestarted(this ILogger logger, string service, string subtree, int count, int max);

    [LoggerMessage(EventId = 1346, Level = LogLevel.Error,
        Message = "{Service}: {Subtree} is left stopped; the rest keeps running. "
            + "Restart it with `quorate convalesce {Service}`")]
    public static partial void SubtreeLeftStopped(this ILogger logger, string service, string subtree);

    [LoggerMessage(EventId = 1362, Level = LogLevel.Error,
        Message = "{Service}: cannot stop the failed {Subtree}: {Reason}. "
            + "The service keeps running; the stop is retried when the service stops")]
    public static partial void SubtreeNotStopped(this ILogger logger, string service, string subtree, string reason);

    [LoggerMessage(EventId = 1363, Level = LogLevel.Error,
        Message = "{Service}: an operation failed with an internal error; other services on this node are not affected")]
    public static partial void WorkFailed(this ILogger logger, string service, Exception failure);

    [LoggerMessage(EventId = 1360, Level = LogLevel.Warning, Message = "Node {Node}: the lease loss policy is now {OnLeaseLoss}")]
    public static partial void OnLeaseLossChanged(this ILogger logger, string node, OnLeaseLoss onLeaseLoss);

    [LoggerMessage(EventId = 1364, Level = LogLevel.Warning,
        Message = "{Service}: cannot restore the NFS client list of {Directory}: {Reason}. Exporting anyway")]
    public static partial void ExportNotPrepared(this ILogger logger, string service, string directory, string reason);

    [LoggerMessage(EventId = 1390, Level = LogLevel.Warning,
        Message = "Health check {Check} failed: {Reason}. Services avoid this node until the check passes")]
    public static partial void HealthCheckFailed(this ILogger logger, string check, string reason);

    [LoggerMessage(EventId = 1393, Level = LogLevel.Error,
        Message = "Cannot read or update {File}: {Reason}. Remove the file once this node's services are adopted")]
    public static partial void AdoptionFileFailed(this ILogger logger, string file, string reason);

    [LoggerMessage(EventId = 1391, Level = LogLevel.Information, Message = "Health check {Check} passed")]
    public static partial void HealthCheckPassed(this ILogger logger, string check);

    [LoggerMessage(EventId = 1392, Level = LogLevel.Warning, Message = "Cannot run heuristic {Number}; the run counts as failed: {Reason}")]
    public static partial void HeuristicNotRun(this ILogger logger, int number, string reason);

    [LoggerMessage(EventId = 1351, Level = LogLevel.Error,
        Message = "Cannot read or write the cached configuration {Digest}: {Reason}. Check free space in the executor's state directory")]
    public static partial void ConfigurationNotKept(this ILogger logger, string digest, string reason);

    [LoggerMessage(EventId = 1350, Level = LogLevel.Error, Message = "Configuration version {Version} does not match its digest {Digest} and is dropped")]
    public static partial void ConfigurationDamaged(this ILogger logger, int version, string digest);

    [LoggerMessage(EventId = 1389, Level = LogLevel.Warning, Message = "Cannot start {Unit}, which NFS exports need: {Reason}")]
    public static partial void RmtabNotStarted(this ILogger logger, string unit, string reason);
}
