using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Npgsql;
using Quorate.Hosting.Access;
using Quorate.Hosting.Database;
using Quorate.Machine.Service.Host;

namespace Quorate.Tests.Integration.Access;

/// <summary>The certificate says that its issuer is at a port of this test.</summary>
public sealed class When_a_peer_omits_its_issuer : IDisposable
{
    private readonly TcpListener _issuer = new(IPAddress.Loopback, 0);
    private readonly TcpListener _peer = new(IPAddress.Loopback, 0);

    [Theory]
    [InlineData("cluster")]
    [InlineData("http")]
    [InlineData("port")]
    [InlineData("database")]
    [InlineData("database of a machine")]
    public async Task No_client_of_ours_asks_for_it(string client)
    {
        _issuer.Start();
        _peer.Start();
        Task<bool> asked = RefuseAsync();
        Task served = ServeAsync(isDatabase: client.StartsWith("database", StringComparison.Ordinal));

        Exception failure = await Assert.ThrowsAnyAsync<Exception>(() => ConnectAsync(client, ((IPEndPoint)_peer.LocalEndpoint).Port));
        await served.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        _issuer.Stop();

        Assert.Contains("certificate", failure.GetBaseException().Message, StringComparison.Ordinal);
        Assert.False(await asked);
    }

    [Theory]
    [InlineData("Host=db;SSL Mode=VerifyFull", GssEncryptionMode.Disable)]
    [InlineData("Host=db;GssEncryptionMode=Require", GssEncryptionMode.Require)]
    public void A_database_uses_GSS_instead_of_TLS_only_on_request(string setting, GssEncryptionMode mode) =>
        Assert.Equal(mode, new PostgresLogin(setting, "").Source(PostgresLimits.Default, "db").ConnectionStringBuilder.GssEncryptionMode);

    public void Dispose()
    {
        _issuer.Dispose();
        _peer.Dispose();
    }

    private static async Task ConnectAsync(string client, int port)
    {
        string database = $"Host=127.0.0.1;Port={port};Username=u;SSL Mode=VerifyCA";
        switch (client)
        {
            case "port":
                throw new AuthenticationException(await NetworkChecks.CheckPortAsync("127.0.0.1", port, isTls: true, default));
            case "database":
                await new PostgresLogin(database, "").Source(PostgresLimits.Default, "127.0.0.1").Build().OpenConnectionAsync();
                return;
            case "database of a machine":
                await new LinuxHost(static (_, _) => { }).QueryAsync(database, "SELECT 1", [], default);
                return;
        }

        SocketsHttpHandler handler = Outbound.CreateHandler();
        if (client == "cluster")
        {
            handler.SslOptions.CertificateChainPolicy = Certificates.TrustOnly(Certificates.CreateAuthority(default).Certificate);
        }

        using HttpClient http = new(handler);
        await http.GetAsync($"https://127.0.0.1:{port}/");
    }

    /// <summary>True if anyone has connected before the listener was stopped.</summary>
    private async Task<bool> RefuseAsync()
    {
        try
        {
            using Socket request = await _issuer.AcceptSocketAsync();
            _issuer.Stop();
            return true;
        }
        catch (Exception stopped) when (stopped is SocketException or ObjectDisposedException)
        {
            return false;
        }
    }

    private async Task ServeAsync(bool isDatabase)
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = new("CN=peer", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509AuthorityInformationAccessExtension(null, [$"http://{_issuer.LocalEndpoint}/ca"]));
        using X509Certificate2 issued = request.Create(
            new("CN=omitted"), X509SignatureGenerator.CreateForECDsa(key), DateTimeOffset.UnixEpoch, DateTimeOffset.MaxValue, [1]);
        using X509Certificate2 certificate = issued.CopyWithPrivateKey(key);
        using TcpClient connection = await _peer.AcceptTcpClientAsync();
        _peer.Stop();
        if (isDatabase)
        {
            // PostgreSQL's SSLRequest and its response.
            await connection.GetStream().ReadExactlyAsync(new byte[8]);
            await connection.GetStream().WriteAsync("S"u8.ToArray());
        }

        await using SslStream stream = new(connection.GetStream());
        await stream.AuthenticateAsServerAsync(
            new SslServerAuthenticationOptions { ServerCertificateContext = SslStreamCertificateContext.Create(certificate, null, true) });
    }
}
