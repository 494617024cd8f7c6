using Quorate.Contracts.V1;
using Quorate.Hosting.Json;
using Quorate.Hosting.Telemetry.Tracing;

namespace Quorate.Hosting.Outbox;

/// <summary>Messages that leave if, and only if, the transaction commits.</summary>
public sealed class Outbox
{
    private readonly UnitOfWork _work;
    private readonly TablePrefix _tables;
    private readonly TimeProvider _time;

    internal Outbox(UnitOfWork work, TablePrefix tables, TimeProvider time)
    {
        _work = work;
        _tables = tables;
        _time = time;
    }

    /// <summary>Publishes to everybody who subscribed to <typeparamref name="T"/>.</summary>
    /// <param name="message">What to say.</param>
    /// <param name="orderingKey">Messages of one key are sent in the order they were written; as a rule the service's name.</param>
    public async Task PublishAsync<T>(T message, string orderingKey) where T : class
    {
        await WriteAsync(message, null, orderingKey);
        if (message is CommandAnswered answer)
        {
            await _work.Replies.AnswerAsync(answer);
        }
    }

    /// <summary>Sends to one queue.</summary>
    /// <param name="message">What to say.</param>
    /// <param name="exchangeName">The queue's name without prefix, e.g. <c>scheduler.v1</c>. A queue that does not exist loses it.</param>
    /// <param name="orderingKey">As for publishing.</param>
    public Task SendAsync<T>(T message, string exchangeName, string orderingKey) where T : class =>
        WriteAsync(message, exchangeName, orderingKey);

    /// <summary>Writes messages as part of a batch. Use <see cref="PublishAsync"/> for the result of a command.</summary>
    public void AddTo(SqlBatch batch, IReadOnlyCollection<OutgoingMessage> messages)
    {
        long now = _time.GetUtcNow().ToUnixTimeMilliseconds();
        batch.Insert(
            _tables.Outbox,
            "message_id, message_type, exchange, ordering_key, body, written_at#, trace_parent, trace_state",
            messages.Select(outgoing => new object?[]
            {
                _work.NewMessageId().ToString("D"), MessageTypes.NameOf(outgoing.Message.GetType()), outgoing.Exchange,
                outgoing.OrderingKey, MessageJson.ToStored(outgoing.Message), now, outgoing.Trace ?? Traces.Here, Traces.State,
            }));
    }

    private async Task WriteAsync(object message, string? exchange, string orderingKey)
    {
        SqlBatch batch = new(_work);
        AddTo(batch, [new OutgoingMessage(message, exchange, orderingKey)]);
        await batch.ExecuteAsync(CancellationToken.None);
    }
}
