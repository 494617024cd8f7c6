using System.Net;
using Quorate.Tests.Integration.Engines;

namespace Quorate.Tests.Integration.Injection;

[Trait("Level", "2")]
public sealed class When_a_command_is_not_executed(RealEngines servers) : An_outsider(servers), IClassFixture<RealEngines>
{
    [Fact]
    public async Task A_dry_run_changes_nothing_and_a_refusal_is_listed_and_neither_uses_up_the_id()
    {
        await BeginAsync();
        long epoch = (await Cluster.GetAsync("web")).Epoch;

        OutsiderReply restart = await Outside.AskAsync("RestartService", """{"requestId": "r", "service": "web", "dryRun": true}""");
        OutsiderReply move =
            await Outside.AskAsync("RelocateService", """{"requestId": "r", "service": "web", "node": "n3", "dry_run": 1}""");
        using HttpResponseMessage http =
            await Cluster.First.Http.PostAsync(new Uri("api/services/web/restart?dryRun=true", UriKind.Relative), null);
        await Outside.AskAsync("EnableService", """{"requestId": "r", "service": "nosuch"}""");

        Assert.Equal(("success", true), (restart.Result, restart.Body.GetProperty("dryRun").GetBoolean()));
        Assert.Equal("n3", move.Body.GetProperty("owner").GetString());
        Assert.Equal(HttpStatusCode.BadRequest, http.StatusCode);
        Assert.Equal(epoch, (await Cluster.GetAsync("web")).Epoch);
        Assert.Contains("service:nosuch", await Cluster.First.Http.GetStringAsync(new Uri("api/operations", UriKind.Relative)));
        await Outside.AskAsync("RestartService", """{"requestId": "r", "service": "web", "dryRun": false}""");
        Assert.True((await Cluster.GetAsync("web")).Epoch > epoch);
    }
}
