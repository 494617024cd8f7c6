using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using System.Text.Json.Nodes;
using MassTransit;
using Quorate.Client;
using Quorate.Client.Bus;
using Quorate.Client.MassTransit;
using Quorate.Contracts;
using Quorate.Contracts.Commands;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Hosting.Access;
using Quorate.Tests.Integration.Cli;
using Quorate.Tests.Integration.Engines;

namespace Quorate.Tests.Integration.Access;

/// <summary>Generated from the catalogue: a new command fails here until it is listed.</summary>
[Collection(BrokerWithUsers.Collection)]
[Trait("Level", "2")]
public sealed class When_every_role_gives_every_command(BrokerWithUsers broker)
{
    private const string OfServices =
        "enable disable stop stop-hold restart restart-rolling restart-resource relocate migrate freeze unfreeze convalesce ban unban";

    private const string OfNodes = "drain undrain";

    private const string OfOperators = "confirm-stopped unpark fence acknowledge-fence roll roll-resume roll-cancel maintenance-on "
        + "maintenance-off lock unlock accept-arbiter apply-configuration";

    private static readonly ServiceName Web = ServiceName.Parse("web");
    private static readonly NodeName Absent = new("N2.b");

    [Fact]
    public async Task HTTP_and_the_bus_permit_the_same()
    {
        await using ClusterOfUsers cluster = await ClusterOfUsers.StartAsync(broker);
        using HttpClient admin = cluster.Connect(ApiRole.Operator, "admin");
        string text = $"{(await admin.GetFromJsonAsync<ConfigurationView>("/api/config"))?.Text}"
            .Replace("</rm>", "<service name=\"other\" autostart=\"0\"/></rm>", StringComparison.Ordinal);
        (await admin.PostAsJsonAsync("/api/config", new { text, autoVersion = true, isForced = true })).EnsureSuccessStatusCode().Dispose();
        (string Name, string Options, string Permitted)[] callers =
        [
            ("reader", "role=observer", ""), ("any", "role=responder", $"{OfServices} {OfNodes}"),
            ("web-team", "role=responder&service=web", OfServices), ("other-team", "role=responder&service=other", ""),
        ];
        Assert.Equal(
            $"{OfServices} {OfNodes} {OfOperators}".Split(' ').Order(), CommandCatalogue.All.Select(command => command.Name).Order());

        foreach ((string name, string options, string permitted) in callers)
        {
            string token = await AddTokenAsync(admin, name, options);
            using QuorateHttpClient http = new([$"{admin.BaseAddress}"], new() { Token = token });
            await using QuorateBusClient bus = Bus(token);
            string[] expected = [.. permitted.Split(' ', StringSplitOptions.RemoveEmptyEntries).Order()];

            Assert.Equal(expected, await PermittedAsync(http));
            Assert.Equal(expected, await PermittedAsync(bus));
        }

        (string Role, string Name, string[] Permitted)[] machines =
        [
            (ApiRole.Machine, $"root@{Absent}", ["drain", "drain --force", "undrain"]), (ApiRole.Machine, "root@n1", []),
            (ApiRole.Node, Absent.Value, []), (ApiRole.Metrics, "prometheus", []),
        ];
        foreach ((string role, string name, string[] permitted) in machines)
        {
            using HttpClient holder = cluster.Connect(role, name);
            using QuorateHttpClient http = new([$"{admin.BaseAddress}"], new() { Token = cluster.Tokens[^1] });
            await using QuorateBusClient bus = Bus(cluster.Tokens[^1]);

            Assert.Equal(permitted, await PermittedAsync(http));
            Assert.Empty(await PermittedAsync(bus));
        }
    }

