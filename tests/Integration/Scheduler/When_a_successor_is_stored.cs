using System.Data.Common;
using Microsoft.Extensions.DependencyInjection;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting.Settings;
using Quorate.Machine.Service.Backups;
using Quorate.Tests.Integration.Engines;

namespace Quorate.Tests.Integration.Scheduler;

[Trait("Level", "2")]
[Trait("Rule", "S18")]
public sealed class When_a_successor_is_stored(RealEngines servers) : IClassFixture<RealEngines>
{
    private const string OlderWrite = "UPDATE scheduler_service SET version = version + 1";

    [Fact]
    public async Task It_is_shown_and_only_a_restore_lets_another_writer_change_its_row()
    {
        await using SchedulerCluster cluster =
            await SchedulerCluster.StartAsync(servers, SchedulerCluster.Rm("""<service name="web" domain="order"/>"""));
        cluster.First.Services.GetRequiredService<QuorateOptions>().Successors = true;
        (_, ExecutorDouble n2, _) = await cluster.FormAsync();
        long epoch = (await cluster.UntilAsync("web", ServiceState.Started, "n1")).Epoch;
        await cluster.PassUntilAsync(
            "n2 is appointed", async () => await cluster.ScalarAsync<string?>("SELECT successor FROM scheduler_service") == "n2");

        await ReportAsync(sequence: 1, []);
        await Eventually.HoldsAsync("the start arrives", () => n2.Inbox.OfType<PrepareStarts>().Any());
        PreparedStart start = Assert.Single(n2.Inbox.OfType<PrepareStarts>().First().Starts);
        await ReportAsync(sequence: 2, [new() { Service = start.Service, Epoch = start.Epoch }]);
        await Eventually.HoldsAsync("it is prepared", async () => (await cluster.GetAsync("web")).Successor == n2.Node);

        Assert.Equal((epoch + 1, "n1"), (start.Epoch, start.Owner.Value));
        Assert.Equal("n2", await cluster.ScalarAsync<string>("SELECT successor FROM quorate.services"));
        await Assert.ThrowsAnyAsync<DbException>(() => cluster.ExecuteAsync(OlderWrite));
        await cluster.ExecuteAsync($"{DatabaseDump.EndWork} {OlderWrite}");

        Task ReportAsync(long sequence, ReservedEpoch[] prepared) => cluster.First.Bus.TryPublishAsync(new NodeInventory
        {
            Node = n2.Node, Incarnation = n2.Incarnation, Sequence = sequence, Services = [],
            Starts = new() { Session = 7, Prepared = prepared, Withdrawn = [], Taken = [] },
        });
    }
}
