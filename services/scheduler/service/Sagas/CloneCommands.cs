using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting.Outbox;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Clones;
using Quorate.Scheduler.Core.Placement;
using Quorate.Scheduler.Service.Api;
using Quorate.Scheduler.Service.Configuration;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Sagas;

/// <summary>Carries out a <see cref="CloneCommand"/>. The command and each of its parts have a row.</summary>
internal sealed class CloneCommands(SqlSchedulerStore store, ServiceTransitions transitions, ConfigurationLoader loader, TimeProvider time)
{
    /// <summary>Takes a stored command, and passes it to the first members.</summary>
    public async Task BeginAsync(UnitOfWork work, string requestId, CancellationToken ct)
    {
        await OperationStore.TakeAsync(work, requestId, ct);
        await AdvanceAsync(work, requestId, ct);
    }

    /// <summary>
    /// Takes the next step if all parts have their results. True if the command then waits for the cluster, and not for a part.
    /// </summary>
    public async Task<bool> AdvanceAsync(UnitOfWork work, string requestId, CancellationToken ct)
    {
        (OperationRow? whole, OperationRow[] parts) = await OperationStore.LockWithPartsAsync(work, requestId, ct);
        CommandAnswered[] results = [.. parts.Select(OperationStore.AnswerIn).OfType<CommandAnswered>()];
        if (whole is not { State: OperationRow.Taken } || results.Length < parts.Length)
        {
            return false;
        }

        ISchedulerTransaction transaction = store.Join(work, ct);
        ClusterConfiguration configuration = await loader.InForceAsync(work, ct);
        CloneCommand command =
            new(requestId, new(whole.Service), ServiceCommands.KindOf(whole.Command), whole.Command == ServiceCommands.RestartRolling)
            {
                RequestedAt = DateTimeOffset.FromUnixTimeMilliseconds(whole.RequestedAt),
            };
        PlacementSituation situation = new()
        {
            Configuration = configuration,
            Membership = await transaction.ReadMembershipAsync(),
            Services = [.. (await transaction.ReadScopeAsync(new PlacementScope(configuration).Around([]))).Select(row => row.Record)],
            Attributes = await transaction.ReadAttributesAsync(configuration),
            Now = time.GetUtcNow(),
        };
        (ServiceName[] members, Effect.Answer? result) =
            command.Next(situation, results, DateTimeOffset.FromUnixTimeMilliseconds(parts.Max(part => part.AnsweredAt) ?? 0));
        await (result is null ? Task.CompletedTask : transaction.AnswerAsync(whole, result));
        await (members.Length == 0 ? Task.CompletedTask : PassOnAsync(work, whole, parts.Length, members, ct));
        return result is null && members.Length == 0;
    }

    /// <summary>All members get the command in one transaction, so that the planner can order their operations.</summary>
    private async Task PassOnAsync(UnitOfWork work, OperationRow whole, int earlierParts, ServiceName[] members, CancellationToken ct)
    {
        ISchedulerTransaction transaction = store.Join(work, ct);
        IReadOnlyList<StoredService> rows = await transaction.LockAsync(members);
        List<ServiceSaga> sagas = [];
        foreach ((int index, ServiceName member) in members.Index())
        {
            OperationRow part = new()
            {
                RequestId = $"{whole.Operation}/{earlierParts + index + 1}",
                Operation = Guid.NewGuid().ToString("N"),
                Parent = whole.RequestId,
                Service = member.Value,
                Command = whole.Command == ServiceCommands.RestartRolling ? ServiceCommands.Restart : whole.Command,
                Node = whole.Node,
                Argument = whole.Argument,
                Author = whole.Author,
                ReportedLogin = whole.ReportedLogin,
                State = OperationRow.Accepted,
                RequestedAt = time.GetUtcNow().ToUnixTimeMilliseconds(),
            };
            (object message, string orderingKey) = CommandIntake.MessageOf(await OperationStore.AddAsync(work, part, ct));
            if (rows.FirstOrDefault(row => row.Record.Name == member) is not { } stored)
            {
                // The consumer reports a row that is missing or unreadable.
                await work.Outbox.PublishAsync(message, orderingKey);
                continue;
            }

            sagas.Add(await transitions.DecideAsync(transaction, stored, message));
        }

        await transitions.SaveAsync(transaction, sagas);
    }
}
