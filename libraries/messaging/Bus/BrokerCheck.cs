using System.Diagnostics;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using RabbitMQ.Client;

namespace Quorate.Hosting.Bus;

/// <summary>Checks the configured brokers on demand. Callers share a check that is running or recent.</summary>
public sealed class BrokerCheck(BusConnection bus, BusProbe probe, TimeProvider time)
{
    private const string TimedOut = "the connection timed out";

    private static readonly TimeSpan CacheTime = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(3);

    private readonly Lock _lock = new();
    private Task<ComponentView[]>? _check;
    private long _checkedAt;

    /// <summary>The state of each broker, in configured order. Takes at most 3 s.</summary>
    public async Task<IReadOnlyList<ComponentView>> ReadAsync()
    {
        ComponentView[] brokers = bus.IsRabbitMq
            ? MarkSlowLogins(await CheckAllAsync())
            : [new() { Name = "memory", State = ComponentState.Up }];

        // A standby refuses connections.
        brokers = bus.Options.BusNodesAreStandbys && brokers.Any(IsReachable) ? [.. brokers.Where(IsReachable)] : brokers;
        return [.. brokers.Select(broker => broker.State == ComponentState.Up && !probe.IsAlive
            ? broker with { State = ComponentState.Degraded, Detail = "accepts connections, but test messages do not arrive" }
            : broker)];
    }

    private static bool IsReachable(ComponentView broker) => broker.State != ComponentState.Unreachable;

    private static string NameOf(AmqpTcpEndpoint node) => $"{node.HostName}:{node.Port}";

    /// <summary>
    /// A broker that delivers this process's messages is slow if a login times out. All proxies lead to that broker, so their timeouts
    /// then say nothing about them.
    /// </summary>
    private ComponentView[] MarkSlowLogins(ComponentView[] brokers)
    {
        string? connected = probe.IsAlive && bus.Broker is { } node ? NameOf(node) : null;
        if (!brokers.Any(broker => broker.Name == connected && broker.Detail == TimedOut))
        {
            return brokers;
        }

        return [.. brokers.Select(broker => broker switch
        {
            _ when broker.Name == connected =>
                broker with { State = ComponentState.Degraded, Detail = "delivers messages, but a new login timed out" },
            { Detail: TimedOut } when bus.Options.BusNodesAreProxies =>
                broker with { State = ComponentState.Unknown, Detail = "cannot be checked while the active broker is slow" },
            _ => broker,
        })];
    }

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
        ComponentView broker = new() { Name = NameOf(node), State = ComponentState.Up };
        long began = Stopwatch.GetTimestamp();
        try
        {
            await ConnectAsync(factory, node).WaitAsync(ConnectTimeout);
            return broker;
        }
        catch (Exception failure) when (failure is TimeoutException or OperationCanceledException || RabbitMqHost.IsOutage(failure))
        {
            // The library reports a silent broker with several types of exception. A refusal comes much sooner than its timeout.
            Exception cause = failure.GetBaseException();
            bool isTimeout = cause is TimeoutException or OperationCanceledException
                || Stopwatch.GetElapsedTime(began) > factory.HandshakeContinuationTimeout * 0.9;
            return broker with { State = ComponentState.Unreachable, Detail = isTimeout ? TimedOut : cause.Message };
        }
    }

    private static async Task ConnectAsync(ConnectionFactory factory, AmqpTcpEndpoint node)
    {
        await using IConnection connection = await BrokerNodes.ConnectAsync(factory, node, CancellationToken.None);
        await connection.CloseAsync();
    }
}
