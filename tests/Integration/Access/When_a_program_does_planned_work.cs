using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Hosting.Access;
using Quorate.Tests.Integration.Engines;
using Quorate.Tests.Integration.Injection;

namespace Quorate.Tests.Integration.Access;

[Collection(BrokerWithUsers.Collection)]
[Trait("Level", "2")]
public sealed class When_a_program_does_planned_work(BrokerWithUsers broker)
{
    [Fact]
    public async Task The_bus_refuses_what_HTTP_refuses_and_only_an_operator_reads_the_command_of_a_roll()
    {
        await using ClusterOfUsers cluster = await ClusterOfUsers.StartAsync(broker);
        await using Outsider bus = await Outsider.ConnectAsync(broker.AddressOf("operator"), BrokerWithUsers.Prefix);
        await using AmqpUser reader = await AmqpUser.ConnectAsync(broker.AddressOf("observer"));
        using HttpClient observer = cluster.Connect(ApiRole.Observer, "bob");
        using HttpClient alice = cluster.Connect(ApiRole.Operator, "alice");
        await cluster.UntilAsync("web", ServiceState.Disabled);
        await cluster.PostAsync("/api/services/web/enable?wait=20");

        OutsiderReply drain = await bus.AskAsync("DrainNode", """{"requestId": "d1", "node": "n1"}""");
        OutsiderReply roll = await bus.AskAsync("StartRoll", """{"requestId": "r1", "command": "echo secret", "nodes": ["n1"]}""");
        Assert.All([drain, roll], reply => Assert.Contains("service:web would stop", reply.Reason, StringComparison.Ordinal));
        Assert.Equal(ServiceState.Started, (await cluster.GetAsync("web")).State);

        await cluster.PostAsync("/api/services/web/disable?wait=20");
        roll = await bus.AskAsync("StartRoll", """{"requestId": "r4", "reboots": true, "node": "n1", "isForced": true}""");
        Assert.Contains("no field node", roll.Reason, StringComparison.Ordinal);
        roll = await bus.AskAsync("StartRoll", """{"requestId": "r2", "command": "echo secret", "nodes": ["n1"], "isForced": true}""");
        Assert.True(roll.Result == "success", roll.Reason);
        await Eventually.HoldsAsync("the roll has found no systemd", async () => (await RollAsync(alice)).State == "paused");
        JsonElement queried = (await bus.AskAsync("GetCluster", """{"view": "roll"}""")).Body;
        Assert.Equal(("echo secret", null), ((await RollAsync(alice)).Command, (await RollAsync(observer)).Command));
        Assert.Equal("paused", queried.GetProperty("state").GetString());
        Assert.DoesNotContain("secret", $"{queried}{await observer.GetStringAsync("/api/events")}", StringComparison.Ordinal);
        Assert.False(await reader.MayPublishAsync($"{BrokerWithUsers.Prefix}StartRoll", "{}"));
        using HttpResponseMessage forbidden = await observer.PostAsJsonAsync("/api/roll", new { reboots = true });
        Assert.Equal(HttpStatusCode.Forbidden, forbidden.StatusCode);

        Assert.Equal("success", (await bus.AskAsync("CancelRoll", """{"requestId": "r3"}""")).Result);
        Assert.Equal("success", (await bus.AskAsync("DrainNode", """{"requestId": "d2", "node": "n1"}""")).Result);
    }

    private static async Task<RollView> RollAsync(HttpClient http) =>
        (await http.GetFromJsonAsync<RollView>("/api/roll", JsonSerializerOptions.Web))!;
}
