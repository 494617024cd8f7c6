using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Tests.Integration.Engines;

namespace Quorate.Tests.Integration.Scheduler;

/// <summary>Source: docs/migration.md.</summary>
public sealed class When_a_node_has_found_a_copy() : A_scheduler(null)
{
    [Fact]
    public async Task It_is_stored_until_the_node_reports_its_end()
    {
        await StartAsync("""<service name="web" domain="order"/>""");
        (_, ExecutorDouble n2, _) = await Cluster.FormAsync();
        await Cluster.UntilAsync("web", ServiceState.Started, "n1");
        NodeInventory inventory = new() { Node = n2.Node, Incarnation = n2.Incarnation, Sequence = 1, Services = [] };
        StrayCopy copy = new() { Service = new("service:web"), Resources = [new() { Resource = "systemd:mail" }] };
        Task<string> VerdictAsync() => Cluster.ScalarAsync<string>("SELECT verdict FROM scheduler_service WHERE name = 'service:web'");
        Task RaisedAsync(int number) => Eventually.HoldsAsync($"#{number} is an event", async () => await Cluster.ScalarAsync<long>(
            $"SELECT COUNT(*) FROM scheduler_event WHERE kind = 'message' AND document LIKE '%\"number\":{number}%'") == 1);

        await Cluster.First.Bus.TryPublishAsync(inventory with { Survey = new() { Found = [copy], Absent = [] } });
        await RaisedAsync(1230);
        Assert.Matches("degraded.*n2 .systemd:mail", await VerdictAsync());

        StraySurvey gone = new() { Found = [], Absent = [copy.Service] };
        await Cluster.First.Bus.TrySendAsync(
            new StraysSurveyed { Node = n2.Node, Incarnation = n2.Incarnation, Sequence = 2, Survey = gone }, nameof(NodeInventory));
        await RaisedAsync(1232);
        Assert.Contains("\"ok\"", await VerdictAsync(), StringComparison.Ordinal);
    }
}
