using System.Net.Http.Json;
using System.Text.Json;
using Npgsql;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Hosting.Access;
using Quorate.Tests.Integration.Cli;
using Quorate.Tests.Integration.Engines;
using RabbitMQ.Client;

namespace Quorate.Tests.Integration.Access;

[Collection(BrokerWithUsers.Collection)]
[Trait("Level", "2")]
public sealed class When_commands_have_authors(BrokerWithUsers broker, RealEngines servers) : IClassFixture<RealEngines>
{
    private static readonly string[] Routes =
    [
        "services/web/enable", "services/web/disable", "lock/on", "lock/off", "nodes/n1/drain", "nodes/n1/undrain", "maintenance/on",
        "maintenance/off", "nodes/n1/fence", "nodes/n1/acknowledge-fence", "arbiter/accept",
    ];

    private static readonly string[] Messages =
    [
        "EnableService", "DisableService", "LockServices", "UnlockServices", "DrainNode", "UndrainNode", "SetMaintenance", "FenceNode",
        "AcknowledgeFence", "AcceptArbiter", "ApplyConfiguration",
    ];

    [Fact]
    public async Task Every_command_records_its_token_or_verified_user_and_never_a_claimed_name()
    {
        string database = await servers.NewPostgresDatabaseAsync();
        await using ClusterOfUsers cluster = await ClusterOfUsers.StartAsync(broker, database);
        await using AmqpUser bus = await AmqpUser.ConnectAsync(broker.AddressOf("operator"));
        using HttpClient alice = cluster.Connect(ApiRole.Operator, "alice");
        await cluster.UntilAsync("web", ServiceState.Disabled);

        foreach (string route in Routes.Append("config"))
        {
            (await alice.PostAsJsonAsync($"/api/{route}?wait=20", Body($"alice {route}", version: 2))).Dispose();
        }
        foreach (string message in Messages)
        {
            await SendAsync(bus, alice, message, $"operator {message}", user: "operator");
        }
        await SendAsync(bus, alice, "FreezeService", " anonymous", user: null);
        await SendAsync(bus, alice, "UnlockServices", " anonymous unlock", user: null);
        await SendAsync(bus, alice, "EnableService", $"alice {Routes[0]}", user: "operator");

        OperationView[] operations = await GetAsync<OperationView[]>(alice, "operations");
        EventView[] events = await GetAsync<EventView[]>(alice, "events?last=500");
        Assert.Equal(Routes.Length + 1 + Messages.Length + 2, operations.Length);
        Assert.All(operations, operation => Assert.Equal(operation.RequestId.Split(' ')[0], operation.Author ?? ""));
        Assert.Equal(
            operations.Select(operation => $"{operation.RequestId} {operation.Author}").Order(),
            events.Where(entry => entry.Kind == "operation")
                .Select(entry => $"{entry.Details?.GetProperty("requestId")} {entry.Author}").Order());
        Assert.Equal(
            ["alice", "operator"],
            events.Where(entry => entry.Text.StartsWith("service:web is started", StringComparison.Ordinal)).Select(entry => entry.Author));
        Assert.Null(events.First(entry => entry.Kind == "transition").Author);
        ConfigurationView[] versions = await GetAsync<ConfigurationView[]>(alice, "config/history");
        Assert.Equal(["operator", "alice", null], versions.Select(version => version.Author));
        Assert.Equal("operator", await QueryAsync(database, "SELECT author FROM quorate.configurations WHERE is_in_force"));
        Assert.Equal("alice", await QueryAsync(database, "SELECT author FROM quorate.operations WHERE request_id = 'alice lock/on'"));
        Assert.Equal("alice", await QueryAsync(database, "SELECT author FROM quorate.events WHERE details->>'requestId' = 'alice config'"));
        Dictionary<string, string> environment = new() { ["QUORATE_API"] = $"{alice.BaseAddress}", ["QUORATE_TOKEN"] = cluster.Tokens[^1] };
        foreach (string command in (string[])["operations --last 100", "events --last 500", "config history"])
        {
            Assert.Contains("by alice", (await CommandProcess.RunAsync(environment, command.Split(' '))).Output, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_message_with_a_user_can_be_parked_replayed_and_dropped_and_that_is_recorded()
    {
        await using ClusterOfUsers cluster = await ClusterOfUsers.StartAsync(broker);
        await using AmqpUser bus = await AmqpUser.ConnectAsync(broker.AddressOf("operator"));
        await using AmqpUser quorum = await AmqpUser.ConnectAsync(broker.AddressOf("quorum"));
        using HttpClient alice = cluster.Connect(ApiRole.Operator, "alice");
        BasicProperties unhandled = new()
        {
            UserId = "quorum",
            Headers = new Dictionary<string, object?> { ["MT-MessageType"] = "urn:message:Quorate.Contracts.V1:QuorumFormed" },
        };

        Assert.True(await bus.MayPublishAsync($"{BrokerWithUsers.Prefix}EnableService", "{}", user: "operator"));
        Assert.True(await quorum.MayAsync(channel =>
            channel.BasicPublishAsync("", BrokerWithUsers.Prefix + QueueNames.Scheduler, false, unhandled, "{}"u8.ToArray()).AsTask()));
        await Eventually.HoldsAsync("both are parked", async () => (await cluster.QueuesAsync()).Parked.Count == 2);
        Assert.Equal(["error", "skipped"], (await cluster.QueuesAsync()).Parked.Select(message => message.Kind).Order());
        (await alice.PostAsync("/api/queues/replay", null)).EnsureSuccessStatusCode().Dispose();
        await Eventually.HoldsAsync("both are parked again", async () => (await cluster.QueuesAsync()).Parked.Count == 2);
        await cluster.PostAsync($"/api/queues/{(await cluster.QueuesAsync()).Parked[0].Id}/drop");

        Assert.Equal(
            [("drop-parked", "oncall"), ("replay-parked", "alice")],
            (await GetAsync<OperationView[]>(alice, "operations")).Select(operation => (operation.Command, operation.Author ?? "")));
    }

    /// <summary>The fields of all commands, and a false author.</summary>
    private Dictionary<string, object> Body(string requestId, int version) => new()
    {
        ["requestId"] = requestId,
        ["service"] = "service:web",
        ["node"] = "n1",
        ["incarnation"] = "former",
        ["era"] = 99,
        ["isOn"] = false,
        ["text"] = File.ReadAllText(broker.ConfigurationFile).Replace("version=\"1\"", $"version=\"{version}\"", StringComparison.Ordinal),
        ["author"] = "claimed",
        ["userId"] = "claimed",
    };

    private async Task SendAsync(AmqpUser bus, HttpClient http, string message, string requestId, string? user)
    {
        Assert.True(await bus.MayPublishAsync(BrokerWithUsers.Prefix + message, JsonSerializer.Serialize(Body(requestId, 3)), user: user));
        await Eventually.HoldsAsync($"{requestId} has a result", async () => (await GetAsync<OperationView[]>(http, "operations"))
            .Any(operation => operation.RequestId == requestId && operation.Result is not null));
    }

    private static async Task<T> GetAsync<T>(HttpClient http, string route) =>
        (await http.GetFromJsonAsync<T>($"/api/{route}", JsonSerializerOptions.Web))!; // a list is never null

    private static async Task<object?> QueryAsync(string database, string query)
    {
        await using NpgsqlDataSource source = NpgsqlDataSource.Create(database);
        await using NpgsqlCommand command = source.CreateCommand(query);
        return await command.ExecuteScalarAsync();
    }
}
