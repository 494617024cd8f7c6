using System.Data.Common;
using System.Diagnostics;
using System.Text.Json;
using Dapper;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Quorate.Contracts.Catalogue;
using Quorate.Contracts.V1;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Crashing;
using Quorate.Hosting.Database;
using Quorate.Hosting.Json;
using Quorate.Hosting.Logging;
using Quorate.Hosting.Telemetry;
using Quorate.Hosting.Telemetry.Tracing;
using Quorate.Hosting.Timing;

namespace Quorate.Hosting.Outbox;

/// <summary>
/// Sends what was committed. One dispatcher works at a time over all replicas, so messages of one ordering key leave in their order;
/// a message keeps its id when it is sent again. An unreachable broker costs a row nothing; a row that fails by itself
/// <see cref="AttemptsMax"/> times is parked and raised, and those behind it go on.
/// </summary>
internal sealed class OutboxDispatcher(
    IDatabase database, TablePrefix tables, OutboxSignal signal, BusConnection bus, IEnumerable<IUndeliveredMessages> undelivered, ICrashPoint crash,
    Instruments instruments, Alarm alarm, TimeProvider time, ILogger<OutboxDispatcher> logger) : BackgroundService
{
    public const int AttemptsMax = 5;

    /// <summary>Holds the takeover of 100 services, so that the last operations do not compete with the results of the first.</summary>
    public const int BatchMax = 400;

    private static readonly TimeSpan SendWait = TimeSpan.FromSeconds(3);

    /// <summary>
    /// No send begins after this; with <see cref="SendWait"/> it stays below the server's limit for idle transactions. Like that limit, it
    /// is measured in real time.
    /// </summary>
    private static readonly TimeSpan BatchTime = TimeSpan.FromSeconds(4);

    private readonly DispatchTurn _turn = new(database, bus, tables.Outbox, "is_parked = 0");
    private readonly OutageLog _outage = new(logger, $"Sending from {tables.Outbox}", time);

    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        new DispatchLoop(_turn, signal.Messages, BatchMax, alarm, time, logger).RunAsync(DispatchAsync, CleanAsync, stoppingToken);

    private Task CleanAsync(CancellationToken cancellationToken) =>
        BusTablesCleaning.CleanAsync(database, tables, time.GetUtcNow(), cancellationToken);

    /// <summary>Sends one batch. Returns how many left; null when something waits and another replica has the turn.</summary>
    internal async Task<int?> DispatchAsync(CancellationToken cancellationToken)
    {
        if (!await _turn.IsWorthwhileAsync(cancellationToken))
        {
            return 0;
        }
        await using DatabaseTransaction? work = await _turn.TryTakeAsync(cancellationToken);
        if (work is null)
        {
            return null;
        }
        List<OutboxRow> rows = await SendFirstAsync(work, cancellationToken);
        if (rows.Count > 0 && rows.TrueForAll(static row => row.IsSent))
        {
            _outage.Succeeded();
        }
        await SettleAsync(work, rows);
        await work.CommitAsync(CancellationToken.None);
        await RaiseParkedAsync(rows, cancellationToken);
        await TellUndeliveredAsync(rows, cancellationToken);
        return rows.Count(static row => row.IsSent);
    }

    /// <summary>
    /// Sends from the oldest batch of which any leaves: what waits for one queue that is full, perhaps somebody else's, must not hold up all that
    /// stands behind it.
    /// </summary>
    /// <returns>What was tried.</returns>
    private async Task<List<OutboxRow>> SendFirstAsync(DatabaseTransaction work, CancellationToken cancellationToken)
    {
        long begun = Stopwatch.GetTimestamp();
        List<OutboxRow> tried = [];
        List<OutboxRow> batch = [];
        do
        {
            HashSet<(string, bool)> heldUp = [.. tried.Select(static row => (row.OrderingKey, row.Exchange is null))];
            batch = [.. await work.Connection.QueryAsync<OutboxRow>(
                $"""
                SELECT id, message_id, message_type, exchange, ordering_key, body, attempts, trace_parent, trace_state
                FROM {tables.Outbox}
                WHERE is_parked = 0 AND id > @After ORDER BY id LIMIT {BatchMax}
                """, new { After = batch is [.., { } last] ? last.Id : 0 }, work.Transaction)];
            List<OutboxRow> next = [.. batch.Where(row => !heldUp.Contains((row.OrderingKey, row.Exchange is null)))];
            if (next.Exists(row => !signal.Confirmed.Contains(row.MessageId)))
            {
                await database.AwaitReplicationAsync(work, cancellationToken);
            }
            await Task.WhenAll(next.GroupBy(static row => row.OrderingKey).Select(group => SendInOrderAsync(group, begun, cancellationToken)));
            tried.AddRange(next);
        }
        while (batch.Count == BatchMax && !tried.Exists(static row => row.IsSent) && bus.IsReady
            && Stopwatch.GetElapsedTime(begun) <= BatchTime);
        return tried;
    }

    /// <summary>Whoever wrote the message is long done; its trace goes on here. A message without one begins one when the transport sends it.</summary>
    private static Activity? SpanOf(OutboxRow row) =>
        row.TraceParent is null ? null : Traces.Begin($"outbox {MessageTypes.ShortName(row.MessageType)}", row.TraceParent, row.TraceState);

    private static bool IsParked(OutboxRow row) => row.Failure is not null && row.Attempts + 1 >= AttemptsMax;

    private async Task SendInOrderAsync(IEnumerable<OutboxRow> rows, long begun, CancellationToken cancellationToken)
    {
        bool areEventsBlocked = false;
        foreach (OutboxRow row in rows)
        {
            if (areEventsBlocked && row.Exchange is null)
            {
                continue;
            }
            if (Stopwatch.GetElapsedTime(begun) > BatchTime)
            {
                return;
            }
            try
            {
                Type type = MessageTypes.Find(row.MessageType);
                object message = MessageJson.FromStored(row.Body, type)
                    ?? throw new InvalidOperationException("the stored message is null");
                using (SpanOf(row))
                {
                    row.IsReturned = !await bus.DeliverAsync(message, type, row.MessageId, row.Exchange, SendWait, cancellationToken);
                }
                row.IsSent = true;
                crash.Reached(CrashPoints.Sent, MessageTypes.ShortName(row.MessageType));
            }
            catch (BusUnavailableException failure)
            {
                _outage.Failed(failure).BusUnavailable(tables.Value, failure.Message);
                if (row.Exchange is not null)
                {
                    return;
                }
                // Any subscriber's queue can block a published event. That must not delay an operation for a node.
                areEventsBlocked = true;
            }
            catch (Exception failure) when (failure is not OperationCanceledException)
            {
                row.Failure = $"{failure.GetType().Name}: {failure.Message}";
                logger.SendFailed(row.MessageId, row.MessageType, row.Attempts + 1, row.Failure);
                if (!IsParked(row))
                {
                    return;
                }
            }
        }
    }

    private async Task SettleAsync(DatabaseTransaction work, List<OutboxRow> rows)
    {
        long[] sent = [.. rows.Where(static row => row.IsSent).Select(static row => row.Id)];
        if (sent.Length > 0)
        {
            // This commit need not wait for the disk: if a crash undoes it, the messages are sent again under the same ids.
            await work.Connection.ExecuteAsync(
                database.Dialect.IsPostgreSql
                    ? $"SET LOCAL synchronous_commit = off; DELETE FROM {tables.Outbox} WHERE id = ANY(@sent)"
                    : $"DELETE FROM {tables.Outbox} WHERE id IN @sent",
                new { sent },
                work.Transaction);
        }
        foreach (OutboxRow row in rows.Where(static row => row.Failure is not null))
        {
            await work.Connection.ExecuteAsync(
                $"UPDATE {tables.Outbox} SET attempts = attempts + 1, failure = @Failure, is_parked = @isParked WHERE id = @Id",
                new { row.Failure, isParked = IsParked(row) ? 1 : 0, row.Id }, work.Transaction);
        }
    }

    private async Task RaiseParkedAsync(List<OutboxRow> rows, CancellationToken cancellationToken)
    {
        foreach (OutboxRow row in rows.Where(IsParked))
        {
            const CatalogueMessage Parked = CatalogueMessage.OutboxMessageParked;
            string type = MessageTypes.ShortName(row.MessageType);
            logger.OutboxMessageParked(row.MessageId, type, row.OrderingKey, tables.Outbox, row.Failure);
            instruments.Raised((int)Parked, tables.Value);
            string text = MessageText.Format(Parked, row.MessageId, type, row.OrderingKey, tables.Outbox, row.Failure);
            MessageRaised raised = new() { Number = (int)Parked, Text = text, At = time.GetUtcNow(), Component = tables.Value };
            await bus.TryDeliverAsync(raised, typeof(MessageRaised), null, cancellationToken);
        }
    }

    /// <summary>A queue that is not there is no reason to send again: whoever reads it says so when it is back, and is asked again then.</summary>
    private async Task TellUndeliveredAsync(List<OutboxRow> rows, CancellationToken cancellationToken)
    {
        foreach (OutboxRow row in rows.Where(static row => row.IsReturned).DistinctBy(static row => row.Exchange))
        {
            logger.QueueNotThere(row.MessageId, MessageTypes.ShortName(row.MessageType), row.Exchange!); // what is published is never given back
        }
        List<UndeliveredMessage> messages = [.. rows
            .Where(static row => row.Exchange is not null && (row.IsReturned || row is { Failure: not null, Attempts: 0 }))
            .Select(static row => new UndeliveredMessage(row.MessageType, row.Exchange!, row.Body, row.Failure ?? "there is no such queue"))];
        foreach (IUndeliveredMessages listener in messages.Count > 0 ? undelivered : [])
        {
            await listener.TellAsync(messages, cancellationToken);
        }
    }
}
