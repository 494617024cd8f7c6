using Quorate.Contracts.V1;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Outbox;

namespace Quorate.Scheduler.Service.Maintenance;

/// <summary>Receives a command for the roll from the bus.</summary>
internal sealed class RollConsumer<T>(RollCommands commands) : InboxConsumer<T> where T : class, ICommand
{
    public override Task PrepareAsync(T message, Delivery delivery, CancellationToken cancellationToken) =>
        commands.PrepareAsync(message, cancellationToken);

    public override Task HandleAsync(T message, Delivery delivery, UnitOfWork work, CancellationToken cancellationToken) =>
        commands.ExecuteAsync(work, message, cancellationToken);
}
