using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Quorate.Contracts;
using Quorate.Hosting.Access;
using Quorate.Machine.Core.Repair;
using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;

namespace Quorate.Machine.Service.Engines.Broker;

/// <summary>Tests one broker by publishing a message. It keeps its connection between tests.</summary>
internal sealed class BrokerProbe(string server, LocalMachine machine) : IAsyncDisposable
{
    /// <summary>The pause between two tests while there is no alarm. A broker that ends the connection raises one.</summary>
    public static readonly TimeSpan CalmInterval = TimeSpan.FromSeconds(4);

    private const string Queue = BrokerInspection.ProbeQueue;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(1);

    /// <summary>An independent broker has no majority to lose, so most tests spare its disk.</summary>
    private static readonly TimeSpan StoreInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan CalmStoreInterval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan DeclareInterval = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan EchoInterval = TimeSpan.FromSeconds(5);

    /// <summary>Longer than a jumbo frame.</summary>
    private static readonly byte[] EchoBody = new byte[32 * 1024];

    private static readonly Dictionary<string, object?> Arguments = new()
    {
        ["x-queue-type"] = "quorum", ["x-max-length"] = 1, ["x-overflow"] = "drop-head",
    };

    private IConnection? _connection;
    private IChannel? _channel;
    private volatile bool _isBlocked;
    private bool _isIndependent;
    private Moment? _sinceStored;
    private Moment? _sinceDeclared;
    private Moment? _sinceEcho;

    /// <summary>False if no test may wait for the broker's disk.</summary>
    public bool Stores { get; init; } = true;

    /// <summary>Tests the port that clients use, whichever broker is behind it.</summary>
    public bool IsPublic { get; init; }

    /// <summary>The version of the broker that was last connected.</summary>
    public Version? Version { get; private set; }

    /// <summary>Increases with each new connection, which shows a restart between two tests.</summary>
    public int Connections { get; private set; }

    /// <summary>In the last test, the schedulers' queue had no consumer. A queue without a leader looks the same.</summary>
    public bool LacksConsumers { get; private set; }

    public async Task<BrokerState> TestAsync(CancellationToken cancellation, bool countsConsumers = true)
    {
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(Timeout);
        try
        {
            IChannel channel = _channel is { IsOpen: true } ? _channel : await ConnectAsync(limit.Token);
            bool stores = Stores
                && !(_isIndependent && _sinceStored?.Elapsed < (machine.Alarm.IsRaised ? StoreInterval : CalmStoreInterval));
            await channel.BasicPublishAsync("", stores ? Queue : "", mandatory: stores, ReadOnlyMemory<byte>.Empty, limit.Token).AsTask()
                .WaitAsync(limit.Token);
            _sinceStored = stores ? machine.Mark() : _sinceStored;
            await (stores ? TestClassicQueueAsync(channel, limit.Token) : Task.CompletedTask);
            await (server == machine.Node || _sinceEcho?.Elapsed < EchoInterval ? Task.CompletedTask : EchoAsync(channel, limit.Token));

            // A broker that was never active lacks the queue, and each attempt would cost a new connection.
            LacksConsumers = countsConsumers && await CountConsumersAsync(channel, QueueNames.Scheduler, limit.Token) == 0;
            return BrokerState.Works;
        }
        catch (Exception failure) when (IsFailure(failure))
        {
            cancellation.ThrowIfCancellationRequested();
            machine.Alarm.Raise();
            BrokerState state = failure.GetBaseException() is AuthenticationFailureException ? BrokerState.Empty
                : _connection is not { IsOpen: true } ? BrokerState.Down
                : _isBlocked ? BrokerState.Blocked : BrokerState.Stalled;
            await DisposeAsync();
            return state;
        }
    }

    /// <summary>Empties the queues that hold commands. False if that failed, or a consumer may still return messages.</summary>
    public async Task<bool> TryDiscardCommandsAsync(CancellationToken cancellation) =>
        await TryPurgeAsync(BusParty.Scheduler, QueueNames.Scheduler, cancellation)
        && await TryPurgeAsync(BusParty.Quorum, QueueNames.Quorum, cancellation);

