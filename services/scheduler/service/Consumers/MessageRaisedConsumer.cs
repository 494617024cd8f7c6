using Quorate.Contracts.V1;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Outbox;
using Quorate.Scheduler.Service.Diagnostics;
using Quorate.Scheduler.Service.Events;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Consumers;

/// <summary>Keeps the numbered messages of all services, for whoever asks afterwards.</summary>
internal sealed class MessageRaisedConsumer(TimeProvider time) : InboxConsumer<MessageRaised>
{
    /// <summary>A node dates its messages by its own clock, but alerts and findings compare the date with the database's.</summary>
    private static readonly TimeSpan NodeSkewMax = TimeSpan.FromMinutes(1);

    public override async Task HandleAsync(MessageRaised message, Delivery delivery, UnitOfWork work, CancellationToken cancellationToken)
    {
        if (message.Run is { } run)
        {
            await AgentRunStore.AddAsync(work, run, cancellationToken);
            message = message with { Run = null };
        }

        if (message.Component is "executor" or "rmtab" && (time.GetUtcNow() - message.At).Duration() > NodeSkewMax)
        {
            message = message with { At = time.GetUtcNow() };
        }

        await MessageStore.AddAsync(work, message, cancellationToken);
        work.Wait = CommitWait.AfterRelease; // A plan needs the same lock to number its events.
        await EventStore.AppendAsync(work, message.At, "message", message.Service, message.Node, message.Text ?? "", message, cancellationToken);
    }
}
