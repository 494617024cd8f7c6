using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Status;
using Quorate.Executor.Service.Operations;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;
using Quorate.Quorum.Core;

namespace Quorate.Tests.Integration.Executor;

public sealed class When_a_request_is_checked
{
    [Theory]
    [InlineData("", "200 OK", "check:c passed")]
    [InlineData("", "302 Found", "check:c passed")]
    [InlineData("", "503 Busy", "/health returned 503: no database")]
    [InlineData("status='401'", "401 Unauthorized", "check:c passed")]
    [InlineData("contains='ready'", "200 OK", "returned 200 without the expected text: no database")]
    [InlineData("timeout='1s'", null, "did not respond within 1 s")]
    public async Task The_response_decides(string attributes, string? status, string expected)
    {
        using TcpListener server = new(IPAddress.Loopback, 0);
        server.Start();
        Task<string> check = RunAsync($"http='http://{server.LocalEndpoint}/health?key=secret' {attributes}");
        using Socket? client = status is null ? null : await server.AcceptSocketAsync(CancellationToken.None);
        client?.Receive(new byte[1000]);
        client?.Send(Encoding.ASCII.GetBytes($"HTTP/1.1 {status}\r\nContent-Length: 11\r\n\r\nno\ndatabase"));

        Assert.EndsWith(expected, await check, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_port_must_accept_connections()
    {
        using Socket server = new(SocketType.Stream, ProtocolType.Tcp);
        server.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        string attributes = $"tcp='127.0.0.1:{((IPEndPoint)server.LocalEndPoint!).Port}'";
        Assert.EndsWith("Connection refused", await RunAsync(attributes), StringComparison.Ordinal);

        server.Listen();

        Assert.Equal("check:c passed", await RunAsync(attributes));
    }

    [Fact]
    public async Task A_wrong_response_and_a_missing_one_have_different_exit_codes()
    {
        using TcpListener server = new(IPAddress.Loopback, 0);
        server.Start();
        AgentInvocation run = RunOf($"http='http://{server.LocalEndpoint}/'");
        Task<AgentResult> busy = RequestProbe.RunAsync(run, CancellationToken.None);
        using Socket client = await server.AcceptSocketAsync(CancellationToken.None);
        client.Receive(new byte[1000]);
        client.Send("HTTP/1.1 503 Busy\r\nContent-Length: 0\r\n\r\n"u8);
        server.Stop();

        Assert.Equal((1, 124), ((await busy).ExitCode, (await RequestProbe.RunAsync(run, CancellationToken.None)).ExitCode));
    }

    [Fact]
    public async Task No_address_in_a_certificate_is_contacted()
    {
        using TcpListener server = new(IPAddress.Loopback, 0), authority = new(IPAddress.Loopback, 0);
        server.Start();
        authority.Start();
        using X509Certificate2 certificate = IssuedByUnknownAuthority($"http://{authority.LocalEndpoint}/");

        Task<string> check = RunAsync($"http='https://{server.LocalEndpoint}/'");
        await using SslStream client = new(new NetworkStream(await server.AcceptSocketAsync(CancellationToken.None), ownsSocket: true));
        SslStreamCertificateContext context = SslStreamCertificateContext.Create(certificate, null, offline: true);
        await client.AuthenticateAsServerAsync(new() { ServerCertificateContext = context }, CancellationToken.None);
        await client.ReadAtLeastAsync(new byte[1000], 1, throwOnEndOfStream: false, CancellationToken.None);
        await client.WriteAsync("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n"u8.ToArray(), CancellationToken.None);

        Assert.Equal("check:c passed", await check);
        Assert.False(authority.Pending());
    }

    [Theory]
    [InlineData("")]
    [InlineData("tcp='127.0.0.1'")]
    [InlineData("tcp='127.0.0.1:80' command='true'")]
    [InlineData("http='127.0.0.1/health'")]
    [InlineData("http='http://127.0.0.1/' host='a&#10;b'")]
    [InlineData("command='true' interval='0'")]
    [InlineData("command='true' failures='-1'")]
    public void Settings_that_could_never_work_are_an_error(string attributes) =>
        Assert.Contains(Read(attributes).Problems, problem => problem is { Severity: ConfigSeverity.Error, Code: ProblemCode.BadValue });

    private static ConfigurationResult Read(string attributes) => ClusterConfigurationReader.Read(
        $"<cluster name='c' config_version='1'><rm><service name='s'><check name='c' {attributes}/></service></rm></cluster>",
        ResourceTypeCatalog.BuiltIn);

    private static X509Certificate2 IssuedByUnknownAuthority(string url)
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256), issuer = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = new("CN=web", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509AuthorityInformationAccessExtension([$"{url}ocsp"], [$"{url}issuer"]));
        request.CertificateExtensions.Add(CertificateRevocationListBuilder.BuildCrlDistributionPointExtension([$"{url}crl"]));
        using X509Certificate2 issued = request.Create(
            new X500DistinguishedName("CN=authority"), X509SignatureGenerator.CreateForECDsa(issuer),
            DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1), [1]);
        return issued.CopyWithPrivateKey(key);
    }

    private static AgentInvocation RunOf(string attributes) =>
        Assert.Single(StatusPlan.Of(Read(attributes).Configuration!.Services[0].Tree)).Run;

    private static async Task<string> RunAsync(string attributes)
    {
        AgentInvocation run = RunOf(attributes);
        return AgentMeaning.Describe(run, await RequestProbe.RunAsync(run, CancellationToken.None));
    }
}
