using Dapper;
using Microsoft.Extensions.DependencyInjection;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Database;
using Quorate.Hosting.Outbox;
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
    [Trait("Rule", "S8")]
    public async Task Results_in_one_transaction_are_judged_one_by_one()
    {
        await StartAsync("""<service name="a" domain="order"/>""", """<service name="b" domain="order"/>""");
        (ExecutorDouble n1, _, _) = await Cluster.FormAsync(executor => executor.Answer = _ => null);
        await Eventually.HoldsAsync("both are sent", () => n1.Orders.Count == 2);
        OperationEnded[] results = [.. n1.Orders.OrderBy(order => order.Service).Select(ExecutorDouble.Succeed)];

        await ConsumeAsync(results[0], results[0], results[1] with { Incarnation = new("other") });

        Assert.Equal(ServiceState.Started, (await Cluster.GetAsync("a")).State);
        Assert.Equal(ServiceState.Starting, (await Cluster.GetAsync("b")).State);
        Assert.Equal(1, await Cluster.ScalarAsync<int>("SELECT COUNT(*) FROM scheduler_history WHERE to_state = 'started'"));
    }

    [Fact]
    public async Task A_locked_row_does_not_hold_up_the_other_results_of_a_burst()
    {
        const int Services = 20;
        await StartAsync([.. Enumerable.Range(0, Services).Select(index => $"""<service name="s{index}" domain="order"/>""")]);
        (ExecutorDouble n1, _, _) = await Cluster.FormAsync(executor => executor.Answer = _ => null);
        await Eventually.HoldsAsync("all are sent", () => n1.Orders.Count == Services);
        await using DatabaseTransaction other = await Cluster.First.Services.GetRequiredService<IDatabase>().BeginAsync();
        await other.Connection.ExecuteAsync(
            "SELECT 1 FROM scheduler_service WHERE name = @Value FOR UPDATE", new { n1.Orders[^1].Service.Value }, other.Transaction);

        await Task.WhenAll(n1.Orders.Select(order => n1.ReportAsync(ExecutorDouble.Succeed(order))));

        await UntilStartedAsync(Services - 1);
        await other.CommitAsync();
        await UntilStartedAsync(Services);
        Assert.Equal(Services, await Cluster.ScalarAsync<int>("SELECT COUNT(*) FROM scheduler_inbox WHERE consumer LIKE '%ServiceSaga'"));

        Task UntilStartedAsync(int count) => Eventually.HoldsAsync($"{count} are started", async () =>
            await Cluster.ScalarAsync<int>("SELECT COUNT(*) FROM scheduler_service WHERE state = 'started'") == count);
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

    private Task ConsumeAsync(params OperationEnded[] results)
    {
        IServiceProvider services = Cluster.First.Services;
        return services.GetRequiredService<UnitOfWorkFactory>().Create().RunAsync(
            (work, token) => services.GetRequiredService<IBatchConsumer<OperationEnded>>().ConsumeAsync(work, results, token), default);
    }
}
