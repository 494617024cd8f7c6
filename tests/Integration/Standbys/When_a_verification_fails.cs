using System.Net;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Scheduler.Service;
using Quorate.Tests.Integration.Maintenance;
using Quorate.Tests.Integration.Scheduler;

namespace Quorate.Tests.Integration.Standbys;

public sealed class When_a_verification_fails
{
    [Fact]
    public async Task The_node_is_refused_as_a_target_until_it_is_forced()
    {
        await using PatchDay day = await PatchDay.StartAsync();
        await ReportAsync(day, "n2", hasPassed: false);

        Reply refused = await day.PostAsync("services/web/relocate?wait=20", new { node = "n2" });
        await day.PostAsync("services/web/relocate?wait=20", new { node = "n2", isForced = true });

        Assert.Equal(HttpStatusCode.Conflict, refused.Status);
        Assert.Contains("its verification fails on n2: broken", string.Join(' ', refused.Reasons), StringComparison.Ordinal);
        await day.Cluster.UntilAsync("web", ServiceState.Started, "n2");
    }

    [Fact]
    public async Task The_node_is_chosen_last_but_still_tried_in_a_failover()
    {
        await using PatchDay day = await PatchDay.StartAsync();
        await ReportAsync(day, "n2", hasPassed: false);
        await day.SetAsync("n1", NodeState.Fenced);
        await day.Cluster.UntilAsync("web", ServiceState.Started, "n3");

        Assert.Contains("its verification fails", (await day.GetAsync<CommandPreview>("preview?command=drain&node=n3")).Refusal);
        await day.SetAsync("n3", NodeState.Fenced);
        await day.Cluster.UntilAsync("web", ServiceState.Started, "n2");
    }

    [Fact]
    public async Task A_result_that_is_not_verifiable_blocks_nothing()
    {
        await using PatchDay day = await PatchDay.StartAsync();
        await ReportAsync(day, "n2", hasPassed: false);
        await ReportAsync(day, "n2", hasPassed: null);

        await day.PostAsync("services/web/relocate?wait=20", new { node = "n2" });

        await day.Cluster.UntilAsync("web", ServiceState.Started, "n2");
    }

    private static async Task ReportAsync(PatchDay day, string node, bool? hasPassed)
    {
        ResourceVerification result =
            new() { Service = ServiceName.Parse("web"), Resource = "a:b", HasPassed = hasPassed, Reason = "broken" };
        NodeInspection inspection = new() { Id = $"{Guid.NewGuid():N}", Verifications = [result] };
        await day.Cluster.First.Bus.TrySendAsync(
            new NodeInspected { Node = new(node), Incarnation = day.Executor(node).Incarnation, Inspection = inspection },
            SchedulerHost.HintQueue);
        await day.UntilAsync("the result is stored", async () =>
            (await day.GetAsync<CommandPreview>($"preview?command=relocate&service=web&node={node}")).Refusal is null
                == (hasPassed != false));
    }
}
