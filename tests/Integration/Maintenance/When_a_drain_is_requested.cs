using System.Net;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Tests.Integration.Cli;
using Quorate.Tests.Integration.Engines;
using Quorate.Tests.Integration.Scheduler;

namespace Quorate.Tests.Integration.Maintenance;

public sealed class When_a_drain_is_requested(RealEngines servers) : IClassFixture<RealEngines>
{
    [Fact]
    public async Task It_is_refused_if_the_reboot_would_cost_the_quorum()
    {
        await using PatchDay day = await PatchDay.StartAsync();
        await day.SetAsync("n3", NodeState.Left);

        CommandEnd drain = await QuorateAsync(day, "drain", "n2");
        CommandEnd roll = await QuorateAsync(day, "roll", "--reboot", "--nodes", "n2", "--yes");
        CommandPreview preview = await day.GetAsync<CommandPreview>("preview?command=drain&node=n2");

        Assert.Equal((1, 1), (drain.Code, roll.Code));
        Assert.All(
            [drain.Error, roll.Error, preview.Refusal], text => Assert.Contains("n3 must return first", text, StringComparison.Ordinal));
        Assert.Empty(await day.GetAsync<OperationView[]>("operations"));
    }

    [Fact]
    public async Task It_is_refused_if_a_service_would_stop_unless_it_is_forced()
    {
        await using PatchDay day = await PatchDay.StartAsync();
        foreach (string node in (string[])["n2", "n3"])
        {
            await day.PostAsync($"nodes/{node}/drain");
            await day.UntilNodeAsync(node, seen => seen.DrainState == "drained");
        }

        Reply refused = await day.PostAsync("nodes/n1/drain");

        Assert.Equal(HttpStatusCode.Conflict, refused.Status);
        Assert.Matches("service:web would stop.*n2 and n3 are still drained", string.Join(' ', refused.Reasons));
        Assert.DoesNotContain(day.Executor("n1").Orders, order => order.Action == NodeAction.Stop);
        await day.PostAsync("nodes/n1/drain", new { isForced = true });
        await day.UntilAsync("web has stopped", async () => (await day.Cluster.GetAsync("web")).State == ServiceState.Stopped);
    }

    [Fact]
    [Trait("Level", "2")]
    public async Task The_node_is_draining_until_its_service_works_elsewhere()
    {
        await using PatchDay day = await PatchDay.StartAsync(servers);
        (ExecutorDouble n1, ExecutorDouble n2) = (day.Executor("n1"), day.Executor("n2"));
        n1.Answer = n2.Answer = _ => null;
        await day.PostAsync("nodes/n1/drain");

        foreach ((ExecutorDouble executor, NodeAction action) in new[] { (n1, NodeAction.Stop), (n2, NodeAction.Start) })
        {
            await day.UntilAsync($"{action} is ordered", () => Task.FromResult(executor.Orders is [.., var last] && last.Action == action));
            await AssertStateAsync("draining");
            await executor.ReportAsync(PatchDay.Pass(executor.Orders[^1]));
        }

        await day.UntilNodeAsync("n1", node => node.DrainState == "drained");
        await AssertStateAsync("drained");

        async Task AssertStateAsync(string state)
        {
            Assert.Equal([state, null, null], (await day.GetAsync<NodeView[]>("nodes")).Select(node => node.DrainState));
            Assert.Equal(
                $"n1 {state}",
                await day.Cluster.ScalarAsync<string>("SELECT string_agg(name || ' ' || drain_state, '') FROM quorate.nodes"));
        }
    }

    [Fact]
    public async Task An_undrain_can_bring_its_services_back()
    {
        await using PatchDay day = await PatchDay.StartAsync();
        await day.PostAsync("nodes/n1/drain");
        await day.UntilNodeAsync("n1", node => node.DrainState == "drained");

        CommandEnd early = await QuorateAsync(day, "node", "wait", "n1", "--timeout", "0");
        Task<CommandEnd> undrain = QuorateAsync(day, "undrain", "n1", "--return", "--wait", "3600");
        await day.UntilAsync("the command has ended", () => Task.FromResult(undrain.IsCompleted));

        Assert.Equal(3, early.Code);
        Assert.Contains("has not rebooted", early.Error, StringComparison.Ordinal);
        Assert.Equal((0, "n1"), ((await undrain).Code, (await day.Cluster.GetAsync("web")).Owner?.Value));

        await day.Cluster.PostAsync("web", "relocate", "n3", wait: 20);
        undrain = QuorateAsync(day, "undrain", "n1", "--return", "--wait", "3600");
        await day.UntilAsync("the second one has ended", () => Task.FromResult(undrain.IsCompleted));
        Assert.Equal("n3", (await day.Cluster.GetAsync("web")).Owner?.Value);
    }

    private static Task<CommandEnd> QuorateAsync(PatchDay day, params string[] words) =>
        CommandProcess.RunAsync(new Dictionary<string, string> { ["QUORATE_API"] = $"{day.Cluster.First.Http.BaseAddress}" }, words);
}
