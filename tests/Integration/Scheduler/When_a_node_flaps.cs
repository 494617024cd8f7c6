using System.Net.Http.Json;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Tests.Integration.Engines;

namespace Quorate.Tests.Integration.Scheduler;

public sealed class When_a_node_flaps() : A_scheduler(null)
{
    [Fact]
    public async Task Status_metrics_and_events_say_so_until_it_ends()
    {
        await StartAsync();

        ClusterView flapping = await PublishAsync(generation: 1, isFlapping: true);
        string metrics = await Cluster.First.Http.GetStringAsync("/metrics");
        ClusterView stable = await PublishAsync(generation: 2, isFlapping: false);

        Assert.Equal((true, false), (flapping.Nodes[0].IsFlapping, stable.Nodes[0].IsFlapping));
        Assert.Contains(flapping.Warnings ?? [], warning => warning is { Kind: "node-flapping", Subject: "n1" });
        Assert.DoesNotContain(stable.Warnings ?? [], warning => warning.Kind == "node-flapping");
        Assert.Contains("quorate_node_flapping{node=\"n1\"} 1", metrics, StringComparison.Ordinal);
        Assert.Equal(1, await CountEventsAsync("%; n1 is flapping (lost 3 times within 60 minutes)%"));
        Assert.Equal(1, await CountEventsAsync("n1 is no longer flapping"));
    }

    private Task<long> CountEventsAsync(string pattern) =>
        Cluster.ScalarAsync<long>("SELECT COUNT(*) FROM scheduler_event WHERE text LIKE @pattern", new { pattern });

    private async Task<ClusterView> PublishAsync(long generation, bool isFlapping)
    {
        MemberNode node = new() { Name = new("n1"), Id = 1, State = NodeState.Fenced, Votes = 1, Since = default, IsFlapping = isFlapping };
        Assert.True(await Cluster.First.Bus.TryPublishAsync(
            new MembershipChanged { Generation = generation, IsQuorate = false, Votes = 0, VotesNeeded = 2, Nodes = [node] }));
        ClusterView? seen = null;
        await Eventually.HoldsAsync("the membership is stored", async () =>
            (seen = await Cluster.First.Http.GetFromJsonAsync<ClusterView>("/api/cluster"))?.Generation == generation);
        return seen!; // the condition above
    }
}
