using Quorate.Contracts;
using Quorate.Contracts.Commands;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Outbox;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Service.Api;
using Quorate.Scheduler.Service.Evaluation;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Sagas;

/// <inheritdoc/>
internal sealed class UnexecutedCommands(Simulation simulation, CommandAuthor author, TimeProvider time) : IUnexecutedCommands
{
    public async Task<CommandAnswered> PreviewAsync(IServiceCommand command, CancellationToken cancellation)
    {
        (SimulationView? view, string problem, _) = !CommandCatalogue.Of(command).HasPreview
            ? (null, $"{ServiceCommands.NameOf(command)} has no dry run", false)
            : await simulation.RunAsync(
                new SimulationRequest(null, null, null, null, null)
                {
                    Command = (ServiceCommands.KindOf(ServiceCommands.NameOf(command)), command.Service),
                    Target = ServiceCommands.NodeOf(command),
                },
                cancellation);
        SimulatedAnswerView? answer = view?.Answers is [var first, ..] ? first : null;
        ResultCode result = view is null ? ResultCode.Invalid : answer?.Result ?? ResultCode.Success;
        return new()
        {
            RequestId = command.RequestId,
            Operation = "",
            Service = command.Service,
            Result = result,
            Code = (int)result,
            IsRefused = answer?.IsRefused ?? view is null,
            Owner = view?.Services.FirstOrDefault(service => service.Name == command.Service)?.Node,
            Reasons = view is null ? [problem] : ["dry run: nothing was changed", .. answer?.Reasons ?? []],
        };
    }

    /// <summary>The row gets a request id of its own, because the sender may use its id again.</summary>
    public async Task RecordAsync(UnitOfWork work, IServiceCommand command, CommandAnswered refusal, CancellationToken cancellation)
    {
        if (CommandIntake.IsText($"{command.Service}{ServiceCommands.NodeOf(command)}{ServiceCommands.ArgumentOf(command)}")
            && CommandIntake.IsUsable(command.RequestId))
        {
            OperationRow row = CommandIntake.RowOf(command, time.GetUtcNow());
            (row.RequestId, row.Author) = ($"{command.RequestId} (refused {row.Operation})", author.Of(work));
            await OperationStore.AddAsync(work, row, cancellation);
            Effect.Answer answer = new(row.RequestId, refusal.Result, null, [.. refusal.Reasons]) { IsRefused = true };
            await OperationStore.AnswerAsync(work, answer, isOfQuorum: false, time.GetUtcNow(), cancellation);
        }
    }
}
