using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Settings;
using Quorate.Tests.Integration.Engines;
using Quorate.Tests.Integration.Hosting;
using Quorate.Tests.Integration.Support;
using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;

namespace Quorate.Tests.Integration.Outages;

[Trait("Level", "2")]
public sealed class When_a_broker_login_times_out(RealEngines servers) : IClassFixture<RealEngines>
{
    [Theory]
    [InlineData(true, ComponentState.Degraded, ComponentState.Unknown)]
    [InlineData(false, ComponentState.Up, ComponentState.Unreachable)]
    public async Task A_slow_broker_is_told_apart_from_a_silent_proxy(bool isBrokerSlow, string ownState, string otherState)
    {
        Uri broker = new(await servers.RabbitMqAsync());
        await using Wire own = Wire.To(broker);
        await using Wire other = Wire.To(broker);
        other.IgnoresNewConnections = true;
        await using LampHost lamps = await LampHost.StartAsync(new QuorateOptions
        {
            Bus = own.Through(broker),
            BusNodes = $"127.0.0.1:{other.Port}",
            BusNodesAreProxies = true,
            BusPrefix = $"t{Guid.NewGuid():N}"[..9] + ".",
            Database = await servers.NewPostgresDatabaseAsync(),
        });
        BusProbe probe = lamps.Services.GetRequiredService<BusProbe>();
        await Eventually.HoldsAsync("messages arrive", () => probe.IsAlive);

        own.IgnoresNewConnections = isBrokerSlow;
        IReadOnlyList<ComponentView> brokers = await new BrokerCheck(lamps.Bus, probe, TimeProvider.System).ReadAsync();

        Assert.Equal([ownState, otherState], brokers.Select(view => view.State));
    }

    [Fact]
    public async Task A_TLS_handshake_without_a_response_ends()
    {
        using TcpListener silent = new(IPAddress.Loopback, 0);
        silent.Start();
        ConnectionFactory factory = RabbitMqHost.Factory(new QuorateOptions { Bus = $"amqps://user:secret@{silent.LocalEndpoint}/" });

        Task<IConnection> login = BrokerNodes.ConnectAsync(factory, factory.Endpoint, CancellationToken.None);

        await Assert.ThrowsAsync<BrokerUnreachableException>(() => login.WaitAsync(TimeSpan.FromMinutes(1)));
    }
}
