using System.Collections.Concurrent;
using System.Net;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json;
using Dapper;
using Microsoft.AspNetCore.Builder;
using Npgsql;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Hosting.Access;
using Quorate.Tests.Integration.Alerts;
using Quorate.Tests.Integration.Engines;
using Quorate.Tests.Integration.Fencing;
using Quorate.Tests.Integration.Support;
using RabbitMQ.Client;
using RabbitMQ.Client.Events;

namespace Quorate.Tests.Integration.Access;

/// <summary>A whole cluster whose fence agent fails and prints its options, and an observer on every interface.</summary>
[Collection(BrokerWithUsers.Collection)]
[Trait("Level", "2")]
public sealed class When_every_fence_attribute_is_a_secret(BrokerWithUsers broker, RealEngines servers) : IClassFixture<RealEngines>
{
    private const string Secret = "tZq7x";
    private const string Printed = "rejected";

    private static readonly string Options = string.Join(
        ' ', "action ip username passwd hexadecimal_kg ssh_options ipport lanplus undeclared".Split(' ').Select(Attribute));

    private static readonly string[] Faults = ["\"", "\" ", "&", $"&{Secret};", "<", $"\" {Secret}=\"\" {Secret}=\"", $"\"></{Secret}>"];

    private static readonly string[] Pages =
        ["overview", "service?name=web", "node?name=n1", "operations", "timeline", "messages", "configuration"];

    [Fact]
    public async Task An_observer_finds_it_nowhere()
    {
        using FenceSandbox sandbox = new();
        AgentFile.Write($"{sandbox.Root}/fence_talks", $"""
            #!/bin/sh
            input=$(cat)
            case $input in *action=metadata*) echo '<resource-agent><actions>{FenceSandbox.Power}</actions></resource-agent>'; exit; esac
            echo {Printed} $(echo "$input" | cut -d= -f2-) | tee -a {sandbox.Root}/calls >&2
            exit 1
            """);
        string database = await servers.NewPostgresDatabaseAsync();
        await using WebhookReceiver alerts = await WebhookReceiver.StartAsync();
        await using ClusterOfUsers cluster = await ClusterOfUsers.StartAsync(
            broker, database,
            new()
            {
                ["Quorate:FenceAgentDirectories"] = sandbox.Root, ["Quorate:Alerts:chat:Url"] = alerts.Url,
                ["Quorate:Alerts:chat:Severity"] = "info",
            });
        using HttpClient writer = cluster.Connect(ApiRole.Operator, "alice");
        using HttpClient reader = cluster.Connect(ApiRole.Observer, "screen");
        await cluster.UntilAsync("web", ServiceState.Disabled);
        await using IConnection bus = await new ConnectionFactory { Uri = new(broker.AddressOf("observer")) }.CreateConnectionAsync();
        ConcurrentQueue<string> received = await SubscribeAsync(bus);

        await SendBrokenFilesAsync(writer);
        (await writer.PostAsJsonAsync("/api/config", new { text = Configuration(2) })).Dispose();
        (await writer.PostAsJsonAsync("/api/config?isForced=true", new { text = Configuration(2) })).EnsureSuccessStatusCode().Dispose();
        (await writer.PostAsJsonAsync("/api/config?isForced=true", new { text = Configuration(3) })).EnsureSuccessStatusCode().Dispose();
        await UntilAsync(reader, "nodes", $"on failed (exit status 1: {Printed}");
        await UntilAsync(reader, "status", $"status failed (exit status 1: {Printed}");
        await cluster.PostAsync("/api/nodes/n1/fence");
        await UntilAsync(reader, "fencing", Printed);
        await UntilAsync(reader, "queues", "cut short");
        await Eventually.HoldsAsync("an alert quotes the agent", () => Quotes(JsonSerializer.Serialize(alerts.Received)));
        await Eventually.HoldsAsync("the bus quotes the agent", () => received.Any(Quotes));

        Dictionary<string, string> seen = new()
        {
            ["HTTP"] = await ReadRoutesAsync(cluster, reader),
            ["dashboard"] = string.Concat(await Task.WhenAll(Pages.Select(page => ReadAsync(reader, $"/dashboard/pages/{page}")))),
            ["SQL"] = await ReadViewsAsync(database),
            ["bus"] = string.Join('\n', received),
            ["alerts"] = JsonSerializer.Serialize(alerts.Received),
        };
        Assert.Contains(sandbox.Calls, call => call.Contains(Secret, StringComparison.Ordinal));
        Assert.All(seen, source => Assert.True(Quotes(source.Value), $"{source.Key} does not show the agent's output"));
        Assert.All(["HTTP", "SQL", "bus"], source => Assert.Contains("not well-formed XML", seen[source], StringComparison.Ordinal));
        Assert.All(seen, source => Assert.DoesNotContain(Secret[1..], source.Value, StringComparison.OrdinalIgnoreCase));

        // Against the digest of the text, a reader could test guesses.
        string digest = (await writer.GetFromJsonAsync<ConfigurationView>("/api/config"))!.Digest;
        Assert.All(["HTTP", "SQL", "bus"], source => Assert.Contains("configurationDigest", seen[source], StringComparison.Ordinal));
        Assert.All(seen, source => Assert.DoesNotContain(digest[..12], source.Value, StringComparison.Ordinal));
        await Assert.AllAsync(["cluster", "status", "config/history"], route => UntilAsync(writer, route, digest));
    }

