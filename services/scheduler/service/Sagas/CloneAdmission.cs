using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting.Outbox;
using Quorate.Model.Clones;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Clones;
using Quorate.Scheduler.Service.Api;
using Quorate.Scheduler.Service.Configuration;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Sagas;

/// <summary>Accepts a bus command for a whole clone, which has no saga of its own.</summary>
internal sealed class CloneAdmission(SqlSchedulerStore store, ConfigurationLoader loader, CloneCommands commands, TimeProvider time)
{
    /// <summary>False if the command names no clone. A known request id keeps its result after the clone is removed.</summary>
    public async Task<bool> TryAcceptAsync(UnitOfWork work, IServiceCommand command, CancellationToken ct)
    {
        if (command.Service.Type != CloneMember.CloneType)
        {
            return false;
        }

        ISchedulerTransaction transaction = store.Join(work, ct);
        CommandKind kind = ServiceCommands.KindOf(ServiceCommands.NameOf(command));
        ServiceName[] members = CloneCommand.Members(await loader.InForceAsync(work, ct), command.Service, kind);
        if (members.Length == 0
            && (!CommandIntake.IsUsable(command.RequestId) || await transaction.FindCommandAsync(command.RequestId) is null))
        {
            return false;
        }

        if (await CommandAdmission.AdmitAsync(transaction, command, work.Delivery is { IsExpired: true }, time.GetUtcNow()) is { } whole)
        {
            await commands.BeginAsync(work, whole.RequestId, ct);
        }

        return true;
    }
}
