using Quorate.Contracts;
using Quorate.Contracts.Commands;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Hosting.Access;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Outbox;
using Quorate.Hosting.Refusals;
using Quorate.Scheduler.Service.Api;
using Quorate.Scheduler.Service.Maintenance;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Tokens;

/// <summary>Admits one bus command by its API token, and then passes it on like a command from HTTP.</summary>
/// <remarks>The broker knows only exchanges, and cannot limit a user to some services or make it name itself.</remarks>
internal sealed class ResponderCommands(
    ApiAccess access, SharedTokens tokens, ClusterQueries queries, DrainAdmission drains, CommandIntake intake, TimeProvider time,
    ILogger<ResponderCommands> logger)
{
    private CallerView? _caller;
    private CommandAnswered? _refusal;

    public async Task PrepareAsync(ICommand command, Delivery delivery, CancellationToken ct)
    {
        if (delivery.Token is { Length: > 0 } secret && access.Tokens is { } file
            && await tokens.FindAsync(secret, file.Current(logger).Find(secret)) is { } token)
        {
            _caller = new() { Name = token.Name, Role = token.Role, Services = token.Services };
        }

        _refusal = DenialOf(command) is { } denial ? CommandResults.Refusal(command, [denial], ResultCode.Permission) : FaultOf(command);
        if (_refusal is null && command is DrainNode drain)
        {
            await drains.ExamineAsync(drain, ct);
            _refusal = drains.Refusal.Count > 0 ? CommandResults.Refusal(command, drains.Refusal) : null;
        }
    }

    public async Task ExecuteAsync(UnitOfWork work, ICommand command, CancellationToken ct)
    {
        work.Delivery = work.Delivery is { } delivery && _caller is not null ? delivery with { User = _caller.Name } : work.Delivery;
        if ((_refusal ?? await PassOnAsync(work, command, ct)) is { } answer)
        {
            ServiceName? service = (command as IServiceCommand)?.Service;
            await work.Outbox.PublishAsync(answer with { Service = service }, service?.Value ?? OperationRow.Cluster);
        }
    }

    private static NodeName? NodeOf(ICommand command) => command switch
    {
        IServiceCommand ofService => ServiceCommands.NodeOf(ofService),
        DrainNode drain => drain.Node,
        _ => ((UndrainNode)command).Node,
    };

    /// <summary>An operator's token is refused, because this queue passes on only what a responder may do.</summary>
    private string? DenialOf(ICommand command) => _caller is not { Role: ApiRole.Responder }
        ? $"the header {QueueNames.TokenHeader} must have a valid API token of the role responder"
        : CommandAccess.RefusalOf(
            _caller, CommandCatalogue.Of(command), (command as IServiceCommand)?.Service,
            command is RelocateService { IsForced: true } or DrainNode { IsForced: true });

    private CommandAnswered? FaultOf(ICommand command) => command switch
    {
        _ when !CommandIntake.IsUsable(command.RequestId) => CommandResults.Refusal(command, [ApiInput.RequestIdExpected]),
        IServiceCommand { Service: var service } when !queries.IsConfigured(service) =>
            CommandResults.Refusal(command, [$"no service {service} is configured{queries.Suggest(service)}"], ResultCode.NoService),
        IServiceCommand named when !CommandIntake.IsText(ServiceCommands.ArgumentOf(named) ?? "") =>
            CommandResults.Refusal(command, ["resource must be a name without control characters"]),
        _ when NodeOf(command) is { } node && queries.FindNode(node) is null =>
            CommandResults.Refusal(command, [$"no node {node} is configured{queries.Suggest(node)}"], ResultCode.NoNode),
        _ => null,
    };

    /// <summary>Returns the response that is known at once, such as the result of a repeated command.</summary>
    private async Task<CommandAnswered?> PassOnAsync(UnitOfWork work, ICommand command, CancellationToken ct)
    {
        OperationRow wanted = command is IServiceCommand ofService ? CommandIntake.RowOf(ofService, time.GetUtcNow()) : new()
        {
            RequestId = command.RequestId, Command = CommandCatalogue.Of(command).Name, Node = NodeOf(command)?.Value,
            AllowsRestart = command is DrainNode { AllowsRestart: true } ? 1 : 0,
        };
        if (work.Delivery is { IsExpired: true } && await OperationStore.FindAsync(work, command.RequestId, ct) is null)
        {
            return Refusal.Expired(command, null);
        }

        await (command is DrainNode drain ? drains.NoteAsync(work, drain.Node, ct) : Task.CompletedTask);
        return await intake.AcceptAsync(work, wanted, ct) switch
        {
            null => CommandResults.Refusal(command, [CommandIntake.TooManyWait], ResultCode.Again),
            var row when KeyOf(row) != KeyOf(wanted) => CommandResults.Refusal(command, [CommandIntake.UsedForAnother(row)]),
            var row => OperationStore.AnswerIn(row),
        };

        static (string, string, string?, string?) KeyOf(OperationRow row) => (row.Service, row.Command, row.Node, row.Argument);
    }
}
