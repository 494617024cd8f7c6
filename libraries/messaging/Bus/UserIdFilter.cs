using System.Diagnostics.CodeAnalysis;
using MassTransit;
using MassTransit.Context;
using MassTransit.Middleware.Rescue;
using RabbitMQ.Client;

namespace Quorate.Hosting.Bus;

/// <summary>
/// Removes the AMQP <c>user_id</c> from a message that is about to be parked. Parking publishes the message again with its properties,
/// and the broker closes the channel of a publisher that names another user.
/// </summary>
internal sealed class UserIdFilter : IFilter<ReceiveContext>, IFilter<ExceptionReceiveContext>
{
    public void Probe(ProbeContext context) => context.CreateScope("user-id");

    public Task Send(ReceiveContext context, IPipe<ReceiveContext> next) => next.Send(WithoutUserId(context) ?? context);

    public Task Send(ExceptionReceiveContext context, IPipe<ExceptionReceiveContext> next) =>
        next.Send(WithoutUserId(context) is { } anonymous ? new RescueExceptionReceiveContext(anonymous, context.Exception) : context);

    private static AnonymousContext? WithoutUserId(ReceiveContext context) =>
        context.TryGetPayload(out RabbitMqBasicConsumeContext? delivered) && delivered.Properties.IsUserIdPresent()
            ? new AnonymousContext(context, delivered)
            : null;

    private sealed class AnonymousContext(ReceiveContext context, RabbitMqBasicConsumeContext delivered)
        : ReceiveContextProxy(context), RabbitMqBasicConsumeContext
    {
        public string Exchange => delivered.Exchange;

        public string? RoutingKey => delivered.RoutingKey;

        public string ConsumerTag => delivered.ConsumerTag;

        public ulong DeliveryTag => delivered.DeliveryTag;

        public IReadOnlyBasicProperties Properties { get; } = new BasicProperties(delivered.Properties) { UserId = null };

        public override bool TryGetPayload<TPayload>([NotNullWhen(true)] out TPayload? payload) where TPayload : class =>
            (payload = this as TPayload) is not null || base.TryGetPayload(out payload);
    }
}
