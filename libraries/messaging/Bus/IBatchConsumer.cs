using Quorate.Hosting.Outbox;

namespace Quorate.Hosting.Bus;

/// <summary>Consumes several messages in one transaction, with the same effect as the queue's consumer of single messages.</summary>
internal interface IBatchConsumer<in T>
{
    /// <summary>Runs after all messages were marked in the inbox. If it throws, each message is consumed by itself instead.</summary>
    Task ConsumeAsync(UnitOfWork work, IReadOnlyList<T> messages, CancellationToken cancellationToken);
}
