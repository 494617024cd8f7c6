using MassTransit;
using Microsoft.Extensions.Logging.Abstractions;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Settings;
using Quorate.Tests.Integration.Engines;
using RabbitMQ.Client;

namespace Quorate.Tests.Integration.Outages;

public sealed class When_a_broker_connection_is_replaced(RealEngines servers) : IClassFixture<RealEngines>
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task An_endpoint_that_has_lost_the_connection_is_stopped()
    {
        Uri broker = new(await servers.RabbitMqAsync());
        await using Wire wire = Wire.To(broker);
        BusSession session = new(
            new QuorateOptions { Bus = wire.Through(broker) }, new AmqpTcpEndpoint("127.0.0.1", wire.Port), NullLoggerFactory.Instance);
        Recorder endpoint = new();
        await session.StartAsync().WaitAsync(Timeout);
        using WatchedEndpoint watched = new($"t{Guid.NewGuid():N}", _ => null, TimeProvider.System);
        await session.Consume(watched.Queue, watched, queue => queue.ConnectReceiveEndpointObserver(endpoint))
            .Ready.WaitAsync(Timeout);

        wire.Cut();
        await Task.WhenAll(session.Failure, endpoint.Disconnected.Task).WaitAsync(Timeout);
        await session.DisposeAsync();

        Assert.True(endpoint.WasStopped);
    }

    private sealed class Recorder : IReceiveEndpointObserver
    {
        public TaskCompletionSource Disconnected { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public bool WasStopped { get; private set; }

        public Task Ready(ReceiveEndpointReady ready) => Task.CompletedTask;

        public Task Stopping(ReceiveEndpointStopping stopping) => Task.FromResult(WasStopped = true);

        public Task Completed(ReceiveEndpointCompleted completed) => Task.FromResult(Disconnected.TrySetResult());

        public Task Faulted(ReceiveEndpointFaulted faulted) => Task.FromResult(Disconnected.TrySetResult());
    }
}
