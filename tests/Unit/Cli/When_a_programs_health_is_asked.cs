using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Quorate.Cli;

namespace Quorate.Tests.Unit.Cli;

/// <summary>Source: docs/monitoring.md; a container's health check is the exit status of <c>quorate health</c>.</summary>
public sealed class When_a_programs_health_is_asked
{
    [Theory]
    [InlineData(StatusCodes.Status200OK, """{"status":"ready"}""", ExitCode.Done)]
    [InlineData(StatusCodes.Status200OK, """{"status":"degraded","reasons":["messages are parked"]}""", ExitCode.Done)]
    [InlineData(StatusCodes.Status503ServiceUnavailable, """{"status":"not ready","reasons":["the database does not answer"]}""", ExitCode.Refused)]
    [InlineData(StatusCodes.Status404NotFound, "", ExitCode.NoAnswer)]
    [InlineData(StatusCodes.Status200OK, "<html></html>", ExitCode.NoAnswer)]
    public async Task The_exit_status_says_it(int status, string body, int code)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        await using WebApplication program = builder.Build();
        program.MapGet("/health/ready", () => Results.Text(body, "application/json", statusCode: status));
        await program.StartAsync();

        Assert.Equal(code, await CommandLine.RunAsync(["health", program.Urls.Single()]));
    }

    [Theory]
    [InlineData("http://127.0.0.1:1", ExitCode.NoAnswer)]
    [InlineData("127.0.0.1:1", ExitCode.Usage)]
    public async Task Who_is_not_there_gives_no_answer(string address, int code) => Assert.Equal(code, await CommandLine.RunAsync(["health", address]));
}
