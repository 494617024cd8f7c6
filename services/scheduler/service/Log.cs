using Quorate.Contracts;

namespace Quorate.Scheduler.Service;

/// <summary>The scheduler's log events, 1200 to 1299. <c>CatalogueLog</c> logs the numbered messages.</summary>
internal static partial class Log
{
    [LoggerMessage(EventId = 1200, Level = LogLevel.Information, Message = "{Service} epoch {Epoch}: {Reason} ({Cause})")]
    public static partial void DecisionApplied(this ILogger logger, ServiceName service, long epoch, string cause, string reason);

    [LoggerMessage(EventId = 1202, Level = LogLevel.Debug, Message = "{Service}: its successor was reviewed after {Cause}: {Reason}")]
    public static partial void SuccessorReviewed(this ILogger logger, ServiceName service, string cause, string reason);

    [LoggerMessage(EventId = 1201, Level = LogLevel.Debug, Message = "{Service}: no change after {Cause}: {Reason}")]
    public static partial void EventIgnored(this ILogger logger, ServiceName service, string cause, string reason);

    [LoggerMessage(EventId = 1204, Level = LogLevel.Warning,
        Message = "Skipped {Service}, which is parked (quarantined): {Why}. Check where it runs, then run quorate unpark")]
    public static partial void ParkedServiceSkipped(this ILogger logger, ServiceName service, string why);

    [LoggerMessage(EventId = 1205, Level = LogLevel.Warning, Message = "Cannot check operation deadlines; retrying: {Error}")]
    public static partial void TickFailed(this ILogger logger, string error);

    [LoggerMessage(EventId = 1206, Level = LogLevel.Information, Message = "configuration version {Version} of cluster {Cluster}: {Services} services, {Nodes} nodes")]
    public static partial void ConfigurationLoaded(this ILogger logger, int version, string cluster, int services, int nodes);

    [LoggerMessage(EventId = 1207, Level = LogLevel.Warning, Message = "{File}:{Line}: {Severity} {Code}: {Text}")]
    public static partial void ConfigurationProblem(this ILogger logger, string file, int line, string severity, string code, string text);

    [LoggerMessage(EventId = 1208, Level = LogLevel.Information, Message = "membership generation {Generation}: {Quorate}, {Nodes}")]
    public static partial void MembershipStored(this ILogger logger, long generation, string quorate, string nodes);

    [LoggerMessage(EventId = 1293, Level = LogLevel.Warning,
        Message = "Ignoring membership generation {Generation}, which this database has not recorded. It comes from before a restore or "
            + "a forced start. If this continues, restart quorate-quorum on the machines that have returned")]
    public static partial void MembershipOfAnotherHistory(this ILogger logger, long generation);

    [LoggerMessage(EventId = 1209, Level = LogLevel.Warning,
        Message = "the stored configuration (version {Stored}) is used, not {File} (version {Offered}): raise config_version above {Stored} to change it")]
    public static partial void StoredConfigurationIsNewer(this ILogger logger, int stored, string file, int offered);

    [LoggerMessage(EventId = 1225, Level = LogLevel.Error,
        Message = "{File} (version {Offered}) was rejected; version {InForce} remains active: {Objection}. "
            + "Fix the cause, then run quorate config apply {File}")]
    public static partial void ConfigurationFileRefused(this ILogger logger, string file, int offered, int inForce, string objection);

    [LoggerMessage(EventId = 1210, Level = LogLevel.Warning,
        Message = "{Node} requested configuration {Digest}, which is not in the database; request ignored")]
    public static partial void ConfigurationUnknown(this ILogger logger, NodeName node, string digest);

    [LoggerMessage(EventId = 1224, Level = LogLevel.Warning, Message = "{Service} was unparked by an operator; it was parked after: {Why}")]
    public static partial void ServiceUnparked(this ILogger logger, ServiceName service, string why);

    [LoggerMessage(EventId = 1221, Level = LogLevel.Information, Message = "configuration request {Request} {Result}: {Reason}")]
    public static partial void ConfigurationApplied(this ILogger logger, string request, ResultCode result, string reason);

    [LoggerMessage(EventId = 1222, Level = LogLevel.Error,
        Message = "Cannot read stored configuration version {Version}; this scheduler keeps the previous one. "
            + "Upgrade all schedulers to the same release")]
    public static partial void StoredConfigurationUnreadable(this ILogger logger, int version);

