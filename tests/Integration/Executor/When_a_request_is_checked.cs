using System.Net;
using System.Net.Sockets;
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

    private static async Task<string> RunAsync(string attributes)
    {
        AgentInvocation run = Assert.Single(StatusPlan.Of(Read(attributes).Configuration!.Services[0].Tree)).Run;
        return AgentMeaning.Describe(run, await RequestProbe.RunAsync(run, CancellationToken.None));
    }
}
