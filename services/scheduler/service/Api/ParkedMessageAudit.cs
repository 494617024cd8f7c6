using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Hosting.Outbox;
using Quorate.Scheduler.Service.Events;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Api;

/// <summary>Records the replay or removal of parked messages as a command with its author.</summary>
internal sealed class ParkedMessageAudit(UnitOfWorkFactory units, CommandAuthor author, TimeProvider time)
{
    public const string Replay = "replay-parked";
    public const string Drop = "drop-parked";

    private const int MessagesNamedMax = 20;

    /// <summary>Records what was done, if anything. It cannot be cancelled, because the messages have already been moved.</summary>
    public Task RecordAsync(IReadOnlyList<ParkedMessageView> done, bool isReplay) => done.Count == 0
        ? Task.CompletedTask
        : units.Create().RunAsync((work, token) => RecordAsync(work, done, isReplay, token), CancellationToken.None);

    private async Task RecordAsync(UnitOfWork work, IReadOnlyList<ParkedMessageView> done, bool isReplay, CancellationToken ct)
    {
        string id = CommandIntake.NewRequestId();
        string named = string.Join(", ", done.Take(MessagesNamedMax).Select(message => $"{message.Id} ({message.Type}, {message.Queue})"));
        string more = done.Count > MessagesNamedMax ? $" and {done.Count - MessagesNamedMax} more" : "";
        CommandAnswered answer = new()
        {
            RequestId = id,
            Operation = id,
            Command = isReplay ? Replay : Drop,
            Author = author.Of(work),
            Result = ResultCode.Success,
            Code = (int)ResultCode.Success,
            Reasons = [$"{(isReplay ? "replayed" : "dropped")} {named}{more}"],
        };
        DateTimeOffset now = time.GetUtcNow();
        await OperationStore.AddAnsweredAsync(work, answer, now, ct);
        await EventStore.AppendAsync(work, now, "operation", null, null, EventText.Of(answer), answer, ct);
        await work.Outbox.PublishAsync(answer, OperationRow.Cluster);
    }
}
