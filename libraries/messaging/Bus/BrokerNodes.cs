using System.Net.Security;
using System.Security.Authentication;
using Quorate.Hosting.Settings;
using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;

namespace Quorate.Hosting.Bus;

/// <summary>The brokers named by <c>Quorate:Bus</c> and <c>Quorate:BusNodes</c>.</summary>
internal sealed class BrokerNodes(QuorateOptions options)
{
    private const int AvailabilityCacheMilliseconds = 2000;

    /// <summary>Bounds a whole login, because the library has no timeout for the TLS handshake.</summary>
    private static readonly TimeSpan LoginMax = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();
    private int _next;
    private Task<bool>? _isAnyDown;
    private long _checkedAt;

    /// <summary>The brokers in configured order. With TLS, each certificate is checked against that broker's own name.</summary>
    public static IReadOnlyList<AmqpTcpEndpoint> Endpoints(ConnectionFactory factory, QuorateOptions options) =>
    [
        factory.Endpoint,
        .. options.BusNodeList().Select(static node => new Uri($"amqp://{node}"))
            .Select(node => Endpoint(factory, node.IdnHost, node.Port > 0 ? node.Port : factory.Endpoint.Port, node.IdnHost)),
    ];

    /// <summary>Connects to the first broker that accepts a connection, starting after the one that was used last.</summary>
    /// <exception cref="BrokerUnreachableException">No broker does.</exception>
    public async Task<IConnection> ConnectAsync(ConnectionFactory factory, CancellationToken cancellationToken)
    {
        IReadOnlyList<AmqpTcpEndpoint> nodes = Endpoints(factory, options);
        for (int attempt = 1; ; attempt++)
        {
            AmqpTcpEndpoint node = nodes[_next];
            _next = (_next + 1) % nodes.Count;
            try
            {
                return await ConnectAsync(factory, node, cancellationToken);
            }
            catch (BrokerUnreachableException) when (attempt < nodes.Count)
            {
                // Try the next broker.
            }
        }
    }

    /// <summary>The next attempt goes to the broker that was used last.</summary>
    public void Repeat() => _next = _next > 0 ? _next - 1 : options.BusNodeList().Count;

    /// <summary>After a working connection to another broker has ended, the next attempt goes to this machine's own.</summary>
    /// <remarks>So it does after any connection to a proxy, which ends them all when another broker becomes active.</remarks>
    public void ReturnFrom(AmqpTcpEndpoint broker)
    {
        if ((options.BusNodesAreProxies || !RabbitMqHost.IsLocal(options, broker))
            && RabbitMqHost.IsLocal(options, RabbitMqHost.Factory(options).Endpoint))
        {
            _next = 0;
        }
    }

    /// <summary>Connects to one broker.</summary>
    /// <exception cref="BrokerUnreachableException">The broker is unavailable, or its certificate or the login is refused.</exception>
    public static async Task<IConnection> ConnectAsync(ConnectionFactory factory, AmqpTcpEndpoint node, CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(LoginMax);
        try
        {
            return await factory.CreateConnectionAsync([node], factory.ClientProvidedName, limit.Token);
        }
        catch (BrokerUnreachableException failure)
            when (failure.GetBaseException() is AuthenticationException && node.Ssl.ServerName != factory.Ssl.ServerName)
        {
            // Earlier releases required the host of Quorate:Bus in every broker's certificate. Those certificates remain valid.
            return await ConnectAsync(factory, Endpoint(factory, node.HostName, node.Port, factory.Ssl.ServerName), cancellationToken);
        }
        catch (OperationCanceledException timeout) when (!cancellationToken.IsCancellationRequested)
        {
            throw new BrokerUnreachableException(timeout);
        }
    }

    /// <summary>True when the brokers form a cluster and at least one of them accepts no connection.</summary>
    public Task<bool> IsAnyDownAsync()
    {
        lock (_lock)
        {
            if (_isAnyDown is null || (_isAnyDown.IsCompleted && Environment.TickCount64 - _checkedAt > AvailabilityCacheMilliseconds))
            {
                _isAnyDown = CheckAsync();
            }
            return _isAnyDown;
        }
    }

    private async Task<bool> CheckAsync()
    {
        try
        {
            ConnectionFactory factory = RabbitMqHost.Factory(options);
            foreach (AmqpTcpEndpoint node in RabbitMqHost.IsCluster(options) ? Endpoints(factory, options) : [])
            {
                await using IConnection connection = await ConnectAsync(factory, node, CancellationToken.None);
            }
            return false;
        }
        catch (Exception failure) when (RabbitMqHost.IsOutage(failure))
        {
            return true;
        }
        finally
        {
            _checkedAt = Environment.TickCount64;
        }
    }

    private static AmqpTcpEndpoint Endpoint(ConnectionFactory factory, string host, int port, string certificateName) => new(
        host, port,
        new SslOption(certificateName, enabled: factory.Ssl.Enabled) { AcceptablePolicyErrors = SslPolicyErrors.None },
        factory.MaxInboundMessageBodySize);
}
