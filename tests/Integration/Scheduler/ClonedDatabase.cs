using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Tests.Integration.Engines;

namespace Quorate.Tests.Integration.Scheduler;

/// <summary>A promotable clone on the nodes of a <see cref="SchedulerCluster"/>.</summary>
internal static class ClonedDatabase
{
    public const string Clone = """<clone name="db" promotable="1"><ocf name="r" agent="test:Replica"/></clone>""";

    /// <summary>Forms the cluster and waits for all instances. None has a promotion score.</summary>
    public static async Task<ExecutorDouble[]> FormWithCloneAsync(this SchedulerCluster cluster)
    {
        (ExecutorDouble n1, ExecutorDouble n2, ExecutorDouble n3) = await cluster.FormAsync();
        await Eventually.HoldsAsync(
            "the membership is stored", async () => await cluster.ScalarAsync<long>("SELECT COUNT(*) FROM scheduler_membership") > 0);
        ExecutorDouble[] nodes = [n1, n2, n3];
        foreach (ExecutorDouble node in nodes)
        {
            Assert.True(await cluster.First.Bus.TryPublishAsync(
                new NodeInventory { Node = node.Node, Incarnation = node.Incarnation, Sequence = 1, Services = [], Attributes = new() }));
            await cluster.UntilAsync($"clone:db@{node.Node}", ServiceState.Started);
        }

        return nodes;
    }

    /// <summary>Gives one instance a score, and waits until it is the primary.</summary>
    public static async Task PromoteAsync(this SchedulerCluster cluster, string node)
    {
        await cluster.SetAttributeAsync(node, "master-r?value=5&until=reboot");
        await cluster.UntilAsync("primary:db", ServiceState.Started, node);
    }

    public static async Task SetAttributeAsync(this SchedulerCluster cluster, string node, string nameAndQuery)
    {
        using HttpResponseMessage response = await cluster.First.Http.PutAsync($"/api/nodes/{node}/attributes/{nameAndQuery}", null);
        response.EnsureSuccessStatusCode();
    }
}
