using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;

namespace Quorate.Client.Bus;

/// <summary>Keeps one connection to the first broker that accepts it, and moves to the next broker when that connection fails.</summary>
internal sealed class Brokers : IAsyncDisposable
{
    /// <summary>RabbitMQ.Client ends a connection after two intervals without a frame.</summary>
    private static readonly TimeSpan HeartbeatInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(1);

    private readonly ConnectionFactory[] _factories;
    private readonly TimeSpan _timeout;
    private readonly SemaphoreSlim _turn = new(1, 1);
    private IConnection? _connection;
    private int _current;
    private bool _isDisposed;

    public Brokers(IEnumerable<string> addresses, BusOptions options)
    {
        _timeout = options.RequestTimeout;
        _factories = CreateFactories(addresses, _timeout, options.CertificateAuthority is { } authority ? new(authority) : []);
    }

    /// <summary>The settings of each broker. Without <paramref name="authorities"/>, those of the system are trusted.</summary>
    public static ConnectionFactory[] CreateFactories(
        IEnumerable<string> addresses, TimeSpan timeout, X509Certificate2Collection authorities)
    {
        ArgumentNullException.ThrowIfNull(addresses);
        // The error does not quote the address, which contains a password.
        ConnectionFactory[] factories = [.. addresses.Select(text =>
            Uri.TryCreate(text, UriKind.Absolute, out Uri? address) && address.Scheme is "amqp" or "amqps"
                ? CreateFactory(address, timeout, authorities)
                : throw new ArgumentException("an address is not like amqps://USER:PASSWORD@HOST:PORT", nameof(addresses)))];
        return factories.Length > 0 ? factories : throw new ArgumentException("at least one address is required", nameof(addresses));
    }

    /// <summary>True for the failures of a broker or of the connection to it.</summary>
    public static bool IsFailure(Exception failure, CancellationToken cancellation) =>
        failure is RabbitMQClientException or PublishException or IOException or SocketException or TimeoutException
        || (failure is OperationCanceledException or ObjectDisposedException && !cancellation.IsCancellationRequested);

    /// <summary>
    /// Opens a channel and passes it to <paramref name="use"/> with the login, within the request timeout. The caller closes the channel.
    /// </summary>
    /// <exception cref="QuorateException">The broker failed or refused.</exception>
    public async Task<IChannel> OpenAsync(Func<IChannel, string, CancellationToken, Task> use, CancellationToken cancellation)
    {
        (IConnection connection, ConnectionFactory factory) = await ConnectAsync(cancellation).ConfigureAwait(false);
        using var bound = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        bound.CancelAfter(_timeout);
        IChannel? channel = null;
        try
        {
            CreateChannelOptions confirmed = new(publisherConfirmationsEnabled: true, publisherConfirmationTrackingEnabled: true);
            channel = await connection.CreateChannelAsync(confirmed, bound.Token).ConfigureAwait(false);
            await use(channel, factory.UserName, bound.Token).ConfigureAwait(false);
            return channel;
        }
        catch (Exception failure)
        {
            ShutdownReason? reason = ShutdownReason.Of(failure, channel);
            if (bound.IsCancellationRequested && !cancellation.IsCancellationRequested)
            {
                // The broker hangs, or blocks publishers.
                await AbortAsync(connection).ConfigureAwait(false);
            }

            await CloseAsync(channel).ConfigureAwait(false);
            cancellation.ThrowIfCancellationRequested();
            if (!IsFailure(failure, cancellation))
            {
                throw;
            }

            throw Translate(factory, failure, reason);
        }
    }

