using MassTransit;
using MassTransit.RabbitMqTransport;
using Quorate.Hosting.Access;
using Quorate.Hosting.Refusals;

namespace Quorate.Hosting.Bus;

/// <summary>Parks a message that a node has sent in the name of another, or of none.</summary>
internal sealed class SenderCheck(UpgradeGate gate) : IFilter<ConsumeContext>
{
    public void Probe(ProbeContext context) => context.CreateFilterScope("sender");

    public async Task Send(ConsumeContext context, IPipe<ConsumeContext> next)
    {
        // A replay has lost its user_id. It comes through the default exchange, to which no node may write.
        if (context is ConsumeContext<object> { Message: var message }
            && context.ReceiveContext.TryGetPayload(out RabbitMqBasicConsumeContext? delivered) && delivered.Exchange.Length > 0
            && await FindRefusalAsync(message, delivered.Properties.UserId, context.ReceiveContext) is { } refusal)
        {
            throw new ForeignMessageException(refusal);
        }

        await next.Send(context);
    }

    private async ValueTask<string?> FindRefusalAsync(object message, string? user, ReceiveContext context) =>
        user is { Length: > 0 } ? NodeLogins.FindRefusal(user, message)
        : BusTraffic.Find(message.GetType()) is { IsFromNodes: true } route
            && !await gate.IsOpenAsync(context.GetPayload<ChannelContext>().ConnectionContext.Connection)
            ? $"a {route.Message} has no user_id, so any node can have sent it; if a node still runs 0.5.0, upgrade it"
            : null;
}
