using Quorate.Contracts;
using Quorate.Contracts.Views;

namespace Quorate.Tests.Containers;

/// <summary>Source: docs/upgrading.md, "In containers": one container after another, the cluster running.</summary>
[Collection(ContainersCollection.Name)]
[Trait("Run", "long")]
public sealed class When_a_new_version_is_rolled_out(ContainerCluster cluster)
{
    /// <summary>One of each kind at a time: its twin goes on.</summary>
    private static readonly string[][] Replicas = [["quorum1", "scheduler1"], ["quorum2", "scheduler2"]];

    [Fact]
    public async Task No_service_stops_for_a_replica_and_each_moves_once_for_its_node()
    {
        string next = $"{cluster.Version}-next";
        await cluster.BeWholeAsync();
        await cluster.BuildAsync(next);
        int starts = cluster.Starts();

        foreach (string[] replicas in Replicas)
        {
            await ReplaceAsync(next, replicas);
        }

        Assert.Equal(starts, cluster.Starts());
        ClusterView before = await cluster.BeWholeAsync();
        NodeView node = before.Nodes.First(node => before.Services.Any(service => service.Owner == node.Name));
        int moved = before.Services.Count(service => service.Owner == node.Name);
        await ReplaceAsync(next, $"executor{node.Id}");
        await cluster.WaitAsync($"{node.Name} is back in another life", view => view.Nodes.Single(other => other.Name == node.Name) is { State: NodeState.Online } back && back.Incarnation != node.Incarnation);
        await ReplaceAsync(next, "rmtab1");
        Assert.Equal(starts + moved, cluster.Starts());
        cluster.AssertNeverTwoOwners();
    }

    private async Task ReplaceAsync(string version, params string[] services)
    {
        await cluster.ComposeAsync(version, ["up", "--detach", "--no-deps", "--no-build", .. services]);
        foreach (string service in services)
        {
            await cluster.ExecuteAsync(service, "timeout", "60", "bash", "-c", "until is-ready; do sleep 1; done");
            string container = await cluster.ContainerOfAsync(service);
            string label = (await ContainerCluster.DockerAsync("inspect", "--format", "{{index .Config.Labels \"org.opencontainers.image.version\"}}", container)).Output.Trim();
            Assert.Equal(version, label);
        }

        await cluster.BeWholeAsync();
    }
}
