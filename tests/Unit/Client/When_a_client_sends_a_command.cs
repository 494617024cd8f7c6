using System.Net;
using System.Text.Json;
using Quorate.Client;
using Quorate.Client.Bus;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using static System.Net.HttpStatusCode;

namespace Quorate.Tests.Unit.Client;

public sealed class When_a_client_sends_a_command
{
    private static readonly (HttpStatusCode, string) Done = (OK, """{"operation":"17","code":0,"owner":"n2"}""");
    private static readonly (HttpStatusCode, string) Running = (Accepted, """{"operation":"17"}""");
    private static readonly (HttpStatusCode, string) Outage = (ServiceUnavailable, """{"detail":"the database is unavailable"}""");
    private static readonly CommandOptions Named = new() { RequestId = "r1" };

    [Fact]
    public async Task It_resends_the_same_request_until_there_is_a_result()
    {
        using Schedulers schedulers = new(null, Outage, Running, Done);
        List<string> retries = [];
        using QuorateHttpClient client = schedulers.Connect(failure => retries.Add(failure.Message));

        CommandResult result = await client.RelocateAsync("web", "n2");

        Assert.Equal(["one", "two", "one", "one"], schedulers.Hosts);
        Assert.Equal([$$"""{"node":"n2","requestId":"{{result.RequestId}}"}"""], schedulers.Requests.Select(sent => sent.Body).Distinct());
        Assert.Equal(("17", new NodeName("n2")), (result.Operation, result.Owner));
        Assert.EndsWith("the database is unavailable", Assert.Single(retries), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_next_command_has_a_new_id_and_goes_to_the_scheduler_that_responded()
    {
        using Schedulers schedulers = new(null, Done);
        using QuorateHttpClient client = schedulers.Connect();

        CommandResult first = await client.RestartAsync("web");
        CommandResult second = await client.RestartAsync("web");

        Assert.NotEqual(first.RequestId, second.RequestId);
        Assert.Equal(["one", "two", "two"], schedulers.Hosts);
    }

    [Theory]
    [InlineData(true, "no result after 20 s")]
    [InlineData(false, "no response from http://one (refused), http://two (refused)")]
    public async Task Without_a_result_it_names_the_id_to_resend(bool isAccepted, string reason)
    {
        using Schedulers schedulers = new([isAccepted ? Running : null]);
        using QuorateHttpClient client = schedulers.Connect();

        var unknown = await Assert.ThrowsAsync<OutcomeUnknownException>(
            () => client.DisableAsync("web", Named with { Timeout = isAccepted ? TimeSpan.FromSeconds(20) : null }));

        Assert.Equal("r1", unknown.RequestId);
        Assert.Contains(reason, unknown.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Conflict, """{"operation":"17","code":-11,"reasons":["why"]}""", ResultCode.Frozen)]
    [InlineData(OK, """{"operation":"17","code":-1,"reasons":["why"]}""", ResultCode.Fail)]
    [InlineData(HttpStatusCode.NotFound, """{"detail":"why"}""", ResultCode.NoService)]
    [InlineData(BadRequest, """{"detail":"why"}""", ResultCode.Invalid)]
    public async Task A_failure_is_thrown_and_not_resent(HttpStatusCode status, string body, ResultCode code)
    {
        using Schedulers schedulers = new((status, body));
        using QuorateHttpClient client = schedulers.Connect();

        var failure = await Assert.ThrowsAsync<CommandFailedException>(() => client.EnableAsync("web"));

        Assert.Equal((code, "why"), (failure.Result.Code, Assert.Single(failure.Result.Reasons)));
        Assert.Single(schedulers.Requests);
    }

    [Theory]
    [InlineData(Unauthorized)]
    [InlineData(Forbidden)]
    public async Task A_denial_is_not_resent(HttpStatusCode status)
    {
        using Schedulers schedulers = new((status, ""));
        using QuorateHttpClient client = schedulers.Connect();

        await Assert.ThrowsAsync<AccessDeniedException>(() => client.LockAsync());

        Assert.Single(schedulers.Requests);
    }

    [Fact]
    public async Task Cancellation_ends_the_retries()
    {
        using Schedulers schedulers = new(Outage);
        using CancellationTokenSource cancellation = new();
        using QuorateHttpClient client = schedulers.Connect(_ => cancellation.Cancel());

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => client.LockAsync(null, cancellation.Token));

        Assert.Single(schedulers.Requests);
    }

    [Fact]
    public async Task Each_command_has_its_route()
    {
        using Schedulers schedulers = new(Done);
        using QuorateHttpClient client = schedulers.Connect();

        await client.EnableAsync("a b/c?", "n1", Named);
        await client.StopAsync("web", hold: true, Named);
        await client.MigrateAsync("vm:guest", "n2", Named);
        await client.ConfirmStoppedAsync("web", "n1", Named);
        await client.DrainAsync("n/1", allowsRestart: true, Named);
        await client.FenceAsync("n1", new Incarnation("i"), Named);
        await client.AcknowledgeFenceAsync("n1", new Incarnation("i"), Named);
        await client.SetMaintenanceAsync(isOn: false, Named);

        Assert.Equal(
            [
                "services/service%3Aa%20b%2Fc%3F/enable {node:n1,requestId:r1}",
                "services/service%3Aweb/stop-hold {requestId:r1}",
                "services/vm%3Aguest/migrate {node:n2,requestId:r1}",
                "services/service%3Aweb/confirm-stopped {node:n1,requestId:r1}",
                "nodes/n%2F1/drain {requestId:r1,allowsRestart:true}",
                "nodes/n1/fence {requestId:r1,incarnation:i}",
                "nodes/n1/acknowledge-fence {requestId:r1,incarnation:i}",
                "maintenance/off {requestId:r1}",
            ],
            schedulers.Requests.Select(sent =>
                $"{sent.Address["http://one/api/".Length..].Split('?')[0]} {sent.Body.Replace("\"", "", StringComparison.Ordinal)}"));
    }

    [Fact]
    public async Task The_options_of_a_configuration_travel_in_the_body()
    {
        using Schedulers schedulers = new(Done);
        using QuorateHttpClient client = schedulers.Connect();

        await client.ApplyConfigurationAsync("x", new() { RequestId = "r1", DryRun = true });

        var sent = Assert.Single(schedulers.Requests);
        Assert.Equal("http://one/api/config", sent.Address);
        Assert.Contains("\"dryRun\":true", sent.Body, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Every_command_of_the_contracts_has_its_own_route()
    {
        const string Fields = """{"requestId":"r","service":"web","node":"n1","text":"<cluster/>","isOn":true,"era":1}""";
        Type[] commands =
            [.. typeof(ICommand).Assembly.GetExportedTypes().Where(type => type.IsClass && type.IsAssignableTo(typeof(ICommand)))];
        using Schedulers schedulers = new(Done);
        using QuorateHttpClient client = schedulers.Connect();

        foreach (Type type in commands)
        {
            await client.ExecuteAsync(
                Assert.IsAssignableFrom<ICommand>(JsonSerializer.Deserialize(Fields, type, JsonSerializerOptions.Web)));
        }

        Assert.Equal(commands.Length, schedulers.Requests.Select(sent => sent.Address).Distinct().Count());
    }

    [Fact]
    public async Task Bad_arguments_send_nothing()
    {
        using Schedulers schedulers = new(Done);
        using QuorateHttpClient client = schedulers.Connect();

        await Assert.ThrowsAsync<ArgumentException>(() => client.RelocateAsync("web", ""));
        await Assert.ThrowsAsync<ArgumentException>(() => client.RelocateAsync(""));
        await Assert.ThrowsAsync<ArgumentException>(() => client.RestartResourceAsync("web", ""));
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => client.BanAsync("web", "n1", TimeSpan.Zero));
        await Assert.ThrowsAsync<ArgumentException>(() => client.RestartAsync("web", new() { RequestId = "" }));
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => client.LockAsync(new() { Timeout = Timeout.InfiniteTimeSpan }));
        await Assert.ThrowsAsync<ArgumentException>(
            () => client.ExecuteAsync(new LockServices { RequestId = "r", ExpiresAt = DateTimeOffset.UnixEpoch }));

        Assert.Empty(schedulers.Requests);
    }

    [Fact]
    public void Bad_addresses_and_tokens_are_refused_without_quoting_secrets()
    {
        ArgumentException[] errors =
        [
            Assert.Throws<ArgumentException>(() => new QuorateHttpClient([])),
            Assert.Throws<ArgumentException>(() => new QuorateHttpClient(["alpha:8080"])),
            Assert.Throws<ArgumentException>(() => new QuorateHttpClient(["http://one"], new() { Token = "secret\r\nX: y" })),
            Assert.Throws<ArgumentException>(() => new QuorateBusClient([])),
            Assert.Throws<ArgumentException>(() => new QuorateBusClient(["http://operator:secret@one"])),
        ];

        Assert.All(errors, error => Assert.DoesNotContain("secret", error.Message, StringComparison.Ordinal));
    }
}
