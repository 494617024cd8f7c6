using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting.Refusals;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Service.Api;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Sagas;

/// <summary>Ensures that each command is decided once, and in the order of acceptance. The service's row must be locked.</summary>
internal static class CommandAdmission
{
    /// <summary>Returns the locked row of a command that is yet to be taken. Responds to an invalid or completed one.</summary>
    public static async Task<OperationRow?> AdmitAsync(
        ISchedulerTransaction work, IServiceCommand command, bool isExpired, DateTimeOffset now)
    {
        if (!CommandIntake.IsUsable(command.RequestId))
        {
            return await RespondAsync(Invalid(command, ApiInput.RequestIdExpected));
        }
        if (!CommandIntake.IsText(ServiceCommands.ArgumentOf(command) ?? ""))
        {
            return await RespondAsync(Invalid(command, "resource must be a name without control characters"));
        }
        if (ServiceCommands.NodeOf(command) is { } node && !CommandIntake.IsText(node.Value))
        {
            return await RespondAsync(Invalid(command, "node must be a node's name without control characters"));
        }
        if (isExpired && await work.FindCommandAsync(command.RequestId) is null)
        {
            return await RespondAsync(Refusal.Expired(command, command.Service));
        }
        OperationRow row = await work.AddCommandAsync(CommandIntake.RowOf(command, now));
        return !CommandIntake.IsSame(row, command) ? await RespondAsync(Invalid(command, CommandIntake.UsedForAnother(row)))
            : OperationStore.AnswerIn(row) is { } answered ? await RespondAsync(answered)
            : row.State == OperationRow.Taken ? null
            : row;

        async Task<OperationRow?> RespondAsync(CommandAnswered response)
        {
            await work.PublishAsync(response, command.Service.Value);
            return null;
        }
    }

    /// <summary>Returns the commands to decide now, which end with an admitted one.</summary>
    /// <remarks>Earlier commands come first, wherever their messages are: replicas consume a backlog in no particular order.</remarks>
    public static async Task<IReadOnlyList<SagaInput>> TakeThroughAsync(ISchedulerTransaction work, OperationRow last)
    {
        List<SagaInput> taken = [];
        foreach (OperationRow row in (await work.ReadEarlierCommandsAsync(last, CommandIntake.WaitingMax)).Append(last))
        {
            if (await work.TakeCommandAsync(row.RequestId))
            {
                NodeName? target = row.Node is null ? null : new NodeName(row.Node);
                ServiceEvent.CommandReceived received = new(ServiceCommands.KindOf(row.Command), row.RequestId, target)
                {
                    Argument = row.Argument,
                };
                taken.Add(new SagaInput($"{row.Command} {row.RequestId}", received));
            }
        }
        return taken;
    }

    /// <summary>Sends the commands again that may have waited for work which these decisions end.</summary>
    public static async Task ResumeAsync(ISchedulerTransaction work, IEnumerable<ServiceSaga> sagas)
    {
        HashSet<string> free =
        [
            .. sagas.Where(saga => CommandPostponement.IsBusy(saga.Stored.Record) && !CommandPostponement.IsBusy(saga.Record))
                .Select(saga => saga.Record.Name.Value),
        ];
        foreach (OperationRow row in free.Count == 0 ? [] : await work.ReadWaitingCommandsAsync(CommandIntake.WaitingMax))
        {
            if (free.Contains(row.Service) && ServiceCommands.IsKnown(row.Command))
            {
                await work.PublishAsync(CommandIntake.MessageOf(row).Message, row.Service);
            }
        }
    }

    /// <summary>Names no operation, so a stored command with the same id keeps its own result.</summary>
    private static CommandAnswered Invalid(IServiceCommand command, string reason) => new()
    {
        RequestId = command.RequestId,
        Operation = "",
        Service = command.Service,
        Result = ResultCode.Invalid,
        Code = (int)ResultCode.Invalid,
        IsRefused = true,
        Reasons = [reason],
    };
}
