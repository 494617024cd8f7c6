using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Outbox;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Service.Api;
using Quorate.Scheduler.Service.Events;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Consumers;

/// <summary>
/// Stores the answers of the quorum service to orders about nodes and the cluster; our own are stored already. One that was not accepted here came
/// over the bus: it is recorded with its answer, so that the record of who did what is whole.
/// </summary>
internal sealed class ForeignAnswerConsumer(AnswerWaiters waiters, TimeProvider time) : InboxConsumer<CommandAnswered>
{
    public override async Task HandleAsync(CommandAnswered message, Delivery delivery, UnitOfWork work, CancellationToken cancellationToken)
    {
        // One about a service is our own; one without operation refuses a message and answers no accepted command.
        if (message.Service is not null || message.Operation.Length == 0)
        {
            return;
        }
        DateTimeOffset now = time.GetUtcNow();
        Effect.Answer answer = new(message.RequestId, message.Result, message.Owner, [.. message.Reasons]) { IsRefused = message.IsRefused };
        OperationRow? accepted = await OperationStore.AnswerAsync(work, answer, isOfQuorum: true, now, cancellationToken);
        if (accepted is not null || await OperationStore.AddAnsweredAsync(work, message, now, cancellationToken))
        {
            message = accepted is null ? message : message with { Author = accepted.Author, ReportedLogin = accepted.ReportedLogin };
            await work.Replies.AnswerAsync(message);
            await EventStore.AppendAsync(work, now, "operation", null, message.Owner, EventText.Of(message), message, cancellationToken);
            // Whoever began to wait after the announcement, and looked before there was this row, would hear nothing.
            work.OnCommitted(() => waiters.Announce(message));
        }
    }
}
