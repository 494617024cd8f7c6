using Microsoft.Extensions.DependencyInjection;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting.Outbox;

namespace Quorate.Hosting.Bus;

/// <summary>Deals with service commands from the bus that do not become an operation.</summary>
internal interface IUnexecutedCommands
{
    Task<CommandAnswered> PreviewAsync(IServiceCommand command, CancellationToken cancellation);

    Task RecordAsync(UnitOfWork work, IServiceCommand command, CommandAnswered refusal, CancellationToken cancellation);
}

/// <summary>Runs a message's handler in its transaction. A dry run never reaches a handler that would not know it for one.</summary>
internal static class CommandHandling
{
    public static async Task RunAsync(
        UnitOfWork unit, object message, IServiceProvider services, Func<UnitOfWork, CancellationToken, Task> handle,
        CancellationToken cancellation)
    {
        IUnexecutedCommands? unexecuted = message is IServiceCommand ? services.GetService<IUnexecutedCommands>() : null;
        if (message is ICommand previewed && unit.Delivery is { Unknown.AskForDryRun: true })
        {
            CommandAnswered preview =
                unexecuted is null ? NoPreview(previewed) : await unexecuted.PreviewAsync((IServiceCommand)message, cancellation);
            await unit.RunAsync((work, _) => work.Replies.AnswerAsync(preview with { DryRun = true }), cancellation);
            return;
        }

        await unit.RunAsync(
            async (work, token) =>
            {
                await handle(work, token);
                if (unexecuted is not null && work.Replies.Refusal is { } refusal)
                {
                    await unexecuted.RecordAsync(work, (IServiceCommand)message, refusal, token);
                }
            },
            cancellation);
    }

    private static CommandAnswered NoPreview(ICommand command) => new()
    {
        RequestId = command.RequestId,
        Operation = "",
        Result = ResultCode.Invalid,
        Code = (int)ResultCode.Invalid,
        IsRefused = true,
        Reasons = [command is ApplyConfiguration ? "write dryRun" : "this command has no dry run on the bus; use GET /api/preview"],
    };
}
