using System.Net;
using Quorate.Cli.Api;
using Quorate.Cli.Commands;
using Quorate.Cli.Config;
using Quorate.Contracts;
using Quorate.Contracts.V1;

namespace Quorate.Tests.Unit.Cli;

public sealed class When_a_file_is_applied
{
    private static readonly ApplyConfiguration Plain = new() { RequestId = "mine", Text = "<cluster/>" };

    [Theory]
    [InlineData("config apply --wait f", "config apply --wait 300 f")]
    [InlineData("config apply f --wait", "config apply f --wait 300")]
    [InlineData("config apply f --wait --json", "config apply f --wait 300 --json")]
    [InlineData("config apply f --wait 7", "config apply f --wait 7")]
    [InlineData("config apply -- --wait", "config apply -- --wait")]
    [InlineData("enable config --wait", "enable config --wait")]
    public void The_seconds_of_wait_are_optional(string typed, string parsed) =>
        Assert.Equal(parsed, string.Join(' ', ApplyCommand.WithDefaultWait(typed.Split(' '))));

    [Fact]
    public async Task An_older_scheduler_never_receives_an_option_that_it_would_ignore()
    {
        using OlderScheduler scheduler = new();
        using ClusterApi api = new([new Uri("http://127.0.0.1:1")], scheduler);
        ApplyRequests requests = new(api, CancellationToken.None);

        CommandReply[] replies =
        [
            await requests.ApplyAsync(Plain with { DryRun = true }, needsRollout: false),
            await requests.ApplyAsync(Plain with { IfVersion = 1 }, needsRollout: false),
            await requests.ApplyAsync(Plain with { Strict = true }, needsRollout: false),
            await requests.ApplyAsync(Plain with { AutoVersion = true }, needsRollout: false),
            await requests.ApplyAsync(Plain, needsRollout: true),
        ];

        Assert.All(replies, reply => Assert.Equal(ResultCode.Invalid, reply.Result));
        Assert.Equal(0, scheduler.Applied);
    }

    [Fact]
    public async Task An_older_scheduler_applies_a_file_without_options()
    {
        using OlderScheduler scheduler = new();
        using ClusterApi api = new([new Uri("http://127.0.0.1:1")], scheduler);

        CommandReply reply = await new ApplyRequests(api, CancellationToken.None).ApplyAsync(Plain, needsRollout: false);

        Assert.Equal((1, true, 5, 3), (scheduler.Applied, reply.Changed, reply.Version, reply.OldVersion));
    }

    [Fact]
    public void Ignored_fields_are_shown() => Assert.EndsWith(
        "ignored a, b", Outcome.Of("x", new() { Code = 0, Ignored = ["a", "b"] }, null).Lines[^1], StringComparison.Ordinal);

    /// <summary>The routes of release 0.2.0, without a network.</summary>
    private sealed class OlderScheduler : HttpMessageHandler
    {
        public int Applied { get; private set; }

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            Applied += request.RequestUri?.AbsolutePath == "/api/config" ? 1 : 0;
            string? body = request.RequestUri?.AbsolutePath switch
            {
                "/api/config" => """{"operation": "1", "result": "Success", "code": 0, "reasons": []}""",
                "/api/config/history" => $"[{Version(5, "mine")}, {Version(3, "")}]",
                _ => null,
            };
            HttpStatusCode status = body is null ? HttpStatusCode.NotFound : HttpStatusCode.OK;
            return Task.FromResult(new HttpResponseMessage(status) { Content = new StringContent(body ?? "") });
        }

        private static string Version(int number, string request) =>
            $$"""{"version": {{number}}, "digest": "", "since": "2026-01-01T00:00:00Z", "requestId": "{{request}}", "isInForce": false}""";
    }
}
