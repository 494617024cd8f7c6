using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Tests.Integration.Engines;

namespace Quorate.Tests.Integration.Scheduler;

public sealed class When_transitions_are_batched(RealEngines servers) : A_scheduler(servers), IClassFixture<RealEngines>
{
    [Fact]
    public async Task All_services_of_a_fenced_node_move_in_one_transaction()
    {
        const int Services = 260; // more than one statement takes
        await StartAsync([.. Enumerable.Range(0, Services).Select(index => $"""<service name="s{index}" domain="order"/>""")]);
        await Cluster.FormAsync();
        await UntilStartedOnAsync("n1");

        await Cluster.SetAsync("n1", NodeState.Fenced);
        await UntilStartedOnAsync("n2");

        const string Takeover = "FROM scheduler_history WHERE from_state = 'started' OR (to_state = 'starting' AND owner = 'n2')";
        Assert.Equal(2 * Services, await Cluster.ScalarAsync<int>($"SELECT COUNT(*) {Takeover}"));
        Assert.Equal(1, await Cluster.ScalarAsync<int>($"SELECT COUNT(DISTINCT xmin::text) {Takeover}"));
        Assert.Equal(0, await Cluster.ScalarAsync<int>("SELECT COUNT(*) FROM scheduler_event WHERE transaction_id = 0"));

        Task UntilStartedOnAsync(string node) => Eventually.HoldsAsync($"all run on {node}", async () => Services
            == await Cluster.ScalarAsync<int>(
                "SELECT COUNT(*) FROM scheduler_service WHERE state = 'started' AND owner = @node", new { node }));
    }

    [Fact]
    public async Task A_single_placement_counts_the_services_that_it_does_not_load()
    {
        await StartAsync("""<service name="a"/>""", """<service name="b"/>""", """<service name="off" autostart="0"/>""");
        await Cluster.FormAsync();
        await Cluster.UntilAsync("a", ServiceState.Started, "n1");
        await Cluster.UntilAsync("b", ServiceState.Started, "n2");

        await Cluster.PostAsync("off", "enable", wait: 20);

        Assert.Equal(new NodeName("n3"), (await Cluster.GetAsync("off")).Owner);
    }

    [Fact]
    public async Task An_operation_in_progress_is_resent_only_after_the_inventories_stop()
    {
        await StartAsync("""<service name="busy" domain="order"/>""", """<service name="lost" domain="order"/>""");
        (ExecutorDouble n1, _, _) = await Cluster.FormAsync(executor => executor.Answer = _ => null);
        await Eventually.HoldsAsync("both are sent", () => n1.Orders.Count == 2);
        InventoryEntry busy = new() { Service = ServiceName.Parse("busy"), Epoch = 1, IsRunning = true, IsBusy = true };
        long sequence = 0;

        await Cluster.PassUntilAsync("the other operation is resent twice", async () =>
        {
            await Cluster.First.Bus.TryPublishAsync(
                new NodeInventory { Node = n1.Node, Incarnation = n1.Incarnation, Sequence = ++sequence, Services = [busy] });
            await Eventually.HoldsAsync("the inventory is stored", async () =>
                await Cluster.ScalarAsync<long>("SELECT sequence FROM scheduler_inventory") == sequence);
            return n1.Orders.Any(order => order.Attempt == 3);
        });

        Assert.Single(n1.Orders, order => order.Service == busy.Service);
        await Cluster.PassUntilAsync("it is resent", () => n1.Orders.Count(order => order.Service == busy.Service) > 1);
    }
}
