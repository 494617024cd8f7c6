using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging;
using Quorate.Hosting.Access;
using Quorate.Hosting.Settings;

namespace Quorate.Tests.Integration.Access;

public sealed class When_an_API_has_no_tokens
{
    [Theory]
    [InlineData("127.0.0.1", false, HttpStatusCode.OK)]
    [InlineData("::ffff:127.0.0.1", false, HttpStatusCode.OK)]
    [InlineData("192.0.2.7", false, HttpStatusCode.Forbidden)]
    [InlineData("192.0.2.7", true, HttpStatusCode.OK)]
    public async Task Everybody_reads_and_commands_come_only_from_loopback(string client, bool trustsNetwork, HttpStatusCode expected)
    {
        WebApplicationBuilder builder = WebApplication.CreateBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        ApiAccess.Add(builder.Services, new QuorateOptions { TrustsNetwork = trustsNetwork });
        await using WebApplication app = builder.Build();
        app.Use((context, next) =>
        {
            context.Connection.RemoteIpAddress = IPAddress.Parse(client);
            return next(context);
        });
        ApiAccess.Use(app);
        app.MapMethods("/", ["GET", "POST"], static () => "done");
        app.MapPost("/heartbeats", static () => "done").RequireAuthorization(ApiRole.Node);
        await app.StartAsync();
        using HttpClient http = new() { BaseAddress = new Uri(app.Urls.Single()) };

        using HttpResponseMessage read = await http.GetAsync("/"), beat = await http.PostAsync("/heartbeats", null);
        using HttpResponseMessage command = await http.PostAsync("/", null);

        Assert.Equal((HttpStatusCode.OK, HttpStatusCode.OK, expected), (read.StatusCode, beat.StatusCode, command.StatusCode));
        Assert.Contains(
            expected == HttpStatusCode.OK ? "done" : "Quorate__TrustsNetwork", await command.Content.ReadAsStringAsync(),
            StringComparison.Ordinal);
    }
}
