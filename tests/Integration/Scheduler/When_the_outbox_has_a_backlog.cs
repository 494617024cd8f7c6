using Quorate.Contracts.V1;
using Quorate.Tests.Integration.Engines;

namespace Quorate.Tests.Integration.Scheduler;

public sealed class When_the_outbox_has_a_backlog(RealEngines servers) : A_scheduler(servers), IClassFixture<RealEngines>
{
    [Fact]
    public async Task The_first_resend_of_many_operations_waits_for_their_results()
    {
        const int Services = 48;
        await StartAsync([.. Enumerable.Range(0, Services).Select(index => $"""<service name="s{index}" domain="order"/>""")]);
        (ExecutorDouble n1, _, _) = await Cluster.FormAsync(executor => executor.Answer = _ => null);
        await Eventually.HoldsAsync("all are sent", () => n1.Orders.Count == Services);
        DateTimeOffset sent = Cluster.Time.GetUtcNow();

        await Cluster.PassUntilAsync("one is resent", () => n1.Orders.Count > Services);

        Assert.True(Cluster.Time.GetUtcNow() - sent >= TimeSpan.FromSeconds(10));
        await Cluster.PassUntilAsync("all are resent", () => n1.Orders.Count(order => order.Attempt == 2) == Services);
    }

    [Fact]
    public async Task Many_missing_operations_are_resent_only_after_it_has_drained()
    {
        const int Services = 20;
        const string Versions = "SELECT CAST(SUM(version) AS bigint) FROM scheduler_service";
        string id = Guid.NewGuid().ToString();
        await StartAsync([.. Enumerable.Range(0, Services).Select(index => $"""<service name="s{index}" domain="order"/>""")]);
        (ExecutorDouble n1, _, _) = await Cluster.FormAsync(executor => executor.Answer = _ => null);
        await Eventually.HoldsAsync("all are sent", () => n1.Orders.Count == Services);
        await Cluster.ExecuteAsync(
            """
            INSERT INTO scheduler_outbox (message_id, message_type, ordering_key, body, written_at, attempts)
            SELECT @id, @type, name, 'null', 0, -100000 FROM scheduler_service
            """,
            new { id, type = $"{typeof(OperateService).FullName}, Quorate.Contracts" });
        Cluster.Time.Advance(TimeSpan.FromSeconds(2));
        long before = await Cluster.ScalarAsync<long>(Versions);

        await ReportNothingAsync(1);
        long duringBacklog = await Cluster.ScalarAsync<long>(Versions);
        await Cluster.ExecuteAsync("DELETE FROM scheduler_outbox WHERE message_id = @id", new { id });
        await ReportNothingAsync(2);

        Assert.Equal(before, duringBacklog);
        await Eventually.HoldsAsync("all are resent", () => n1.Orders.Count(order => order.Attempt == 2) == Services);

        async Task ReportNothingAsync(long sequence)
        {
            await Cluster.First.Bus.TryPublishAsync(
                new NodeInventory { Node = n1.Node, Incarnation = n1.Incarnation, Sequence = sequence, Services = [] });
            await Eventually.HoldsAsync("the inventory is stored", async () =>
                await Cluster.ScalarAsync<long>("SELECT sequence FROM scheduler_inventory") == sequence);
        }
    }
}
