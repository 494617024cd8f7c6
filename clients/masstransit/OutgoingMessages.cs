using MassTransit;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;

namespace Quorate.Client.MassTransit;

/// <summary>Names the author of each request, and reports the broker's refusals, which MassTransit would retry like an outage.</summary>
internal sealed class OutgoingMessages(string login, string? token) : ISendObserver, IPublishObserver
{
    public Task PreSend<T>(SendContext<T> context) where T : class
    {
        if (context.Message is ICommand or IQuery && context.TryGetPayload(out RabbitMqSendContext? sent))
        {
            (sent.BasicProperties.UserId, sent.Mandatory) = (login, true);
            context.Headers.Set(QueueNames.TokenHeader, context.Message is ICommand ? token : null);
        }

        return Task.CompletedTask;
    }

    public Task PostSend<T>(SendContext<T> context) where T : class => Task.CompletedTask;

    /// <remarks>The new exception has no inner one, because MassTransit's retry policy also matches those.</remarks>
    public Task SendFault<T>(SendContext<T> context, Exception exception) where T : class
    {
        // A refusal closes the channel, and so also fails the messages for other exchanges. Those are retried.
        if (exception.GetBaseException() is not OperationInterruptedException { ShutdownReason: { } reason }
            || !context.TryGetPayload(out RabbitMqSendContext? sent)
            || !reason.ReplyText.Contains($"'{sent.Exchange}'", StringComparison.Ordinal))
        {
            return Task.CompletedTask;
        }

        string refusal = $"the broker refused {typeof(T).Name}: {reason.ReplyText}";
        return reason.ReplyCode switch
        {
            Constants.AccessRefused => throw new AccessDeniedException(
                $"{refusal}; check the role and the bus prefix, and that the cluster's release has this message"),
            Constants.NotFound => throw new RequestRejectedException(
                $"{refusal}; check the virtual host and the bus prefix", reason.ReplyText, isNotFound: true),
            _ => Task.CompletedTask,
        };
    }

    public Task PrePublish<T>(PublishContext<T> context) where T : class => PreSend(context);

    public Task PostPublish<T>(PublishContext<T> context) where T : class => Task.CompletedTask;

    public Task PublishFault<T>(PublishContext<T> context, Exception exception) where T : class => SendFault(context, exception);
}
