using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting.Outbox;
using Quorate.Scheduler.Service.Events;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Api;

/// <summary>Records what a request has done at once, as a command with its author.</summary>
internal sealed class CommandAudit(CommandAuthor author, TimeProvider time)
{
    public async Task<CommandAnswered> RecordAsync(
        UnitOfWork work, string command, string reason, CancellationToken ct, string? requestId = null)
    {
        string id = CommandIntake.RequestIdOf(requestId);
        CommandAnswered answer = new()
        {
            RequestId = id,
            Operation = id,
            Command = command,
            Author = author.Of(work),
            ReportedLogin = author.LoginOf(work),
            Result = ResultCode.Success,
            Code = (int)ResultCode.Success,
            Reasons = [reason],
        };
        DateTimeOffset now = time.GetUtcNow();
        await OperationStore.AddAnsweredAsync(work, answer, now, ct);
        await EventStore.AppendAsync(work, now, "operation", null, null, EventText.Of(answer), answer, ct);
        await work.Outbox.PublishAsync(answer, OperationRow.Cluster);
        return answer;
    }
}
