using MassTransit;
using PublishException = RabbitMQ.Client.Exceptions.PublishException;

namespace Quorate.Hosting.Bus;

/// <summary>
/// Fails a send as soon as the broker rejects it (<c>basic.nack</c>). MassTransit treats a rejection as a connection failure and retries
/// until it is cancelled, so one full queue would look like an outage and delay the messages for all other queues.
/// </summary>
internal sealed class RejectionObserver : ISendObserver, IPublishObserver
{
    /// <summary>Runs one send on a bus that this observer is connected to.</summary>
    /// <param name="send">Passes its send context to the given action.</param>
    /// <param name="cancellationToken">Cancels the send.</param>
    /// <exception cref="PublishException">At least one queue rejected the message.</exception>
    public static async Task SendAsync(Func<Action<SendContext>, CancellationToken, Task> send, CancellationToken cancellationToken)
    {
        using CancellationTokenSource retries = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        TaskCompletionSource<PublishException> rejection = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Task sending = send(context => context.GetOrAddPayload(() => rejection), retries.Token);
        if (await Task.WhenAny(sending, rejection.Task) == rejection.Task)
        {
            await retries.CancelAsync();
            await sending.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw await rejection.Task;
        }
        await sending;
    }

    public Task SendFault<T>(SendContext<T> context, Exception exception) where T : class
    {
        if (exception.InnerException is PublishException { IsReturn: false } rejected
            && context.TryGetPayload(out TaskCompletionSource<PublishException>? rejection))
        {
            rejection.TrySetResult(rejected);
        }
        return Task.CompletedTask;
    }

    public Task PublishFault<T>(PublishContext<T> context, Exception exception) where T : class => SendFault(context, exception);

    public Task PreSend<T>(SendContext<T> context) where T : class => Task.CompletedTask;

    public Task PostSend<T>(SendContext<T> context) where T : class => Task.CompletedTask;

    public Task PrePublish<T>(PublishContext<T> context) where T : class => Task.CompletedTask;

    public Task PostPublish<T>(PublishContext<T> context) where T : class => Task.CompletedTask;
}
