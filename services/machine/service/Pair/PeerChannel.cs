using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Quorate.Machine.Core.Pair;
using Quorate.Quorum.Drivers;

namespace Quorate.Machine.Service.Pair;

/// <summary>Exchanges reports with the peer over lasting TLS connections, on which both sides show their certificates.</summary>
internal sealed class PeerChannel(string peer, LocalMachine machine) : IAsyncDisposable
{
    private const int ConnectionsMax = 16;
    private static readonly TimeSpan IdleTimeMax = TimeSpan.FromSeconds(20);

    private readonly ServerSockets _sockets = new(machine.State.Address);
    private SslStream? _stream;

    /// <summary>This server's address in the last connection to the peer.</summary>
    public IPAddress? LocalAddress { get; private set; }

    /// <summary>Null without a response in time. Not thread-safe.</summary>
    public async Task<PairReport?> AskAsync(TimeSpan timeout, CancellationToken cancellation)
    {
        PairReport? report = await TimeLimit.RunAsync(timeout, machine.Host.Time, async limit =>
        {
            SslStream stream = _stream ?? await ConnectAsync(limit);
            await stream.WriteAsync(new byte[1], limit);
            return await SetupChannel.ReadAsync<PairReport>(stream, limit);
        }, cancellation).OrNullAsync();
        await (report is null ? DisposeAsync() : ValueTask.CompletedTask);
        return report;
    }

    /// <param name="report">Returns null to give no response.</param>
    public async Task ServeAsync(Func<PairReport?> report, CancellationToken cancellation)
    {
        using TcpListener listener = _sockets.Listen(Ports.Pair);
        Queue<(Socket Connection, Task Serving)> open = [];
        while (true)
        {
            Socket connection = await listener.AcceptSocketAsync(cancellation);
            open = new(open.Where(entry => !entry.Serving.IsCompleted));
            if (open.Count >= ConnectionsMax)
            {
                // The oldest gives way, so that idle connections cannot keep the peer out.
                open.Dequeue().Connection.Dispose();
            }

            open.Enqueue((connection, RespondAsync(connection, report, cancellation)));
        }
    }

    public async ValueTask DisposeAsync()
    {
        await (_stream?.DisposeAsync() ?? ValueTask.CompletedTask);
        _stream = null;
    }

    private async Task RespondAsync(Socket connection, Func<PairReport?> report, CancellationToken cancellation)
    {
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(IdleTimeMax);
        try
        {
            connection.NoDelay = true;
            await using SslStream stream = new(new NetworkStream(connection, ownsSocket: true));
            using X509Certificate2 certificate = Certificates.Own();
            SslServerAuthenticationOptions options = new()
            {
                ServerCertificate = certificate,
                ClientCertificateRequired = true,
                RemoteCertificateValidationCallback = Certificates.AcceptOnly(machine.Cluster.Founding, peer),
                CertificateChainPolicy = Certificates.TrustOnly(machine.Cluster.Authority),
            };
            await stream.AuthenticateAsServerAsync(options, limit.Token);
            for (byte[] request = new byte[1]; await stream.ReadAsync(request, limit.Token) > 0 && report() is { } current;)
            {
                await SetupChannel.WriteAsync(stream, current, limit.Token);
                limit.CancelAfter(IdleTimeMax);
            }
        }
        catch (Exception failure) when (
            Failure.IsExpected(failure) || failure is OperationCanceledException or ObjectDisposedException)
        {
            // The peer connects again.
        }
    }

    private async Task<SslStream> ConnectAsync(CancellationToken cancellation)
    {
        // A machine that was removed still has its certificate.
        ClusterRecord cluster = machine.Cluster;
        cluster.Get(peer);
        Socket socket = _sockets.For(peer);
        try
        {
            await socket.ConnectAsync(peer, Ports.Pair, cancellation);
            LocalAddress = _sockets.Own ?? (socket.LocalEndPoint as IPEndPoint)?.Address;
        }
        catch
        {
            socket.Dispose();
            throw;
        }

        SslStream stream = _stream = new(new NetworkStream(socket, ownsSocket: true));
        using X509Certificate2 certificate = Certificates.Own();
        SslClientAuthenticationOptions options = SetupChannel.Trusting(cluster.Authority, peer);
        options.RemoteCertificateValidationCallback = Certificates.AcceptOnly(cluster.Founding, peer);
        options.LocalCertificateSelectionCallback = (_, _, _, _, _) => certificate;
        await stream.AuthenticateAsClientAsync(options, cancellation);
        return stream;
    }
}
