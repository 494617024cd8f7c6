using System.Text.Json;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Placement;

namespace Quorate.Tests.Unit.Scheduler;

public sealed class When_an_owner_reports_facts
{
    private const string Web = "<service name='web'><script name='app' file='/app'/></service>";

    private static readonly ResourceFact[] First = [new() { Resource = "script:app", Name = "run", Value = "1" }];
    private static readonly ResourceFact[] Second = [First[0] with { Value = "2" }];

    private readonly Cluster _cluster = new Cluster("a", "b").InForce(1, Web).Running("web", "a");

    public When_an_owner_reports_facts() => Report("a", epoch: 5, First);

    [Fact]
    public void They_are_stored_and_handed_to_the_next_owner_after_a_loss()
    {
        _cluster.With("web", record => JsonSerializer.Deserialize<ServiceRecord>(JsonSerializer.Serialize(record))!); // It is an object.

        OperateService? start = _cluster.Node("a", NodeState.Fenced).Place("web", Cluster.Down("a")).Order();

        Assert.Equal("b", start?.Node.Value);
        Assert.Equal(First, start?.Facts);
    }

    [Fact]
    public void The_result_of_a_stop_brings_the_last_ones()
    {
        _cluster.Command("web", CommandKind.Relocate, "b");

        OperationEnded stopped = Cluster.Report(_cluster["web"], OperationOutcome.Succeeded, isRunning: false) with { Facts = Second };
        _cluster.Decide("web", new ServiceEvent.OperationEnded(stopped));

        Assert.Equal(Second, _cluster.Place("web").Order()?.Facts);
    }

    [Theory]
    [InlineData("b", 5, true)]
    [InlineData("a", 4, true)]
    [InlineData("a", 5, false)]
    public void Another_node_an_earlier_run_and_an_older_executor_change_nothing(string node, long epoch, bool hasFacts)
    {
        Report(node, epoch, hasFacts ? Second : null);

        Assert.Equal(First, _cluster["web"].Facts);
    }

    [Fact]
    public void Those_of_a_frozen_service_count()
    {
        _cluster.Command("web", CommandKind.Freeze);

        Report("a", epoch: 5, Second);

        Assert.Equal(Second, _cluster["web"].Facts);
    }

    [Fact]
    public void They_are_kept_across_a_rename()
    {
        _cluster.InForce(2, Web.Replace("web", "shop", StringComparison.Ordinal));

        Assert.Equal(First, _cluster.Place("shop", new PlacementEvent.Sweep()).Next.Facts);
    }

    [Fact]
    public void A_service_that_is_removed_and_added_again_has_none()
    {
        _cluster.InForce(2, "").Place("web", new PlacementEvent.Sweep());
        _cluster.Ends("web", OperationOutcome.Succeeded, isRunning: false);

        OperateService? start = _cluster.InForce(3, Web).Place("web", new PlacementEvent.ConfigurationChanged()).Order();

        Assert.True(start is { Action: NodeAction.Start, Facts: null });
    }

    private void Report(string node, long epoch, ResourceFact[]? facts) => _cluster.Decide("web", new ServiceEvent.InventoryReported(
        new(node), Cluster.Life(node),
        new() { Service = _cluster["web"].Name, Epoch = epoch, IsRunning = true, IsBusy = false, Facts = facts }));
}
