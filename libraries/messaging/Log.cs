using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Quorate.Contracts.Catalogue;

namespace Quorate.Hosting;

/// <summary>Hosting's own events, 1500 to 1599.</summary>
internal static partial class Log
{
    /// <summary>Ids of events that are written without a logger.</summary>
    public const int NotStartedId = 1541, CertificateNotReloadedId = 1565;

    [LoggerMessage(EventId = 1546, Level = LogLevel.Warning, Message = "Ignoring the unknown setting Quorate:{Name}")]
    public static partial void UnknownSetting(this ILogger logger, string name);

    [LoggerMessage(EventId = 1500, Level = LogLevel.Warning, Message = "Outbox of {Tables} could not be read: {Reason}")]
    public static partial void DispatchFailed(this ILogger logger, string tables, string reason);

    [LoggerMessage(EventId = (int)CatalogueMessage.OutboxMessageParked, EventName = nameof(CatalogueMessage.OutboxMessageParked), Level = LogLevel.Error,
        Message = "#1501: Message {MessageId} ({MessageType}) for {OrderingKey} could not be sent and is parked in {Outbox}: {Why}")]
    public static partial void OutboxMessageParked(this ILogger logger, Guid messageId, string messageType, string orderingKey, string outbox, string? why);

    [LoggerMessage(EventId = 1502, Level = LogLevel.Warning, Message = "Message {MessageId} ({MessageType}) was not sent, attempt {Attempt}: {Reason}")]
    public static partial void SendFailed(this ILogger logger, Guid messageId, string messageType, int attempt, string reason);

    [LoggerMessage(EventId = 1503, Level = LogLevel.Warning,
        Message = "Outbox of {Tables} is paused until the broker is available: {Reason}")]
    public static partial void BusUnavailable(this ILogger logger, string tables, string reason);

    [LoggerMessage(EventId = 1504, Level = LogLevel.Warning,
        Message = "The broker is still unavailable after {Seconds} s; continuing startup and retrying")]
    public static partial void StartedWithoutBus(this ILogger logger, double seconds);

    [LoggerMessage(EventId = 1505, Level = LogLevel.Warning, Message = "The database is unavailable: {Reason}. Retrying for {Seconds} s")]
    public static partial void DatabaseNotReady(this ILogger logger, string reason, double seconds);

    [LoggerMessage(EventId = 1547, Level = LogLevel.Error, Message = "This process waits, and leaves the database unchanged. {Reason}")]
    public static partial void MigrationPostponed(this ILogger logger, string reason);

    [LoggerMessage(EventId = 1506, Level = LogLevel.Information, Message = "The bus is up, {Endpoints} endpoints are connected")]
    public static partial void BusIsUp(this ILogger logger, int endpoints);

    [LoggerMessage(EventId = 1507, Level = LogLevel.Warning, Message = "The broker check has not succeeded for {Seconds} s: {Reason}")]
    public static partial void NoRoundTrip(this ILogger logger, double seconds, string reason);

    [LoggerMessage(EventId = 1508, Level = LogLevel.Warning,
        Message = "Cannot delete queue {Queue}: {Reason}. The queue expires automatically")]
    public static partial void QueueNotRemoved(this ILogger logger, string queue, string reason);

    [LoggerMessage(EventId = 1509, Level = LogLevel.Warning,
        Message = "Parked message {Id} ({Type}) of {Queue} was {What} by an operator; message id {MessageId}")]
    public static partial void ParkedMessageSettled(this ILogger logger, string id, string type, string queue, string what, string messageId);

    [LoggerMessage(EventId = 1510, Level = LogLevel.Warning, Message = "Parked messages could not be counted: {Reason}")]
    public static partial void ParkedNotCounted(this ILogger logger, string reason);

    [LoggerMessage(EventId = 1511, Level = LogLevel.Warning,
        Message = "Queue {Queue} has not been consumed for {Seconds} s although the broker is available; restarting its consumer")]
    public static partial void EndpointStartedAnew(this ILogger logger, string queue, double seconds);

    [LoggerMessage(EventId = 1512, Level = LogLevel.Warning, Message = "Cannot restart the consumer of queue {Queue}: {Reason}. Retrying")]
    public static partial void EndpointNotStarted(this ILogger logger, string queue, string reason);

    [LoggerMessage(EventId = 1514, Level = LogLevel.Warning, Message = "Cannot check the broker's availability: {Reason}. Retrying")]
    public static partial void BrokerNotAsked(this ILogger logger, string reason);

    [LoggerMessage(EventId = 1513, Level = LogLevel.Warning,
        Message = "Cannot send {MessageType} because of an unexpected error: {Reason}")]
    public static partial void NotSent(this ILogger logger, string messageType, string reason);

    [LoggerMessage(EventId = 1515, Level = LogLevel.Warning,
        Message = "Cannot start the broker connection: {Reason}. Retrying in {Seconds} s")]
    public static partial void BusNotStarted(this ILogger logger, string reason, double seconds);