    private static bool Quotes(string text) => text.Contains($"exit status 1: {Printed}", StringComparison.Ordinal);

    private static string Attribute(string name) => $"{name}=\"{Secret}{name.Length}{Secret}\"";

    /// <summary>The name and the agent of a device in use identify it in the fence log, so only a refused file has secrets there.</summary>
    private static string Configuration(int version) => $"""
        <cluster name="test" config_version="{version}">
          <clusternodes>
            <clusternode name="n1" nodeid="1">
              <fence><method name="1"><device name="bmc" {Attribute("port")} switch="{Secret}{version}"/></method></fence>
              <unfence><device name="bmc" {Attribute("port")} {Attribute("action")}/></unfence>
            </clusternode>
          </clusternodes>
          <fencedevices><fencedevice name="bmc" agent="fence_talks" {Options}/></fencedevices>
          <rm><service name="web" autostart="0"/><device {Options}/></rm>
        </cluster>
        """;

    private async Task SendBrokenFilesAsync(HttpClient writer)
    {
        await using AmqpUser sender = await AmqpUser.ConnectAsync(broker.AddressOf("operator"));
        string file = Configuration(2);
        string[] refused =
        [
            .. Faults.Select(fault => file.Replace($"passwd=\"{Secret}", $"passwd=\"{Secret}{fault}{Secret}", StringComparison.Ordinal)),
            file.Replace("bmc", Secret, StringComparison.Ordinal).Replace("fence_talks", $"/{Secret}", StringComparison.Ordinal)
                .Replace("<rm>", $"<fencedevice {Attribute("name")} {Options}/><rm>", StringComparison.Ordinal),
        ];
        foreach (string text in refused)
        {
            using HttpResponseMessage response = await writer.PostAsJsonAsync("/api/config", new { text });
            Assert.Equal(HttpStatusCode.Conflict, response.StatusCode);
        }

        // The last two are not JSON. For a word that begins like true, the parser quotes the whole rest of the body.
        string[] bodies =
        [
            .. refused.Select((text, index) => JsonSerializer.Serialize(new { requestId = $"bus{index}", text })),
            $$"""{"requestId": "a", "text": {{Secret}} {{Options}}}""",
            file,
        ];
        foreach (string body in bodies)
        {
            Assert.True(await sender.MayPublishAsync($"{BrokerWithUsers.Prefix}ApplyConfiguration", body, user: "operator"));
        }
    }

    private static async Task<ConcurrentQueue<string>> SubscribeAsync(IConnection connection)
    {
        ConcurrentQueue<string> received = new();
        IChannel channel = await connection.CreateChannelAsync();
        string queue = (await channel.QueueDeclareAsync()).QueueName;
        foreach (BusRoute route in BusTraffic.Routes.Where(route => !route.IsSent && route.Receivers.Contains(BusParty.Observer)))
        {
            await channel.QueueBindAsync(queue, BrokerWithUsers.Prefix + route.Message, "");
        }
        AsyncEventingBasicConsumer consumer = new(channel);
        consumer.ReceivedAsync += (_, delivery) =>
        {
            received.Enqueue(Encoding.UTF8.GetString(delivery.Body.Span));
            return Task.CompletedTask;
        };
        await channel.BasicConsumeAsync(queue, autoAck: true, consumer);
        return received;
    }

    /// <summary>Every GET route of both servers, which includes their metrics.</summary>
    private static async Task<string> ReadRoutesAsync(ClusterOfUsers cluster, HttpClient reader)
    {
        StringBuilder all = new(await ReadAsync(reader, "/api/events?last=999"));
        foreach (WebApplication server in cluster.Servers)
        {
            foreach ((_, string path) in ApisUnderTokens.WaysInto(server).Where(way => way.Method == "GET"))
            {
                string name = path.Contains("/nodes/", StringComparison.Ordinal) ? "n1" : "web";
                all.AppendLine(await ReadAsync(reader, server.Urls.Single() + path.Replace("nobody", name, StringComparison.Ordinal)));
            }
        }
        return all.ToString();
    }

    private static async Task<string> ReadViewsAsync(string database)
    {
        await using NpgsqlConnection connection = new(new NpgsqlConnectionStringBuilder(database) { Pooling = false }.ConnectionString);
        await connection.OpenAsync();
        await connection.ExecuteAsync("SET ROLE quorate_reader");
        List<string> rows = [];
        foreach (string view in await connection.QueryAsync<string>("SELECT viewname::text FROM pg_views WHERE schemaname = 'quorate'"))
        {
            rows.AddRange(await connection.QueryAsync<string>($"SELECT to_jsonb(entry)::text FROM quorate.{view} AS entry"));
        }
        return string.Join('\n', rows);
    }

    private static Task UntilAsync(HttpClient reader, string route, string text) => Eventually.HoldsAsync(
        $"{route} shows {text}", async () => (await ReadAsync(reader, $"/api/{route}")).Contains(text, StringComparison.Ordinal));

    private static async Task<string> ReadAsync(HttpClient reader, string address)
    {
        using HttpResponseMessage response = await reader.GetAsync(address);
        return await response.Content.ReadAsStringAsync();
    }
}
