using System.Text.Json.Nodes;
using Quorate.Tests.EndToEnd.Labs;

namespace Quorate.Tests.Containers;

/// <summary>Tests compose.patroni.yaml on a cluster of its own.</summary>
[Collection(ContainersCollection.Name)]
public sealed class When_the_database_is_replicated
{
    [LongFact]
    public async Task Existing_volumes_are_kept_and_losing_the_primary_stops_no_service()
    {
        await using ContainerCluster cluster = new("-patroni");
        await cluster.InitializeAsync();
        string[] history = await HistoryAsync(cluster);
        await cluster.ComposeAsync("down");

        cluster.AddFiles("compose.ha.yaml", "compose.patroni.yaml");
        await cluster.ComposeAsync("build", "etcd1");
        await cluster.UpAsync();
        await cluster.QuorateAsync("scheduler1", "restart", "mail");
        await cluster.BeWholeAsync();
        int starts = cluster.Starts();
        await ContainerCluster.DockerAsync("kill", await cluster.ContainerOfAsync("postgres"));
        await cluster.ExecuteAsync("scheduler1", "timeout", "120", "sh", "-c", "until quorate freeze mail; do sleep 2; done");
        await cluster.QuorateAsync("scheduler1", "unfreeze", "mail");
        await cluster.QuorateAsync("scheduler1", "restart", "mail");

        await cluster.BeWholeAsync();
        Assert.Equal(starts + 1, cluster.Starts());
        Assert.NotEmpty(history);
        Assert.Empty(history.Except(await HistoryAsync(cluster)));
        cluster.AssertNeverTwoOwners();
        await AssertInterruptedCopyOutlivesContainerAsync(cluster);
    }

    private static async Task AssertInterruptedCopyOutlivesContainerAsync(ContainerCluster cluster)
    {
        Task UntilAsync(string test) => cluster.ExecuteAsync("postgres", "timeout", "120", "sh", "-c", $"until {test}; do sleep 1; done");

        await cluster.ComposeAsync("run", "--rm", "--no-deps", "postgres", "touch", "/var/lib/postgresql/data.copying");
        await cluster.ComposeAsync("up", "--detach", "--no-deps", "--force-recreate", "postgres");
        await UntilAsync("test -e $PGDATA/global/pg_control.interrupted");
        await UntilAsync("patronictl --config-file /tmp/patroni.yaml reinit --force quorate postgres | tee /dev/stderr | grep ^Success");
        await UntilAsync("pg_isready --host=127.0.0.1");
    }

    private static async Task<string[]> HistoryAsync(ContainerCluster cluster)
    {
        ProcessRun history = await cluster.QuorateAsync("scheduler1", "history", "mail", "--last", "100", "--json");
        return [.. JsonNode.Parse(history.Output)!.AsArray().Select(transition => transition!.ToJsonString())];
    }
}