    public async ValueTask DisposeAsync()
    {
        IConnection? connection = _connection;
        (_connection, _channel) = (null, null);
        if (connection is not null)
        {
            await CloseAsync(connection).WaitAsync(2 * CloseTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static async Task CloseAsync(IConnection connection)
    {
        await connection.AbortAsync(CloseTimeout);
        await connection.DisposeAsync();
    }

    /// <summary>Null if the queue has not been declared yet, which closes the channel.</summary>
    private static async Task<uint?> CountConsumersAsync(IChannel channel, string queue, CancellationToken cancellation)
    {
        try
        {
            return await channel.ConsumerCountAsync(queue, cancellation).WaitAsync(cancellation);
        }
        catch (OperationInterruptedException failure) when (failure.ShutdownReason?.ReplyCode == Constants.NotFound)
        {
            return null;
        }
    }

    /// <summary>A path may lose large packets alone. The broker returns an unroutable message, which tests both directions.</summary>
    private async Task EchoAsync(IChannel channel, CancellationToken cancellation)
    {
        try
        {
            await channel.BasicPublishAsync("", "", mandatory: true, EchoBody, cancellation).AsTask().WaitAsync(cancellation);
        }
        catch (PublishException returned) when (returned.IsReturn)
        {
            _sinceEcho = machine.Mark();
        }
    }

    private async Task<bool> TryPurgeAsync(BusParty owner, string queue, CancellationToken cancellation)
    {
        try
        {
            await using IConnection connection = await Factory(owner).CreateConnectionAsync(cancellation);
            IChannel channel = await connection.CreateChannelAsync(cancellationToken: cancellation);
            uint? consumers = await CountConsumersAsync(channel, queue, cancellation);
            await (consumers is null ? Task.CompletedTask : channel.QueuePurgeAsync(queue, cancellation));
            return consumers is null or 0;
        }
        catch (Exception failure) when (IsFailure(failure))
        {
            return false;
        }
    }

    private async Task<IChannel> ConnectAsync(CancellationToken cancellation)
    {
        await DisposeAsync();
        (_isBlocked, _isIndependent) = (false, machine.Cluster.HasIndependentBrokers);
        (_sinceStored, _sinceDeclared, _sinceEcho) = (null, null, null);
        IConnection connection = _connection = await Factory(BusParty.Scheduler).CreateConnectionAsync(cancellation);
        Connections++;
        string text = Encoding.UTF8.GetString(connection.ServerProperties?["version"] as byte[] ?? []);
        Version = Version.TryParse(text, out Version? version) ? version : null;
        connection.ConnectionBlockedAsync += (_, _) => Task.FromResult(_isBlocked = true);
        connection.ConnectionShutdownAsync += (_, shutdown) =>
        {
            if (shutdown.Initiator != ShutdownInitiator.Application)
            {
                machine.Alarm.Raise();
            }

            return Task.CompletedTask;
        };
        IChannel channel = await connection.CreateChannelAsync(new(true, publisherConfirmationTrackingEnabled: true), cancellation);
        if (!Stores)
        {
            return _channel = channel;
        }

        await channel.QueueDeclareAsync(
            Queue, durable: true, exclusive: false, autoDelete: false, Arguments, cancellationToken: cancellation);
        return _channel = channel;
    }

    /// <summary>
    /// Clients also use classic queues, whose storage can be damaged on its own. A peer in a cluster is not tested for that, because it can
    /// still provide the replicated queues for a repair.
    /// </summary>
    private async Task TestClassicQueueAsync(IChannel channel, CancellationToken cancellation)
    {
        if ((_isIndependent || server == machine.Node) && !(_sinceDeclared?.Elapsed < DeclareInterval))
        {
            string name = $"{Queue}.{Guid.NewGuid():N}";
            await channel.QueueDeclareAsync(name, cancellationToken: cancellation).WaitAsync(cancellation);
            await channel.QueueDeleteAsync(name, cancellationToken: cancellation).WaitAsync(cancellation);
            _sinceDeclared = machine.Mark();
        }
    }

    /// <summary>An independent broker is reached directly, because the public port leads only to the active one.</summary>
    private ConnectionFactory Factory(BusParty party)
    {
        ClusterRecord cluster = machine.Cluster;
        ConnectionFactory factory = new()
        {
            Uri = new(BrokerAccounts.Url(cluster, party, server)), ClientProvidedName = "quorate repair",
            AutomaticRecoveryEnabled = false, RequestedConnectionTimeout = Timeout, HandshakeContinuationTimeout = Timeout,
            ContinuationTimeout = Timeout,
        };
        factory.HostName = cluster.IsPair ? "127.0.0.1" : factory.HostName;
        factory.Port = cluster.HasIndependentBrokers && !IsPublic ? Ports.AmqpDirect : factory.Port;
        factory.Ssl.ServerName = server;
        factory.Ssl.CertificateValidationCallback = (_, certificate, _, errors) => IsTrusted(certificate, errors);
        return factory;
    }

    private static bool IsFailure(Exception failure) =>
        Failure.IsExpected(failure) || failure is RabbitMQClientException or OperationCanceledException or ObjectDisposedException;

    private bool IsTrusted(X509Certificate? certificate, SslPolicyErrors errors)
    {
        using X509Chain chain = new() { ChainPolicy = Certificates.TrustOnly(machine.Cluster.Authority) };
        return (errors & ~SslPolicyErrors.RemoteCertificateChainErrors) == 0 && certificate is X509Certificate2 presented
            && Certificates.IsOfFounding(presented, machine.Cluster.Founding) && chain.Build(presented);
    }
}
