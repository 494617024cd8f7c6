using Quorate.Hosting.Outbox;

namespace Quorate.Hosting.Bus;

/// <summary>
/// Consumes one type of message exactly once in effect: the inbox mark, what <see cref="HandleAsync"/> writes and what it puts into
/// the outbox are one transaction. A command has no mark but its request id: its consumer looks for that, answers a copy as it answered the
/// first, and refuses what comes too late only if it is new (<see cref="Delivery.IsExpired"/>).
/// </summary>
public abstract class InboxConsumer<T> where T : class
{
    /// <summary>Runs before the transaction, on the same instance, for work that must not hold one open. It must change nothing.</summary>
    public virtual Task PrepareAsync(T message, Delivery delivery, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Handles one message, inside the transaction of <paramref name="work"/>; not called for an event consumed before.</summary>
    public abstract Task HandleAsync(T message, Delivery delivery, UnitOfWork work, CancellationToken cancellationToken);
}
