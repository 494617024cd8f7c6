using Microsoft.Extensions.DependencyInjection;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Outbox;
using Quorate.Hosting.Replies;

namespace Quorate.Hosting;

/// <summary>For a replica without a broker connection. The other replicas send what it writes to the outbox.</summary>
internal static class BuslessServices
{
    /// <summary>Takes the place of <c>AddQuorateBus</c>. Call it after <see cref="QuorateServices.AddQuorateDatabase"/>.</summary>
    public static void Add(IServiceCollection services, string component)
    {
        Type?[] dispatchers = [typeof(OutboxDispatcher), typeof(ReplyDispatcher)];
        foreach (ServiceDescriptor dispatcher in services.Where(service => dispatchers.Contains(service.ImplementationType)).ToList())
        {
            services.Remove(dispatcher);
        }

        AddWithoutOutbox(services, component);
    }

    /// <summary>For a replica that has no database either. It names no type that would bring the bus into a native program.</summary>
    public static void AddWithoutOutbox(IServiceCollection services, string component)
    {
        BusServices.AddTelemetry(services, component);
        services.AddSingleton<IBusSender, NoSender>();
    }

    private sealed class NoSender : IBusSender
    {
        public Task<bool> TryPublishAsync<T>(T message, CancellationToken cancellationToken = default) where T : class =>
            Task.FromResult(false);

        public Task<bool> TrySendAsync<T>(T message, string exchangeName, CancellationToken cancellationToken = default) where T : class =>
            Task.FromResult(false);

        public Task<SendOutcome> AskAsync<T>(T message, string exchangeName, CancellationToken cancellationToken = default)
            where T : class => Task.FromResult(SendOutcome.NoBroker);
    }
}
