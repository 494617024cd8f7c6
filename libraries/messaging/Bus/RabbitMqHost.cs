using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Threading.Channels;
using MassTransit;
using Quorate.Hosting.Parked;
using Quorate.Hosting.Settings;
using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;

namespace Quorate.Hosting.Bus;

/// <summary>What is particular to RabbitMQ: the connection, the arguments of our queues, what counts as an outage.</summary>
internal static class RabbitMqHost
{
    /// <summary>After so many deliveries without an answer (each one a process that died over it) a message goes to the dead-letter queue.</summary>
    private const int DeliveryLimit = 20;

    /// <summary>Messages that may wait in one queue.</summary>
    private const int LengthMax = 10_000;

    private const string DropOldest = "drop-head";

    /// <summary>How long a hint may wait in its queue. Not derived from a setting: the broker refuses a queue with other arguments than before.</summary>
    public static readonly TimeSpan HintAgeMax = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The longest body that is taken from the broker, in bytes: whatever any broker can hold. A client that is handed a longer one than it takes ends
    /// its connection, and the broker hands it to the next; so it is taken, and refused by itself.
    /// </summary>
    private const uint BodyBytesTaken = 512 * 1024 * 1024;

    private static readonly TimeSpan HeartbeatInterval = TimeSpan.FromSeconds(5);

    /// <summary>For a broker on another machine of a cluster. The client leaves it after two intervals without a frame.</summary>
    private static readonly TimeSpan RemoteHeartbeatInterval = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan ConnectWait = TimeSpan.FromSeconds(5);

    /// <summary>In a cluster, a broker that hangs must not delay the connection to the next one for long.</summary>
    private static readonly TimeSpan ClusterConnectWait = TimeSpan.FromSeconds(2);

    /// <summary>In a cluster, how long the queue of one process outlives its consumer.</summary>
    private static readonly TimeSpan TemporaryExpiry = TimeSpan.FromMinutes(1);

    public static bool IsCluster(QuorateOptions options) =>
        HasOthers(options) && options is { BusNodesAreStandbys: false, BusNodesAreProxies: false };

    /// <summary>True if there is another broker to turn to, in a cluster or as a standby.</summary>
    public static bool HasOthers(QuorateOptions options) => options.BusNodeList().Count > 0;

    /// <summary>Returns the name of the user that will log in.</summary>
    public static string Configure(
        IRabbitMqBusFactoryConfigurator configurator, QuorateOptions options, AmqpTcpEndpoint broker,
        RefreshConnectionFactoryCallback beforeConnect)
    {
        configurator.SendTopology.ConfigureErrorSettings = ParkedBounds.Apply;
        configurator.SendTopology.ConfigureDeadLetterSettings = ParkedBounds.Apply;
        Uri address = new(AddressOf(options));
        string[] user = address.UserInfo.Split(':', 2);
        string login = user[0].Length == 0 ? "guest" : Uri.UnescapeDataString(user[0]);
        string virtualHost = Uri.UnescapeDataString(address.AbsolutePath.TrimStart('/'));
        configurator.Host(broker.HostName, (ushort)broker.Port, virtualHost.Length == 0 ? "/" : virtualHost, host =>
        {
            host.Username(login);
            host.Password(user.Length < 2 ? "guest" : Uri.UnescapeDataString(user[1]));
            if (IsEncrypted(address))
            {
                host.UseSsl(ssl =>
                {
                    ssl.ServerName = broker.Ssl.ServerName;
                    // None leaves the version to the system's policy.
                    ssl.Protocol = SslProtocols.None;
                    // The transport takes any certificate otherwise.
                    ssl.EnforcePolicyErrors(
                        SslPolicyErrors.RemoteCertificateChainErrors | SslPolicyErrors.RemoteCertificateNameMismatch | SslPolicyErrors.RemoteCertificateNotAvailable);
                });
            }
            host.PublisherConfirmation = true;
            host.MaxMessageSize(BodyBytesTaken);
            host.Heartbeat(HasOthers(options) && !IsLocal(options, broker) ? RemoteHeartbeatInterval : HeartbeatInterval);
            host.RequestedConnectionTimeout(ConnectWait);
            host.OnRefreshConnectionFactory = beforeConnect;
        });
        return login;
    }

    /// <summary>For a connection beside the transport's. It does not recover by itself.</summary>
    public static ConnectionFactory Factory(QuorateOptions options)
    {
        UriBuilder address = new(AddressOf(options));
        address.Scheme = IsEncrypted(address.Uri) ? "amqps" : "amqp";
        TimeSpan timeout = HasOthers(options) ? ClusterConnectWait : ConnectWait;
        ConnectionFactory factory = new()
        {
            Uri = address.Uri, AutomaticRecoveryEnabled = false, RequestedConnectionTimeout = timeout,
            HandshakeContinuationTimeout = timeout, RequestedHeartbeat = HeartbeatInterval, MaxInboundMessageBodySize = BodyBytesTaken,
        };
        // Said here, since an address alone makes the client accept the certificate of any other host.
        factory.Ssl.ServerName = address.Host;
        factory.Ssl.AcceptablePolicyErrors = SslPolicyErrors.None;
        return factory;
    }

