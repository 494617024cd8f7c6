using MassTransit;
using MassTransit.RabbitMqTransport;
using Quorate.Hosting.Access;

namespace Quorate.Hosting.Bus;

/// <summary>
/// Makes a node use the exchanges of message types without declaring them, because the permission to declare is also that to delete.
/// The import that creates its user creates them too.
/// </summary>
internal sealed class ImportedExchanges(string prefix) : IFilter<ChannelContext>
{
    private readonly HashSet<string> _names = [.. BusTraffic.Routes.Select(route => prefix + route.Message)];

    public static void ApplyToPublishes(IRabbitMqBusFactoryConfigurator bus)
    {
        foreach (BusRoute route in BusTraffic.Routes.Where(static route => route is { IsFromNodes: true, IsSent: false }))
        {
            bus.Publish(EntityNames.ContractOf(route.Message)!, static publish => publish.Exclude = true); // each route is of a contract
        }
    }

    public void Probe(ProbeContext context) => context.CreateScope("imported-exchanges");

    public async Task Send(ChannelContext context, IPipe<ChannelContext> next)
    {
        using FilteredChannel filtered = new(context, _names);
        await next.Send(filtered);
    }

    private sealed class FilteredChannel(ChannelContext context, HashSet<string> imported)
        : ScopeChannelContext(context, CancellationToken.None), ChannelContext
    {
        Task ChannelContext.ExchangeDeclare(
            string exchange, string type, bool durable, bool autoDelete, IDictionary<string, object> arguments,
            CancellationToken cancellationToken) => imported.Contains(exchange)
            ? Task.CompletedTask
            : ExchangeDeclare(exchange, type, durable, autoDelete, arguments, cancellationToken);
    }
}