    [LoggerMessage(EventId = 1223, Level = LogLevel.Warning,
        Message = "Some services use configuration {Digest}, which is not in the database; restart them to apply changes")]
    public static partial void OldConfigurationUnknown(this ILogger logger, string digest);

    [LoggerMessage(EventId = 1212, Level = LogLevel.Warning, Message = "Cannot complete service placement; retrying: {Error}")]
    public static partial void EvaluationFailed(this ILogger logger, string error);

    [LoggerMessage(EventId = 1226, Level = LogLevel.Error,
        Message = "Placement is paused by an internal error; retrying in {Pause}. This is a defect; keep the log and report it")]
    public static partial void EvaluationBroke(this ILogger logger, Exception failure, TimeSpan pause);

    [LoggerMessage(EventId = 1227, Level = LogLevel.Error,
        Message = "Cannot place {Service} because of an internal error; placement of other services continues. This is a defect; "
            + "keep the log and report it")]
    public static partial void PlanBroke(this ILogger logger, Exception failure, ServiceName service);

    [LoggerMessage(EventId = 1213, Level = LogLevel.Error, Message = "Cannot check the operation deadline of {Service}: {Error}")]
    public static partial void DeadlineSkipped(this ILogger logger, ServiceName service, string error);

    [LoggerMessage(EventId = 1214, Level = LogLevel.Warning,
        Message = "{Service}: cannot process an event ({Step}); it will be retried or dead-lettered: {Error}")]
    public static partial void EventFailed(this ILogger logger, ServiceName service, string step, string error);

    [LoggerMessage(EventId = 1215, Level = LogLevel.Information,
        Message = "{Command} {Subject} (request {RequestId}) was accepted but has no result yet; resending the command")]
    public static partial void CommandSentAgain(this ILogger logger, string command, string subject, string requestId);

    [LoggerMessage(EventId = 1217, Level = LogLevel.Warning,
        Message = "Request {Path} failed with status 503; the database is unavailable: {Error}")]
    public static partial void RequestWithoutDatabase(this ILogger logger, string path, string error);

    [LoggerMessage(EventId = 1216, Level = LogLevel.Warning, Message = "Cannot compare {Service} with a node's inventory: {Error}")]
    public static partial void InventorySkips(this ILogger logger, ServiceName service, string error);

    [LoggerMessage(EventId = 1219, Level = LogLevel.Warning,
        Message = "Cannot process an inventory of {Node}; waiting for the next one: {Error}")]
    public static partial void InventoryDropped(this ILogger logger, NodeName node, string error);

    [LoggerMessage(EventId = 1229, Level = LogLevel.Warning,
        Message = "The quorum service uses configuration version {Quorum}, but the scheduler uses version {Own}. "
            + "Run quorate config apply with config_version {Next} or higher")]
    public static partial void QuorumCountsByAnother(this ILogger logger, int quorum, long own, int next);

    [LoggerMessage(EventId = 1228, Level = LogLevel.Warning,
        Message = "Cannot receive database notifications; events are delayed: {Error}")]
    public static partial void EventsNotHeard(this ILogger logger, string error);

    [LoggerMessage(EventId = 1218, Level = LogLevel.Warning, Message = "Cannot delete old history; retrying in 10 minutes: {Error}")]
    public static partial void CleaningFailed(this ILogger logger, string error);

    [LoggerMessage(EventId = 1240, Level = LogLevel.Warning,
        Message = "Cannot create the SQL views in schema quorate: {Error}. Services and the HTTP API are unaffected. "
            + "If a privilege is missing, run as the database administrator: "
            + "CREATE SCHEMA quorate AUTHORIZATION \"{User}\"; then restart a scheduler (docs/queries.md)")]
    public static partial void ViewsNotMade(this ILogger logger, string error, string user);

    [LoggerMessage(EventId = 1241, Level = LogLevel.Information,
        Message = "No privilege to create the role quorate_reader. To allow SQL read access, run as the database administrator: "
            + "CREATE ROLE quorate_reader NOLOGIN; then restart a scheduler (docs/queries.md)")]
    public static partial void ReaderRoleMissing(this ILogger logger);

    [LoggerMessage(EventId = 1242, Level = LogLevel.Information, Message = "Cannot check the sessions of SQL readers: {Error}")]
    public static partial void ReadersNotLimited(this ILogger logger, string error);
}
