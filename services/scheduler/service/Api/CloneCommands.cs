using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting.Outbox;
using Quorate.Model.Clones;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Api;

/// <summary>Passes a command for a whole clone to its members, and combines their results.</summary>
/// <remarks>The command and each of its parts have a row. The last part's result commits together with the combined one.</remarks>
internal static class CloneCommands
{
    /// <summary>The role and the instances; empty if the name is not that of a clone.</summary>
    public static ServiceName[] Members(ClusterConfiguration configuration, ServiceName name) =>
        Members(configuration, name, CommandKind.Freeze);

    /// <summary>The services that get the command; empty if the name is not that of a clone.</summary>
    /// <remarks>The role follows its instances, so it is left out of the commands that start and stop.</remarks>
    public static ServiceName[] Members(ClusterConfiguration configuration, ServiceName name, CommandKind command)
    {
        if (name.Type != CloneMember.CloneType)
        {
            return [];
        }

        ServiceName[] instances = [.. configuration.InstancesOf(name.Name).Select(instance => instance.Name)];
        ServiceName[] role = configuration.FindService(CloneMember.RoleOf(name.Name)) is { } found ? [found.Name] : [];
        return command switch
        {
            CommandKind.Relocate or CommandKind.Migrate when role.Length > 0 => role,
            CommandKind.Freeze or CommandKind.Unfreeze => [.. role, .. instances],
            _ => instances,
        };
    }

    /// <summary>Takes a stored command for a whole clone, and stores and sends one part for each member.</summary>
    public static async Task SplitAsync(UnitOfWork work, OperationRow whole, ServiceName[] members, CancellationToken ct)
    {
        await OperationStore.TakeAsync(work, whole.RequestId, ct);
        foreach ((int index, ServiceName member) in members.Index())
        {
            OperationRow part = new()
            {
                RequestId = $"{whole.Operation}/{index + 1}",
                Operation = Guid.NewGuid().ToString("N"),
                Parent = whole.RequestId,
                Service = member.Value,
                Command = whole.Command,
                Node = whole.Node,
                Author = whole.Author,
                State = OperationRow.Accepted,
                RequestedAt = whole.RequestedAt,
            };
            (object message, string orderingKey) = CommandIntake.MessageOf(await OperationStore.AddAsync(work, part, ct));
            await work.Outbox.PublishAsync(message, orderingKey);
        }
    }

    /// <summary>The result of a command for a whole clone; null while one of its parts has none.</summary>
    public static async Task<(ServiceName Clone, Effect.Answer Result)?> ResultAsync(
        UnitOfWork work, string requestId, CancellationToken ct)
    {
        (OperationRow? whole, OperationRow[] parts) = await OperationStore.LockWithPartsAsync(work, requestId, ct);
        CommandAnswered[] results = [.. parts.Select(OperationStore.AnswerIn).OfType<CommandAnswered>()];
        return whole is null || results.Length < parts.Length ? null : (new ServiceName(whole.Service), Combine(requestId, results));
    }

    /// <summary>The first failure among the members' results, or else a success, with the reasons of all.</summary>
    private static Effect.Answer Combine(string requestId, CommandAnswered[] results)
    {
        CommandAnswered deciding = Array.Find(results, result => result.Result is not (ResultCode.Success or ResultCode.AlreadyRunning))
            ?? Array.Find(results, result => result.Result == ResultCode.Success) ?? results[0];
        ImmutableArray<string> reasons = results is [var only]
            ? [.. only.Reasons]
            : [.. results.Select(result => $"{result.Service}: {string.Join("; ", result.Reasons)}")];
        return new(requestId, deciding.Result, results.Length == 1 ? deciding.Owner : null, reasons)
        {
            IsRefused = deciding.IsRefused && results.All(result => result.IsRefused || result.Result == ResultCode.AlreadyRunning),
        };
    }
}
