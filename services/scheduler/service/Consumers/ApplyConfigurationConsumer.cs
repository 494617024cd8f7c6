using Quorate.Contracts.V1;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Outbox;
using Quorate.Hosting.Refusals;
using Quorate.Scheduler.Service.Api;
using Quorate.Scheduler.Service.Configuration;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Consumers;

/// <summary>Puts a configuration into force that came over the bus.</summary>
internal sealed class ApplyConfigurationConsumer(EditPreview preview, ConfigurationChange change) : InboxConsumer<ApplyConfiguration>
{
    private EditReview? _review;

    public override async Task PrepareAsync(ApplyConfiguration message, Delivery delivery, CancellationToken cancellationToken)
    {
        if (ConfigurationApi.FaultOf(message) is null && !delivery.IsExpired)
        {
            _review = await preview.RunAsync(message, cancellationToken);
        }
    }

    public override async Task HandleAsync(ApplyConfiguration message, Delivery delivery, UnitOfWork work, CancellationToken cancellationToken)
    {
        if (ConfigurationApi.FaultOf(message) is { } fault)
        {
            await work.Outbox.PublishAsync(Refused(message, fault), CommandIntake.Cluster);
            return;
        }
        if (delivery.IsExpired && !await IsKnownAsync(work, message, cancellationToken))
        {
            await work.Outbox.PublishAsync(Refusal.Expired(message, null), CommandIntake.Cluster);
            return;
        }
        if (message.DryRun == true)
        {
            await work.Outbox.PublishAsync(await change.DryRunAsync(work, message, _review, cancellationToken), CommandIntake.Cluster);
            return;
        }
        (OperationRow row, bool isRepeated) = await change.ApplyAsync(work, message, _review, cancellationToken);
        if (row.Command != ConfigurationChange.Command)
        {
            await work.Outbox.PublishAsync(Refused(message, CommandIntake.UsedForAnother(row)), CommandIntake.Cluster);
        }
        else if (isRepeated && OperationStore.AnswerIn(row) is { } answer)
        {
            // Whoever sends it again waits for the answer again.
            await work.Outbox.PublishAsync(ApplyOutcome.AddTo(answer), CommandIntake.Cluster);
        }
    }

    /// <summary>True for a copy of one that came in time. One that is being put into force at this moment is waited for.</summary>
    private static async Task<bool> IsKnownAsync(UnitOfWork work, ApplyConfiguration message, CancellationToken cancellationToken)
    {
        await ConfigurationStore.TakeTurnAsync(work, cancellationToken);
        return await OperationStore.FindAsync(work, message.RequestId, cancellationToken) is not null;
    }

    private static CommandAnswered Refused(ApplyConfiguration message, string reason) =>
        CommandResults.Refusal(message, [reason]) with { Changed = false };
}
