using System.Buffers.Binary;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Quorate.Hosting.Access;
using Quorate.Machine.Core;

namespace Quorate.Machine.Service.Host;

/// <summary>One request and one response over TLS, each a length and JSON. systemd starts a process for each connection.</summary>
internal static class SetupChannel
{
    private const int MessageBytesMax = 1024 * 1024;
    private const int ReportBytesMax = 128 * MessageBytesMax;

    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromMinutes(10);

    /// <summary>Accepts only the certificate that the token identifies.</summary>
    public static SslClientAuthenticationOptions Trusting(JoinToken token) => Outbound.WithoutDownloads(new()
    {
        TargetHost = token.Server,
        RemoteCertificateValidationCallback =
            (_, certificate, _, _) => certificate is not null && Certificates.Fingerprint(certificate) == token.Fingerprint,
    });

    public static SslClientAuthenticationOptions Trusting(string authority, string server) =>
        new() { TargetHost = server, CertificateChainPolicy = Certificates.TrustOnly(authority) };

    /// <exception cref="SetupException">The server is unreachable, is not trusted, or refused the request.</exception>
    public static async Task<SetupResponse> SendAsync(
        DnsEndPoint server, SslClientAuthenticationOptions trust, SetupRequest request, CancellationToken cancellation)
    {
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        bool isForeign = false;
        trust.RemoteCertificateValidationCallback ??= (_, certificate, _, errors) =>
            !(isForeign = Certificates.IsForeign(certificate, trust.CertificateChainPolicy)) && errors == SslPolicyErrors.None;
        try
        {
            using TcpClient client = server.AddressFamily == AddressFamily.Unspecified ? new() : new(server.AddressFamily);
            // A join has no other server to try, and a name server that is down can use up the usual time.
            limit.CancelAfter(request.Token is null ? ConnectTimeout : NetworkChecks.ConnectTimeout);
            await client.ConnectAsync(server.Host, server.Port, limit.Token);
            await using SslStream stream = new(client.GetStream());
            limit.CancelAfter(RequestTimeout);
            await stream.AuthenticateAsClientAsync(trust, limit.Token);
            await WriteAsync(stream, request, limit.Token);
            limit.CancelAfter(ResponseTimeout);
            int bytesMax = request.Action == SetupRequest.Report ? ReportBytesMax : MessageBytesMax;
            SetupResponse response = await ReadAsync<SetupResponse>(stream, limit.Token, bytesMax);
            return response.Error is null ? response
                : throw new SetupException($"{server.Host}: {response.Error}") { IsTransient = response.IsTransient };
        }
        catch (AuthenticationException) when (isForeign)
        {
            throw new SetupException($"cannot verify the certificate of {server.Host}: it is from another authority") { IsForeign = true };
        }
        catch (AuthenticationException failure)
        {
            throw new SetupException(request.Token is null ? $"cannot verify the certificate of {server.Host}: {failure.Message}"
                : $"the certificate of {server.Host} does not match the join token. To get a new one, run there: quorate node token");
        }
        catch (Exception failure) when (failure is SocketException or IOException or OperationCanceledException)
        {
            cancellation.ThrowIfCancellationRequested();
            string reason = failure is OperationCanceledException ? "timed out" : failure.Message;
            throw new SetupException($"no response from {server.Host}:{server.Port} (setup port): {reason}") { IsTransient = true };
        }
    }

    public static async Task ServeAsync(
        Socket connection, X509Certificate2 certificate, Func<SetupRequest, Task<SetupResponse>> handle, CancellationToken cancellation)
    {
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(RequestTimeout);
        await using SslStream stream = new(new NetworkStream(connection, ownsSocket: true));
        await stream.AuthenticateAsServerAsync(new SslServerAuthenticationOptions { ServerCertificate = certificate }, limit.Token);
        SetupResponse response;
        try
        {
            response = await handle(await ReadAsync<SetupRequest>(stream, limit.Token));
        }
        catch (Exception failure) when (Failure.IsExpected(failure))
        {
            Console.Error.WriteLine($"setup request failed: {failure.Message.ReplaceLineEndings(" ")}");
            response = new() { Error = failure.Message, IsTransient = failure is SetupException { IsTransient: true } };
        }

        await WriteAsync(stream, response, cancellation);
    }

    public static async Task WriteAsync<T>(SslStream stream, T message, CancellationToken cancellation)
    {
        byte[] frame = [.. new byte[sizeof(int)], .. Encoding.UTF8.GetBytes(MachineJson.Write(message))];
        BinaryPrimitives.WriteInt32BigEndian(frame, frame.Length - sizeof(int));
        await stream.WriteAsync(frame, cancellation);
    }

    public static async Task<T> ReadAsync<T>(SslStream stream, CancellationToken cancellation, int bytesMax = MessageBytesMax)
    {
        byte[] header = new byte[sizeof(int)];
        await stream.ReadExactlyAsync(header, cancellation);
        uint length = BinaryPrimitives.ReadUInt32BigEndian(header);
        byte[] body = length <= bytesMax ? new byte[length] : throw new IOException("the message is too long");
        await stream.ReadExactlyAsync(body, cancellation);
        return MachineJson.Read<T>(Encoding.UTF8.GetString(body)) ?? throw new IOException("the message is empty");
    }
}
