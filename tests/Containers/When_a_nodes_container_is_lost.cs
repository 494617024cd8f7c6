using Quorate.Contracts;
using Quorate.Contracts.Views;

namespace Quorate.Tests.Containers;

/// <summary>Source: DESIGN 3, S6 and S7. Each node has <c>fence_docker</c>, which ends its container and starts it again.</summary>
[Collection(ContainersCollection.Name)]
public sealed class When_a_nodes_container_is_lost(ContainerCluster cluster)
{
    private static readonly ServiceName Web = new("service:web");

    [Fact]
    public Task A_killed_owner_is_succeeded_and_comes_back() =>
        LoseOwnerAsync(container => ContainerCluster.DockerAsync("kill", container));

    /// <summary>Every process of it stands still, its guard too: no time proves anything about it, so its container is ended.</summary>
    [Fact]
    [Trait("Rule", "S6")]
    public Task A_paused_owner_is_cut_off_before_anybody_succeeds_it() =>
        LoseOwnerAsync(container => ContainerCluster.DockerAsync("pause", container));

    private async Task LoseOwnerAsync(Func<string, Task> lose)
    {
        ClusterView before = await cluster.BeWholeAsync();
        NodeName owner = OwnerOf(before)!.Value;
        string container = cluster.ContainerOfNode(owner.Value);
        string life = await StartOfAsync(container);

        await lose(container);
        await cluster.WaitAsync($"another node than {owner} runs {Web}", view =>
            OwnerOf(view) is { } successor && successor != owner && StateOf(view) == ServiceState.Started);
        await cluster.BeWholeAsync();

        Assert.NotEqual(life, await StartOfAsync(container));
        cluster.AssertNeverTwoOwners();
    }

    /// <summary>When this life of the container began.</summary>
    private static async Task<string> StartOfAsync(string container) => (await ContainerCluster.DockerAsync("inspect", "--format", "{{.State.StartedAt}}", container)).Output;

    private static NodeName? OwnerOf(ClusterView view) => view.Services.Single(service => service.Name == Web).Owner;

    private static ServiceState StateOf(ClusterView view) => view.Services.Single(service => service.Name == Web).State;
}