    [Fact]
    public async Task A_responder_controls_its_service_by_every_interface_until_its_token_is_revoked()
    {
        await using ClusterOfUsers cluster = await ClusterOfUsers.StartAsync(broker);
        using HttpClient admin = cluster.Connect(ApiRole.Operator, "admin");
        await cluster.UntilAsync("web", ServiceState.Disabled);
        string token = await AddTokenAsync(admin, "team", "role=responder&service=web");
        await using QuorateBusClient bus = Bus(token), anonymous = Bus(token: null), guessing = Bus("nonsense");
        await using MassTransitProgram program = await MassTransitProgram.StartAsync(new BusCredentials
        {
            Role = "responder", Addresses = [broker.AddressOf("responder")], Prefix = BrokerWithUsers.Prefix, Token = token,
        });
        Dictionary<string, string> shell = new() { ["QUORATE_API"] = $"{admin.BaseAddress}", ["QUORATE_TOKEN"] = token };
        EnableService enable = new() { RequestId = "once", Service = Web };

        CommandResult[] copies = [await bus.ExecuteAsync(enable), await bus.ExecuteAsync(enable)];
        CommandAnswered restarted = await program.Bus.CreateRequestClient<RestartService>()
            .ExecuteAsync(new RestartService { RequestId = "again", Service = Web });
        CommandEnd stopped = await CommandProcess.RunAsync(shell, "stop", "web");
        CommandEnd edited = await CommandProcess.RunAsync(shell, "service", "set", "web", "autostart=1");
        using HttpClient viewer = new() { BaseAddress = admin.BaseAddress };
        viewer.DefaultRequestHeaders.Authorization = new("Bearer", token);
        string page = await viewer.GetStringAsync("/dashboard/pages/node?name=n1")
            + await viewer.GetStringAsync("/dashboard/pages/service?name=web");
        OperationView[] history = (await admin.GetFromJsonAsync<OperationView[]>("/api/operations?service=web"))!;
        await cluster.PostAsync("/api/tokens/team/revoke");

        Assert.Equal((true, copies[0].Operation), (copies[1].IsSuccess, copies[1].Operation));
        Assert.Equal((ResultCode.Success, 0, 1), (restarted.Result, stopped.Code, edited.Code));
        Assert.Equal(["team", "team", "team"], history.Select(operation => operation.Author));
        Assert.Matches("""<button[^>]*\sdisabled[^>]*command=drain""", page);
        Assert.Matches("""<button((?!\sdisabled)[^>])*command=enable""", page);
        await Assert.AllAsync([bus, anonymous, guessing], client =>
            Assert.ThrowsAsync<AccessDeniedException>(() => client.EnableAsync("web")));
        Assert.DoesNotContain(cluster.Log.Lines, line => line.Contains(token, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_responders_drain_waits_for_its_result()
    {
        await using ClusterOfUsers cluster = await ClusterOfUsers.StartAsync(broker);
        using HttpClient responder = cluster.Connect(ApiRole.Responder, "night");
        await cluster.UntilAsync("web", ServiceState.Disabled);

        CommandEnd drain = await CommandProcess.RunAsync(
            new Dictionary<string, string> { ["QUORATE_API"] = $"{responder.BaseAddress}", ["QUORATE_TOKEN"] = cluster.Tokens[^1] },
            "drain", Absent.Value);

        Assert.True(drain.Code == 0, drain.Error);
    }

    [Fact]
    public async Task A_reader_cannot_have_responses_sent_to_the_clusters_queues()
    {
        await using ClusterOfUsers cluster = await ClusterOfUsers.StartAsync(broker);
        await using AmqpUser reader = await AmqpUser.ConnectAsync(broker.AddressOf("observer"));
        string target = BrokerWithUsers.Prefix + QueueNames.Scheduler;

        Assert.True(await reader.MayAsync(channel => channel.BasicPublishAsync(
            $"{BrokerWithUsers.Prefix}GetCluster", "", false,
            new RabbitMQ.Client.BasicProperties { ContentType = "application/json", ReplyTo = target }, "{}"u8.ToArray()).AsTask()));

        await Eventually.HoldsAsync("the response is dropped", () => Task.FromResult(cluster.Log.Lines.Any(
            line => line.Contains("GetCluster", StringComparison.Ordinal) && line.Contains(target, StringComparison.Ordinal))));
        Assert.Empty((await cluster.QueuesAsync()).Parked);
    }

    private static async Task<string> AddTokenAsync(HttpClient admin, string name, string options)
    {
        using HttpResponseMessage added = await admin.PostAsync($"/api/tokens/{name}/add?{options}", null);
        Assert.True(added.StatusCode == HttpStatusCode.OK, await added.Content.ReadAsStringAsync());
        return $"{(await added.Content.ReadFromJsonAsync<TokenView[]>())?[0].Token}";
    }

    /// <summary>A forced command has a name of its own, which no list above permits.</summary>
    private static async Task<string[]> PermittedAsync(QuorateClient client)
    {
        List<string> permitted = [];
        foreach (CommandDescription command in CommandCatalogue.All)
        {
            bool canForce = command.Message.GetProperty("IsForced") is not null;
            foreach (bool isForced in canForce ? [false, true] : new[] { false })
            {
                Exception? failure = await Record.ExceptionAsync(() => client.ExecuteAsync(MessageOf(command, isForced)));
                Assert.True(failure is null or AccessDeniedException or CommandFailedException, $"{command.Name}: {failure}");
                permitted.AddRange(failure is AccessDeniedException ? [] : [command.Name + (isForced ? " --force" : "")]);
            }
        }

        return [.. permitted.Order()];
    }

    private static ICommand MessageOf(CommandDescription command, bool isForced)
    {
        string id = Guid.NewGuid().ToString();
        NodeName? node = command.TakesNode ? Absent : null;
        JsonObject fields = new()
        {
            ["requestId"] = id, ["node"] = Absent.Value, ["isOn"] = command.Name == OrderName.MaintenanceOn, ["era"] = 1,
            ["text"] = "<cluster/>", ["isForced"] = isForced,
        };
        return command.Create?.Invoke(new(id, Web, node, Resource: "web") { IsForced = isForced ? true : null })
            ?? (ICommand)fields.Deserialize(command.Message, JsonSerializerOptions.Web)!;
    }

    private QuorateBusClient Bus(string? token) =>
        new([broker.AddressOf("responder")], new() { Prefix = BrokerWithUsers.Prefix, Token = token });
}