    /// <summary>Closes a channel without waiting long for a broker that hangs.</summary>
    public static async Task CloseAsync(IChannel? channel)
    {
        try
        {
            await (channel?.DisposeAsync().AsTask() ?? Task.CompletedTask).WaitAsync(CloseTimeout).ConfigureAwait(false);
        }
        catch (Exception failure) when (IsFailure(failure, CancellationToken.None))
        {
            // The channel ends with its connection.
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _turn.WaitAsync().ConfigureAwait(false);
        try
        {
            _isDisposed = true;
            await DropAsync().ConfigureAwait(false);
        }
        finally
        {
            _turn.Release();
        }
    }

    private async Task<(IConnection, ConnectionFactory)> ConnectAsync(CancellationToken cancellation)
    {
        await _turn.WaitAsync(cancellation).ConfigureAwait(false);
        try
        {
            ObjectDisposedException.ThrowIf(_isDisposed, typeof(QuorateBusClient));
            if (_connection is { IsOpen: false })
            {
                await DropAsync().ConfigureAwait(false);
                _current = (_current + 1) % _factories.Length;
            }

            _connection ??= await ConnectToAnyAsync(cancellation).ConfigureAwait(false);
            return (_connection, _factories[_current]);
        }
        finally
        {
            _turn.Release();
        }
    }

    private async Task<IConnection> ConnectToAnyAsync(CancellationToken cancellation)
    {
        List<QuorateException> failures = [];
        for (; failures.Count < _factories.Length; _current = (_current + 1) % _factories.Length)
        {
            // RabbitMQ.Client has no timeout for the TLS handshake.
            using var bound = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
            bound.CancelAfter(2 * _timeout);
            try
            {
                return await _factories[_current].CreateConnectionAsync(bound.Token).ConfigureAwait(false);
            }
            catch (Exception failure) when (IsFailure(failure, cancellation))
            {
                cancellation.ThrowIfCancellationRequested();
                failures.Add(Translate(_factories[_current], failure, ShutdownReason.Of(failure, null)));
            }
        }

        throw failures.Find(static failure => failure is AccessDeniedException) ?? new ClusterUnavailableException(
            $"{string.Join("; ", failures.Select(static failure => failure.Message))}; check the brokers and their addresses",
            failures[^1]);
    }

    private async Task DropAsync()
    {
        if (_connection is { } connection)
        {
            _connection = null;
            await AbortAsync(connection).ConfigureAwait(false);
            await connection.DisposeAsync().ConfigureAwait(false);
        }
    }

    private static async Task AbortAsync(IConnection connection)
    {
        try
        {
            await connection.AbortAsync(CloseTimeout).ConfigureAwait(false);
        }
        catch (Exception failure) when (IsFailure(failure, CancellationToken.None))
        {
            // The connection has ended already.
        }
    }

    private static QuorateException Translate(ConnectionFactory factory, Exception failure, ShutdownReason? reason)
    {
        string text = reason?.Text ?? failure switch
        {
            OperationCanceledException => "timed out",
            PublishException { IsReturn: true } => "no queue is bound to the exchange; check that the cluster has been started",
            PublishException => "the message was not accepted; a queue may be full",
            _ => failure.GetBaseException().Message,
        };
        string message = $"broker {factory.HostName}:{factory.Endpoint.Port}: {text}";
        return reason?.Code switch
        {
            _ when failure.InnerException is AuthenticationFailureException => new AccessDeniedException(message, failure),
            Constants.AccessRefused or Constants.NotAllowed => new AccessDeniedException(message, failure),
            Constants.NotFound when text.Contains("no exchange", StringComparison.Ordinal) =>
                new RequestRejectedException($"{message}; check the virtual host and the bus prefix", text, isNotFound: true),
            Constants.PreconditionFailed => new RequestRejectedException(message, text, isNotFound: false),
            _ => new ClusterUnavailableException(message, failure),
        };
    }

    private static ConnectionFactory CreateFactory(Uri address, TimeSpan timeout, X509Certificate2Collection authorities)
    {
        ConnectionFactory factory = new()
        {
            Uri = address,
            ClientProvidedName = "Quorate.Client",
            AutomaticRecoveryEnabled = false,
            RequestedHeartbeat = HeartbeatInterval,
            RequestedConnectionTimeout = timeout,
            HandshakeContinuationTimeout = timeout,
            ContinuationTimeout = timeout,
        };
        // As in the daemons, an address that ends with a slash means the default virtual host.
        factory.VirtualHost = factory.VirtualHost.Length == 0 ? "/" : factory.VirtualHost;
        // Given only an address, RabbitMQ.Client accepts the certificate of any host.
        factory.Ssl.ServerName = address.IdnHost;
        factory.Ssl.AcceptablePolicyErrors = SslPolicyErrors.None;
        if (authorities.Count > 0)
        {
            factory.Ssl.CertificateValidationCallback = (_, certificate, presented, errors) =>
                (errors & ~SslPolicyErrors.RemoteCertificateChainErrors) == SslPolicyErrors.None
                && certificate is X509Certificate2 server && IsIssuedBy(authorities, server, presented);
        }

        return factory;
    }

    private static bool IsIssuedBy(X509Certificate2Collection authorities, X509Certificate2 server, X509Chain? presented)
    {
        // The presented policy has the intermediate certificates and the required key usage.
        using X509Chain chain = new() { ChainPolicy = presented?.ChainPolicy.Clone() ?? new X509ChainPolicy() };
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.DisableCertificateDownloads = true;
        chain.ChainPolicy.CustomTrustStore.AddRange(authorities);
        return chain.Build(server);
    }

    /// <summary>The AMQP reply with which the broker closed a channel or a connection.</summary>
    private sealed record ShutdownReason(ushort Code, string Text)
    {
        public static ShutdownReason? Of(Exception failure, IChannel? channel) =>
            (channel?.CloseReason ?? (failure as OperationInterruptedException ?? failure.InnerException as OperationInterruptedException)
                ?.ShutdownReason) is { } reason
                ? new ShutdownReason(reason.ReplyCode, reason.ReplyText)
                : null;
    }
}
