namespace Quorate.Tests.Containers;

/// <summary>Source: docs/control-plane.md: a short outage stops no service, and what was asked meanwhile is done afterwards.</summary>
[Collection(ContainersCollection.Name)]
public sealed class When_an_engine_or_a_replica_is_away(ContainerCluster cluster)
{
    [Fact]
    public async Task A_paused_scheduler_is_not_missed()
    {
        await cluster.BeWholeAsync();

        string paused = await cluster.ContainerOfAsync("scheduler1");
        await ContainerCluster.DockerAsync("pause", paused);
        await cluster.QuorateAsync("scheduler2", "restart", "mail");
        await ContainerCluster.DockerAsync("unpause", paused);

        await cluster.BeWholeAsync();
        await cluster.QuorateAsync("scheduler1", "restart", "mail");
        cluster.AssertNeverTwoOwners();
    }

    [Theory]
    [InlineData("rabbitmq")]
    [InlineData("postgres")]
    public async Task A_command_is_carried_out_after_a_restart_of(string engine)
    {
        await cluster.BeWholeAsync();

        await ContainerCluster.DockerAsync("restart", await cluster.ContainerOfAsync(engine));
        await cluster.BeWholeAsync();
        await cluster.QuorateAsync("scheduler1", "restart", "mail");

        cluster.AssertNeverTwoOwners();
    }
}
