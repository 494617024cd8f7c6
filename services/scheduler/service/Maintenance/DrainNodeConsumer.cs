using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Outbox;
using Quorate.Scheduler.Service.Api;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Maintenance;

/// <summary>
/// Examines a drain that a program has published. The quorum service gets the same message, and waits for the copy that is passed on
/// here. It responds itself to a command that is invalid, expired or forced.
/// </summary>
internal sealed class DrainNodeConsumer(DrainAdmission admission, CommandIntake intake, ClusterQueries queries) : InboxConsumer<DrainNode>
{
    public override Task PrepareAsync(DrainNode message, Delivery delivery, CancellationToken cancellationToken) =>
        IsOfProgram(message, delivery) ? admission.ExamineAsync(message, cancellationToken) : Task.CompletedTask;

    public override async Task HandleAsync(DrainNode message, Delivery delivery, UnitOfWork work, CancellationToken cancellationToken)
    {
        if (admission.Refusal.Count > 0)
        {
            await work.Outbox.PublishAsync(CommandResults.Refusal(message, admission.Refusal), message.Node.Value);
            return;
        }

        // Any other response comes from the quorum service.
        work.Replies.Expect(message.RequestId, asking: null);
        if (!IsOfProgram(message, delivery))
        {
            return;
        }

        await admission.NoteAsync(work, message.Node, cancellationToken);
        if (message.IsForced != true)
        {
            OperationRow order = new()
            {
                RequestId = message.RequestId, Command = OrderName.Drain, Node = message.Node.Value, Author = delivery.User,
                AllowsRestart = message.AllowsRestart == true ? 1 : 0,
            };
            await intake.PublishAsync(work, order, cancellationToken);
        }
    }

    private bool IsOfProgram(DrainNode message, Delivery delivery) => delivery is { IsFromProgram: true, IsExpired: false }
        && CommandIntake.IsUsable(message.RequestId) && message.Node.Value is not null && queries.FindNode(message.Node) is not null;
}
