using System.Collections.Frozen;
using MassTransit;
using Quorate.Client.Bus;
using Quorate.Contracts;
using Quorate.Contracts.V1;

namespace Quorate.Client.MassTransit;

/// <summary>Makes a bus use the cluster's exchanges without declaring them, and keep everything else under its own prefix.</summary>
internal sealed class ClusterTopology(IEntityNameFormatter defaults, string busPrefix, string ownPrefix, bool isResponder)
    : IEntityNameFormatter, IEndpointConfigurationObserver
{
    private static readonly FrozenSet<Type> Messages = typeof(ICommand).Assembly.GetExportedTypes()
        .Where(type => type.Namespace == typeof(ICommand).Namespace && !type.IsValueType).ToFrozenSet();

    public static void Configure(IRabbitMqBusFactoryConfigurator bus, string busPrefix, string ownPrefix, bool isResponder)
    {
        ClusterTopology topology = new(bus.MessageTopology.EntityNameFormatter, busPrefix, ownPrefix, isResponder);
        bus.MessageTopology.SetEntityNameFormatter(topology);
        bus.ConnectEndpointConfigurationObserver(topology);
        bus.OverrideDefaultBusEndpointQueueName($"{ownPrefix}{Guid.NewGuid():N}");
        foreach (Type message in Messages.Where(type => type.IsAssignableTo(typeof(ICommand)) || type.IsAssignableTo(typeof(IQuery))))
        {
            bus.Publish(message, static publish => publish.Exclude = true);
        }
    }

    public string FormatEntityName<T>() =>
        isResponder && typeof(T).IsAssignableTo(typeof(ICommand)) ? busPrefix + QueueNames.SchedulerResponders
        : Messages.Contains(typeof(T)) ? busPrefix + typeof(T).Name : ownPrefix + defaults.FormatEntityName<T>();

    public void EndpointConfigured<T>(T configurator) where T : IReceiveEndpointConfigurator
    {
        var endpoint = (IRabbitMqReceiveEndpointConfigurator)configurator;
        // Also for responses: the broker keeps an exclusive queue locked until it notices that the old connection has ended.
        endpoint.SetQuorumQueue();
        foreach ((string name, object? value) in EventQueue.Arguments(isDurable: true))
        {
            endpoint.SetQueueArgument(name, value);
        }

        // A response can arrive twice, or after its request has ended.
        endpoint.DiscardSkippedMessages();
        ExistingExchanges existing = new(Messages.Select(type => busPrefix + type.Name).ToFrozenSet());
        endpoint.ConfigureChannel(pipe => pipe.UseFilter(existing));
    }
}
