using MassTransit;
using MassTransit.RabbitMqTransport;

namespace Quorate.Client.MassTransit;

/// <summary>
/// Lets an endpoint bind to these exchanges without declaring them. Clients may not declare the exchange of an event, because RabbitMQ
/// has one permission for declaring and deleting.
/// </summary>
internal sealed class ExistingExchanges(IReadOnlySet<string> names) : IFilter<ChannelContext>
{
    public void Probe(ProbeContext context) => context.CreateScope("existing-exchanges");

    public async Task Send(ChannelContext context, IPipe<ChannelContext> next)
    {
        using FilteredChannel filtered = new(context, names);
        await next.Send(filtered).ConfigureAwait(false);
    }

    private sealed class FilteredChannel(ChannelContext context, IReadOnlySet<string> existing)
        : ScopeChannelContext(context, CancellationToken.None), ChannelContext
    {
        Task ChannelContext.ExchangeDeclare(
            string exchange, string type, bool durable, bool autoDelete, IDictionary<string, object> arguments,
            CancellationToken cancellationToken) => existing.Contains(exchange)
            ? Task.CompletedTask
            : ExchangeDeclare(exchange, type, durable, autoDelete, arguments, cancellationToken);
    }
}
