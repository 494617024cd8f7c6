using System.Net;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Tests.Integration.Engines;
using Quorate.Tests.Integration.Injection;

namespace Quorate.Tests.Integration.Scheduler;

/// <summary>On real servers with two schedulers, so that the results of the instances are stored concurrently.</summary>
[Trait("Level", "2")]
public sealed class When_a_whole_clone_is_commanded(RealEngines servers) : A_scheduler(servers), IClassFixture<RealEngines>
{
    private static readonly ServiceName Db = new("clone:db");

    [Fact]
    public async Task The_bus_and_HTTP_share_one_result_for_each_request_id()
    {
        await StartAsync(replicas: 2, ClonedDatabase.Clone);
        ExecutorDouble[] nodes = await Cluster.FormWithCloneAsync();
        await Cluster.PromoteAsync("n1");
        await using Outsider outside = await Outsider.ConnectAsync(Cluster.Engines.Options.Bus, Cluster.Engines.Options.BusPrefix);

        OutsiderReply reply = await outside.AskAsync("FreezeService", """{"requestId": "freeze", "service": "clone:db"}""");
        await Eventually.HoldsAsync("the result is published", () => Cluster.Answers.Any(answer => answer.RequestId == "freeze"));
        CommandAnswered frozen = Cluster.Answers.First(answer => answer.RequestId == "freeze");
        Assert.Equal(("freeze", string.Join("; ", frozen.Reasons)), (reply.RequestId, reply.Reason));
        Assert.Equal((ResultCode.Success, Db), (frozen.Result, frozen.Service));
        Assert.Equal(["primary:db", "clone:db@n1", "clone:db@n2", "clone:db@n3"], frozen.Reasons.Select(reason => reason.Split(": ")[0]));
        Reply thawed = await Cluster.PostAsync("clone:db", "unfreeze", requestId: "unfreeze", wait: 20);
        Assert.Equal(0, thawed.Code);
        Assert.Single(Cluster.Answers, answer => answer.RequestId == "freeze");
        Assert.False(outside.TryNext(out _));

        Assert.Equal(frozen.Operation, (await SendAsync(new FreezeService { RequestId = "freeze", Service = Db })).Operation);
        Assert.Equal(frozen.Reasons, (await Cluster.PostAsync("clone:db", "freeze", requestId: "freeze", wait: 20)).Reasons);
        Assert.Equal(ResultCode.Invalid, (await SendAsync(new DisableService { RequestId = "freeze", Service = Db })).Result);
        Assert.Empty((await Cluster.GetAsync("clone:db@n2")).Flags);

        await Cluster.SetAttributeAsync("n2", "master-r?value=1");
        CommandAnswered moved = await SendAsync(new RelocateService { RequestId = "move", Service = Db, Node = new("n2") });
        Assert.Equal((ResultCode.Success, "n2"), (moved.Result, moved.Owner?.Value));

        nodes[2].Answer = ExecutorDouble.Fail;
        CommandAnswered disabled = await SendAsync(new DisableService { RequestId = "disable", Service = Db });
        Assert.Equal((ResultCode.Fail, false, 3), (disabled.Result, disabled.IsRefused, disabled.Reasons.Count));
        Assert.Equal(ServiceState.Disabled, (await Cluster.GetAsync("clone:db@n2")).State);

        Assert.Equal(HttpStatusCode.OK, (await Cluster.First.ApplyAsync(Configurations.Text(2))).Status);
        Assert.Equal(disabled.Operation, (await SendAsync(new DisableService { RequestId = "disable", Service = Db })).Operation);
        Assert.Equal(ResultCode.NoService, (await SendAsync(new EnableService { RequestId = "late", Service = Db })).Result);
    }

    private async Task<CommandAnswered> SendAsync<T>(T command) where T : class, IServiceCommand
    {
        CommandAnswered[] Results() => [.. Cluster.Answers.Where(answer => answer.RequestId == command.RequestId)];
        int before = Results().Length;
        Assert.True(await Cluster.First.Bus.TryPublishAsync(command));
        await Eventually.HoldsAsync($"{command.RequestId} has a result", () => Results().Length > before);
        return Results()[^1];
    }
}
