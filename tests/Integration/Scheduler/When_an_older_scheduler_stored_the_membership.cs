using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Tests.Integration.Engines;

namespace Quorate.Tests.Integration.Scheduler;

public sealed class When_an_older_scheduler_stored_the_membership(RealEngines servers) : A_scheduler(servers), IClassFixture<RealEngines>
{
    [Fact]
    public async Task The_republished_generation_restores_the_node_problems()
    {
        await StartAsync("""<service name="web"/>""");
        MemberNode node = new() { Name = new("n1"), Id = 1, State = NodeState.Online, Votes = 1, Incarnation = new("a"), Since = default };
        MembershipChanged stripped = new() { Generation = 9, IsQuorate = false, Votes = 1, VotesNeeded = 2, Nodes = [node] };
        await Cluster.First.Bus.TryPublishAsync(stripped);
        await UntilClusterShowsAsync("online");

        NodeProblem problem = new() { Check = "state-disk", Reason = "disk full", BlocksStarts = true };
        await Cluster.First.Bus.TryPublishAsync(stripped with { Nodes = [node with { Problems = [problem] }] });

        await UntilClusterShowsAsync("Node n1: disk full. The node starts no services.");
    }

    private Task UntilClusterShowsAsync(string text) => Eventually.HoldsAsync(
        text, async () => (await Cluster.First.Http.GetStringAsync("/api/cluster")).Contains(text, StringComparison.Ordinal));
}