    /// <summary>Connects to whichever broker of the cluster answers.</summary>
    /// <param name="factory">From <see cref="Factory"/>.</param>
    /// <param name="options">Name the other brokers.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public static Task<IConnection> ConnectAsync(ConnectionFactory factory, QuorateOptions options, CancellationToken cancellationToken) =>
        new BrokerNodes(options).ConnectAsync(factory, cancellationToken);

    /// <summary>
    /// A durable, replicated queue: type, delivery limit, length and dead-letter queue are said aloud, not left to the broker's version.
    /// </summary>
    /// <param name="configurator">Of the endpoint.</param>
    /// <param name="queue">Its name with prefix.</param>
    /// <param name="areHints">What waits too long in it is dropped.</param>
    /// <param name="options">May ask for a classic queue for hints, because a quorum queue flushes every message.</param>
    public static void Durable(IRabbitMqReceiveEndpointConfigurator configurator, string queue, bool areHints, QuorateOptions options)
    {
        if (areHints && options.BusHintsAreTransient)
        {
            configurator.SetQueueArgument("x-queue-type", "classic");
        }
        else
        {
            configurator.SetQuorumQueue();
            configurator.SetQueueArgument("x-delivery-limit", DeliveryLimit);
        }

        configurator.SetQueueArgument("x-max-length", LengthMax);
        if (areHints)
        {
            configurator.SetQueueArgument("x-overflow", DropOldest);
            configurator.SetQueueArgument("x-message-ttl", (int)HintAgeMax.TotalMilliseconds);
        }
        else
        {
            // Not taken any more, so it stays in the sender's outbox: back-pressure.
            configurator.SetQueueArgument("x-overflow", "reject-publish");
            configurator.BindDeadLetterQueue($"{queue}_dead", $"{queue}_dead", ParkedBounds.Apply);
        }
    }

    /// <summary>
    /// The queue of one life of a node: it ends with its reader's connection. What was in it is asked again once the reader says that it
    /// made a new one. Not replicated on a single broker: joining nodes make queues all the time, and a quorum queue whose broker loses its power
    /// within half a second after it was made forgets its members, so that whoever publishes to it waits a minute at a time.
    /// </summary>
    public static void OfOneLife(IRabbitMqReceiveEndpointConfigurator configurator, TimeSpan unused)
    {
        configurator.Durable = false;
        configurator.Exclusive = true;
        configurator.QueueExpiration = unused;
        configurator.SetQueueArgument("x-queue-type", "classic");
        configurator.SetQueueArgument("x-max-length", LengthMax);
        // A full queue must not hold up what the same sender has for others.
        configurator.SetQueueArgument("x-overflow", DropOldest);
    }

    /// <summary>A queue that lives as long as this process is connected. Exclusive, for RabbitMQ 4.3 refuses others that are not durable.</summary>
    public static void Temporary(IRabbitMqReceiveEndpointConfigurator configurator)
    {
        configurator.Durable = false;
        configurator.Exclusive = true;
        configurator.AutoDelete = true;
        configurator.SetQueueArgument("x-max-length", LengthMax);
    }

    /// <summary>
    /// Turns the queue of one process or incarnation into a quorum queue that expires; its exchange stays the same. RabbitMQ 4 keeps an
    /// exclusive queue registered while its broker is down, so the consumer could not declare it on another broker.
    /// </summary>
    public static void Replicate(IRabbitMqReceiveEndpointConfigurator configurator, TimeSpan? expiry)
    {
        configurator.SetQuorumQueue();
        configurator.QueueExpiration = expiry ?? TemporaryExpiry;
        configurator.SetQueueArgument("x-delivery-limit", DeliveryLimit);
        // A consumer on a broker that hangs stays registered for a while. The newer consumer must get all messages.
        configurator.ConsumerPriority = (int)(Environment.TickCount64 / 1000);
    }

    /// <summary>
    /// True when the broker is away or does not take it now: no connection, none in time, a channel that closed under it, a queue that is
    /// full. Never the fault of what was to be sent.
    /// </summary>
    public static bool IsOutage(Exception failure) =>
        failure is ConnectionException or TransportException or RabbitMQClientException or ChannelClosedException or IOException
            or SocketException or TimeoutException or ObjectDisposedException;

    /// <summary>A process cannot outlive the machine of its local broker, so frequent heartbeats would only cost CPU time.</summary>
    internal static bool IsLocal(QuorateOptions options, AmqpTcpEndpoint broker) =>
        Factory(options).Endpoint is var first && first.HostName == broker.HostName && first.Port == broker.Port
        && new[] { options.Node, Environment.MachineName, "localhost", "127.0.0.1" }
            .Contains(broker.HostName, StringComparer.OrdinalIgnoreCase);

    /// <summary>The file's address if it differs from the one at the start only in its login.</summary>
    private static string AddressOf(QuorateOptions options) =>
        Uri.TryCreate(SecretFile.TryRead(options.BusFile), UriKind.Absolute, out Uri? current)
            && WithoutLogin(new(current)) == WithoutLogin(new(options.Bus))
            ? current.OriginalString : options.Bus;

    private static string WithoutLogin(UriBuilder address)
    {
        (address.UserName, address.Password) = ("", "");
        return address.ToString();
    }

    private static bool IsEncrypted(Uri address) => address.Scheme == "amqps";
}