    [LoggerMessage(EventId = 1516, Level = LogLevel.Warning,
        Message = "An invalid message on {Queue} was moved to the error queue: {Reason}. See `quorate queues`")]
    public static partial void MessageRefused(this ILogger logger, string queue, string reason);

    [LoggerMessage(EventId = 1517, Level = LogLevel.Warning,
        Message = "Cannot deliver the response to request {RequestId} to {Queue}: {Reason}")]
    public static partial void ReplyDropped(this ILogger logger, string requestId, string queue, string reason);

    [LoggerMessage(EventId = 1518, Level = LogLevel.Information,
        Message = "Dropped the response to {Query}: reply queue {Queue} no longer exists")]
    public static partial void AskerIsGone(this ILogger logger, string query, string queue);

    [LoggerMessage(EventId = 1519, Level = LogLevel.Warning, Message = "Dropped a message on {Queue}: {Reason}")]
    public static partial void MessageDropped(this ILogger logger, string queue, string reason);

    [LoggerMessage(EventId = 1543, Level = LogLevel.Warning,
        Message = "Ignoring membership or configuration messages from another cluster database, created {CreatedAt:u}. They may be left "
            + "over from an earlier cluster. If they continue, two clusters share this broker's virtual host: give each its own")]
    public static partial void MessageOfAnotherDatabase(this ILogger logger, DateTimeOffset createdAt);

    [LoggerMessage(EventId = 1544, Level = LogLevel.Error,
        Message = "Query {Query} failed with an internal error. This is a defect; report it with this log")]
    public static partial void QueryBroke(this ILogger logger, Exception failure, string query);

    [LoggerMessage(EventId = 1540, Level = LogLevel.Warning,
        Message = "Cannot deliver message {MessageId} ({MessageType}): queue {Queue} does not exist because its consumer is not connected")]
    public static partial void QueueNotThere(this ILogger logger, Guid messageId, string messageType, string queue);

    [LoggerMessage(EventId = 1541, Level = LogLevel.Critical, Message = "This process could not start: {Reason}")]
    public static partial void NotStarted(this ILogger logger, string reason);

    [LoggerMessage(EventId = 1542, Level = LogLevel.Warning,
        Message = "Still not consuming from {Queues}, {Seconds} s after startup: {Reason}")]
    public static partial void QueuesNotOpened(this ILogger logger, string queues, double seconds, string reason);

    [LoggerMessage(EventId = (int)CatalogueMessage.ConfigurationUnreachable, EventName = nameof(CatalogueMessage.ConfigurationUnreachable),
        Level = LogLevel.Critical, Message = "#5: Couldn't connect to ccsd!")]
    public static partial void ConfigurationUnreachable(this ILogger logger);

    [LoggerMessage(EventId = (int)CatalogueMessage.StartupFailed, EventName = nameof(CatalogueMessage.StartupFailed),
        Level = LogLevel.Critical, Message = "#8: Couldn't initialize services")]
    public static partial void StartupFailed(this ILogger logger);

    [LoggerMessage(EventId = (int)CatalogueMessage.ListenerNotOpened, EventName = nameof(CatalogueMessage.ListenerNotOpened),
        Level = LogLevel.Critical, Message = "#10: Couldn't set up listen socket")]
    public static partial void ListenerNotOpened(this ILogger logger);

    [LoggerMessage(EventId = (int)CatalogueMessage.StateListenerNotOpened, EventName = nameof(CatalogueMessage.StateListenerNotOpened),
        Level = LogLevel.Critical, Message = "#11: Couldn't set up VF listen socket")]
    public static partial void StateListenerNotOpened(this ILogger logger);

    [LoggerMessage(EventId = (int)CatalogueMessage.MessageHeaderNotReceived, EventName = nameof(CatalogueMessage.MessageHeaderNotReceived),
        Level = LogLevel.Error, Message = "#37: Error receiving message header")]
    public static partial void MessageHeaderNotReceived(this ILogger logger);

    [LoggerMessage(EventId = (int)CatalogueMessage.MessageMagicInvalid, EventName = nameof(CatalogueMessage.MessageMagicInvalid),
        Level = LogLevel.Error, Message = "#38: Invalid magic: Wanted 0x{Wanted}, got 0x{Got}")]
    public static partial void MessageMagicInvalid(this ILogger logger, string wanted, string got);

    [LoggerMessage(EventId = (int)CatalogueMessage.MessageIncomplete, EventName = nameof(CatalogueMessage.MessageIncomplete),
        Level = LogLevel.Error, Message = "#39: Error receiving entire request")]
    public static partial void MessageIncomplete(this ILogger logger);

    [LoggerMessage(EventId = (int)CatalogueMessage.ActionReplyFailed, EventName = nameof(CatalogueMessage.ActionReplyFailed),
        Level = LogLevel.Error, Message = "#40: Error replying to action request.")]
    public static partial void ActionReplyFailed(this ILogger logger);

