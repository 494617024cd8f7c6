using Quorate.Contracts;
using Quorate.Contracts.Views;
using RabbitMQ.Client;

namespace Quorate.Hosting.Bus;

/// <summary>Checks the configured brokers on demand. Callers share a check that is running or recent.</summary>
public sealed class BrokerCheck(BusConnection bus, BusProbe probe, TimeProvider time)
{
    private static readonly TimeSpan CacheTime = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(3);

    private readonly Lock _lock = new();
    private Task<ComponentView[]>? _check;
    private long _checkedAt;

    /// <summary>The state of each broker, in configured order. Takes at most 3 s.</summary>
    public async Task<IReadOnlyList<ComponentView>> ReadAsync()
    {
        ComponentView[] brokers = bus.IsRabbitMq ? await CheckAllAsync() : [new() { Name = "memory", State = ComponentState.Up }];

        // A standby refuses connections.
        brokers = bus.Options.BusNodesAreStandbys && brokers.Any(IsUp) ? [.. brokers.Where(IsUp)] : brokers;
        return [.. brokers.Select(broker => broker.State == ComponentState.Up && !probe.IsAlive
            ? broker with { State = ComponentState.Degraded, Detail = "accepts connections, but test messages do not arrive" }
            : broker)];
    }

    private static bool IsUp(ComponentView broker) => broker.State == ComponentState.Up;

    private Task<ComponentView[]> CheckAllAsync()
    {
        lock (_lock)
        {
            if (_check is null || time.GetElapsedTime(_checkedAt) > CacheTime)
            {
                ConnectionFactory factory = RabbitMqHost.Factory(bus.Options);
                _checkedAt = time.GetTimestamp();
                _check = Task.WhenAll(BrokerNodes.Endpoints(factory, bus.Options).Distinct().Select(node => CheckAsync(factory, node)));
            }
            return _check;
        }
    }

    private static async Task<ComponentView> CheckAsync(ConnectionFactory factory, AmqpTcpEndpoint node)
    {
        ComponentView broker = new() { Name = $"{node.HostName}:{node.Port}", State = ComponentState.Up };
        try
        {
            await ConnectAsync(factory, node).WaitAsync(ConnectTimeout);
            return broker;
        }
        catch (Exception failure) when (failure is TimeoutException or OperationCanceledException || RabbitMqHost.IsOutage(failure))
        {
            Exception cause = failure.GetBaseException();
            string detail = cause is TimeoutException or OperationCanceledException ? "the connection timed out" : cause.Message;
            return broker with { State = ComponentState.Unreachable, Detail = detail };
        }
    }

    private static async Task ConnectAsync(ConnectionFactory factory, AmqpTcpEndpoint node)
    {
        await using IConnection connection = await BrokerNodes.ConnectAsync(factory, node, CancellationToken.None);
        await connection.CloseAsync();
    }
}
