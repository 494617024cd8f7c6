using System.Net;
using Microsoft.AspNetCore.Http;
using Quorate.Hosting.Access;
using Quorate.Hosting.Telemetry;

namespace Quorate.Tests.Integration.Access;

public sealed class When_a_node_is_scraped : IDisposable
{
    private const string Remote = "192.0.2.1";

    private readonly string _directory = Directory.CreateTempSubdirectory("quorate-scrape-").FullName;

    [Theory]
    [InlineData("127.0.0.1", null, "missing", true)]
    [InlineData("::ffff:127.0.0.1", null, "tokens", true)]
    [InlineData(Remote, ApiRole.Metrics, "tokens", true)]
    [InlineData(Remote, null, "tokens", false)]
    [InlineData(Remote, "unknown", "tokens", false)]
    [InlineData(Remote, ApiRole.Operator, "tokens", false)]
    [InlineData(Remote, ApiRole.Metrics, "missing", false)]
    [InlineData(Remote, ApiRole.Metrics, "invalid", false)]
    public async Task Another_machine_needs_a_token_of_the_role_metrics(string from, string? token, string file, bool isServed)
    {
        string[] roles = [ApiRole.Metrics, ApiRole.Operator];
        await File.WriteAllLinesAsync(
            $"{_directory}/tokens", roles.Select(role => new AccessToken(role, role, AccessToken.HashOf(role)).Line));
        await File.WriteAllTextAsync($"{_directory}/invalid", "metrics");
        DefaultHttpContext http = new() { Connection = { RemoteIpAddress = IPAddress.Parse(from) } };
        http.Request.Headers.Authorization = token is null ? null : $"Bearer {token}";

        object? result = await new NodeMetricsAccess($"{_directory}/{file}")
            .InvokeAsync(EndpointFilterInvocationContext.Create(http), _ => new(Results.Ok()));

        Assert.Equal(isServed ? 200 : 401, (result as IStatusCodeHttpResult)?.StatusCode);
    }

    public void Dispose() => Directory.Delete(_directory, recursive: true);
}