    [LoggerMessage(EventId = (int)CatalogueMessage.MessagesParked, EventName = nameof(CatalogueMessage.MessagesParked),
        Level = LogLevel.Error, Message = "#1520: Messages are parked in {Queue}: {Parked}")]
    public static partial void MessagesParked(this ILogger logger, string queue, long parked);

    [LoggerMessage(EventId = (int)CatalogueMessage.ParkedMessagesDropped, EventName = nameof(CatalogueMessage.ParkedMessagesDropped),
        Level = LogLevel.Critical, Message = "#1521: The limit of parked messages for {Queue} is reached, the oldest are dropped")]
    public static partial void ParkedMessagesDropped(this ILogger logger, string queue);

    [LoggerMessage(EventId = 1530, Level = LogLevel.Warning,
        Message = "The API on {Addresses} is open: it needs no token. "
            + "Set Quorate:TokensFile, or listen only on 127.0.0.1")]
    public static partial void ApiIsOpen(this ILogger logger, string addresses);

    [LoggerMessage(EventId = 1531, Level = LogLevel.Information, Message = "Loaded the tokens file {File}: {Count} tokens")]
    public static partial void TokensTaken(this ILogger logger, string file, int count);

    [LoggerMessage(EventId = 1532, Level = LogLevel.Error,
        Message = "Cannot reload the tokens file: {Reason}. The previous tokens remain valid until the file is fixed")]
    public static partial void TokensNotTaken(this ILogger logger, string reason);

    [LoggerMessage(EventId = 1533, Level = LogLevel.Information, Message = "{Method} {Path} requested by {Name}")]
    public static partial void AskedFor(this ILogger logger, string method, PathString path, string name);

    [LoggerMessage(EventId = 1534, Level = LogLevel.Warning, Message = "{Method} {Path} was not permitted to {Name}")]
    public static partial void NotPermitted(this ILogger logger, string method, PathString path, string name);

    [LoggerMessage(EventId = 1560, Level = LogLevel.Information, Message = "Connected to the broker {Host}:{Port}")]
    public static partial void BrokerConnected(this ILogger logger, string host, int port);

    [LoggerMessage(EventId = 1561, Level = LogLevel.Warning,
        Message = "The connection to the broker {Host}:{Port} failed: {Reason}. This process consumes nothing until it has reconnected")]
    public static partial void BrokerConnectionLost(this ILogger logger, string host, int port, string reason);

    [LoggerMessage(EventId = 1562, Level = LogLevel.Warning, Message = "Cannot connect to a broker: {Reason}. Retrying every second")]
    public static partial void BrokerConnectFailed(this ILogger logger, string reason);

    [LoggerMessage(EventId = 1563, Level = LogLevel.Warning, Message = "Unsafe database setting: {Problem}")]
    public static partial void UnsafeDatabaseSetting(this ILogger logger, string problem);

    [LoggerMessage(EventId = 1564, Level = LogLevel.Error, Message = "Startup notification failed: {Reason}")]
    public static partial void NotNotified(this ILogger logger, string reason);

    [LoggerMessage(EventId = 1590, Level = LogLevel.Error, Message = "Stalled: {Reason}")]
    public static partial void WatchdogNotFed(this ILogger logger, string reason);

    [LoggerMessage(EventId = 1570, Level = LogLevel.Warning,
        Message = "The database is unavailable: {Reason}. Commands, and failovers without a successor, wait until a primary responds")]
    public static partial void NoPrimary(this ILogger logger, string reason);

    [LoggerMessage(EventId = 1571, Level = LogLevel.Information, Message = "{Activity} works again after {Seconds:0.0} s")]
    public static partial void OutageEnded(this ILogger logger, string activity, double seconds);

    [LoggerMessage(EventId = 1572, Level = LogLevel.Warning, Message = "A broker operation failed ({Operation}): {Reason}")]
    public static partial void BrokerOperationFailed(this ILogger logger, string operation, string reason);

    [LoggerMessage(EventId = 1573, Level = LogLevel.Warning,
        Message = "The broker does not permit the exchange {Exchange}, so clients cannot use it yet. "
            + "Run quorate node refresh on every server, or repeat quorate broker users")]
    public static partial void ExchangeRefused(this ILogger logger, string exchange);

    [LoggerMessage(EventId = 1574, Level = LogLevel.Warning,
        Message = "A queue has rejected a {MessageType} message, and misses it. The other queues have it. "
            + "To find a full queue, run rabbitmqctl list_queues name messages")]
    public static partial void MessageRejected(this ILogger logger, string messageType);

    [LoggerMessage(EventId = 1545, Level = LogLevel.Debug,
        Message = "A batch of {Count} {MessageType} messages was not committed, so each is consumed separately: {Reason}")]
    public static partial void BatchNotCommitted(this ILogger logger, int count, string messageType, string reason);
}
