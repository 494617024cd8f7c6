using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Placement;

namespace Quorate.Tests.Unit.Scheduler;

public sealed class When_a_service_is_incomplete
{
    private static readonly PlacementEvent Sweep = new PlacementEvent.Sweep();

    [Theory]
    [InlineData("<lvm-cluster name='v'/>", "unknown resource type")]
    [InlineData("<fs ref='gone'/>", "not defined in <resources>")]
    [InlineData("<ip address='::1'><script name='y'/></ip>", "a required attribute is missing")]
    [InlineData("<script name='x' file='/other'/>", "already used elsewhere")]
    [InlineData("<ocf name='o' agent='Dummy'/>", "invalid agent name")]
    [InlineData("<ip address='::1'><nfsexport name='e'/></ip>", "not allowed there")]
    public void It_is_flagged_and_neither_autostart_nor_enable_starts_it(string resource, string cause)
    {
        Cluster cluster = With(resource);

        Assert.Null(cluster.Place("s", Sweep).Order());
        Assert.Equal(ResultCode.Invalid, cluster.Command("s", CommandKind.Enable).Answered());
        Assert.Contains($"(line 1: {cause})", IncompleteServices.FlagReason(cluster["s"]), StringComparison.Ordinal);
        Assert.False(cluster.Place("s", Sweep).IsChanged);
    }

    [Fact]
    public void A_resource_that_is_listed_twice_is_not_missing() =>
        Assert.Equal((NodeAction.Start, "a"), With("<script name='x' file='/x'/>").Place("s").Ordered());

    [Fact]
    public void One_that_runs_at_an_upgrade_is_flagged_keeps_running_and_fails_over()
    {
        Cluster cluster = With("<custom/>").Running("s", "a");

        Assert.Null(cluster.Place("s", Sweep).Order());
        Assert.NotNull(IncompleteServices.FlagReason(cluster["s"]));
        Assert.Equal(ResultCode.Invalid, cluster.Command("s", CommandKind.Restart).Answered());
        Assert.Equal(ServiceState.Started, cluster["s"].State);

        cluster.Node("a", NodeState.Fenced).Decide("s", new ServiceEvent.OwnerEnded(Cluster.N("a"), Cluster.Life("a")));

        Assert.Equal((NodeAction.Start, "b"), cluster.Place("s").Ordered());
    }

    [Fact]
    public void One_that_an_operator_stopped_stays_stopped_when_a_node_joins()
    {
        Cluster cluster = With("<custom/>").Running("s", "a");
        cluster.Command("s", CommandKind.Stop);
        cluster.Ends("s", OperationOutcome.Succeeded, isRunning: false);

        Assert.Null(cluster.Place("s", Cluster.Up("b")).Order());
        Assert.Equal(ServiceState.Stopped, cluster["s"].State);
    }

    [Fact]
    public void Removing_the_element_clears_the_flag_without_a_restart()
    {
        Cluster cluster = With("<custom/>").Running("s", "a");
        cluster.Place("s", Sweep);

        Assert.Null(cluster.InForce(2, Service("")).Place("s", Sweep).Order());
        Assert.Null(IncompleteServices.FlagReason(cluster["s"]));
    }

    [Theory]
    [InlineData(null, true)]
    [InlineData("a newer digest", false)]
    public void Resources_that_the_owner_never_started_are_flagged_except_during_a_reconfiguration(string? prunedFor, bool isFlagged)
    {
        Cluster cluster = With("").Running("s", "a").With("s", record => record with { PrunedFor = prunedFor });
        InventoryEntry entry = new() { Service = cluster["s"].Name, Epoch = 5, IsRunning = true, IsBusy = false, NotStarted = "script:x" };

        Assert.Null(cluster.Decide("s", new ServiceEvent.InventoryReported(Cluster.N("a"), Cluster.Life("a"), entry, 1)).Order());
        Assert.Equal(isFlagged, IncompleteServices.StatusReason(cluster["s"]).Contains("without script:x", StringComparison.Ordinal));

        cluster.Command("s", CommandKind.Restart);
        cluster.Ends("s", OperationOutcome.Succeeded, isRunning: false);

        Assert.Null(IncompleteServices.FlagReason(cluster["s"]));
    }

    private static string Service(string resource) => $"<service name='s'><script name='x' file='/x'/>{resource}</service>";

    private static Cluster With(string resource) => new Cluster("a", "b").InForce(1, Service(resource));
}
