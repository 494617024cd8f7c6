using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Placement;

namespace Quorate.Tests.Unit.Scheduler;

/// <summary>Owners and holds follow devices, addresses and guests, whatever the resources are called.</summary>
public sealed class When_services_hold_the_same_thing
{
    private const string Old = "<service name='old'><fs name='old' device='/dev/g/v' mountpoint='/old'/></service>";

    private static readonly PlacementEvent.Sweep Sweep = new();

    [Theory]
    [InlineData("/dev/mapper/g-v", "which holds the device /dev/g/v")]
    [InlineData("LABEL=data", "whose device /dev/g/v may be the same as that of fs:new")]
    public void An_added_service_waits_for_the_verified_stop_and_status_says_so(string device, string cause)
    {
        Cluster cluster = Running(Old).InForce(2, New(device));

        cluster.Place("old", Sweep);
        Decision waiting = cluster.Place("new", Sweep);
        cluster.Ends("old", OperationOutcome.Succeeded, isRunning: false);

        Assert.Null(waiting.Ordered());
        Assert.Equal($"it waits until service:old has stopped fs:old, {cause}", waiting.Next.Reason);
        Assert.Equal(PlacementAction.Start, cluster.PlanOf("new", Sweep).Action);
    }

    [Theory]
    [InlineData("frozen")]
    [InlineData("failed")]
    [InlineData("lost")]
    public void A_holder_that_cannot_stop_blocks_only_what_may_be_its_own(string trouble)
    {
        Cluster cluster = Running(Old.Replace("</", "<script name='old' file='/opt/old'/></", StringComparison.Ordinal));
        if (trouble == "lost")
        {
            cluster.Node("n1", NodeState.Lost);
        }
        else
        {
            cluster.Command("old", trouble == "frozen" ? CommandKind.Freeze : CommandKind.Disable);
        }

        if (trouble == "failed")
        {
            cluster.Ends("old", OperationOutcome.Failed);
        }

        cluster.InForce(2, New("LABEL=data")
            + "<service name='other'><fs name='o' device='/dev/g/o' mountpoint='/o'/><script name='o' file='/opt/o'/></service>");

        Assert.Equal(PlacementAction.LeaveAlone, cluster.PlanOf("new", Sweep).Action);
        Assert.Equal(PlacementAction.Start, cluster.PlanOf("other", Sweep).Action);
    }

    [Fact]
    public void A_failover_does_not_wait_for_a_holder_beside_which_the_service_has_run()
    {
        Cluster cluster = Running(Old).InForce(2, Old + New("LABEL=data"));
        cluster.Place("new");
        cluster.Ends("new", OperationOutcome.Succeeded, isRunning: true);
        cluster.Command("old", CommandKind.Freeze);

        cluster.InForce(3, New("LABEL=data")).Node("n2", NodeState.Fenced);

        Assert.Equal(PlacementAction.TakeOver, cluster.PlanOf("new", Cluster.Down("n2")).Action);
    }

    [Theory]
    [InlineData("", "keeps running unmanaged")]
    [InlineData("<vm name='a' xmlfile='/vms/other.xml'/>", "restart vm:a")]
    public void A_guest_that_is_left_running_keeps_its_definition(string rest, string advice)
    {
        Cluster cluster = new Cluster("n1", "n2").InForce(1, "<vm name='a' xmlfile='/vms/a.xml'/>").Running("vm:a", "n1")
            .InForce(2, rest + "<service name='new'><ocf name='g' agent='heartbeat:VirtualDomain' config='/vms//a.xml'/></service>");

        Assert.Null(cluster.Place("vm:a", Sweep).Ordered());
        Assert.Null(cluster.Place("new", Sweep).Ordered());
        Assert.Contains(advice, cluster["new"].Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void Of_two_configured_services_with_one_device_only_one_starts_whichever_is_asked_for()
    {
        Cluster cluster = new Cluster("n1", "n2").InForce(1, Old + New("/dev/mapper/g-v"));

        PlacementPlan plan = cluster.Plan(new PlacementEvent.ServicesNeedPlacement([new("service:new")]));

        Assert.Equal([PlacementAction.LeaveAlone, PlacementAction.Start], plan.Services.Select(service => service.Action));
        Assert.Equal("service:old holds the device /dev/g/v on n1", plan.Services[0].Reason);
        Assert.Contains(new ServiceName("service:old"), new PlacementScope(cluster.Configuration).Around([new("service:new")]));
    }

    [Fact]
    public void Of_two_running_services_that_gain_one_address_only_one_starts_it()
    {
        Cluster cluster = new Cluster("n1", "n2").InForce(1, "<service name='a'/><service name='b'/>").Running("a", "n1").Running("b", "n2")
            .InForce(2, "<service name='a'><ip address='10.0.0.1'/></service><service name='b'><ip address='10.0.0.1/24'/></service>");

        Assert.Equal([PlacementAction.Condstart, PlacementAction.LeaveAlone], cluster.Plan(Sweep).Services.Select(plan => plan.Action));
    }

    [Fact]
    public void A_volume_is_mounted_only_where_its_group_is_active()
    {
        Cluster cluster = Running("<service name='old'><lvm name='g' vg_name='g'/></service>" + New("/dev/g/v"));

        ServicePlan plan = cluster.PlanOf("new", Sweep);

        Assert.Equal((PlacementAction.Start, "n1"), (plan.Action, plan.Node?.Value));
    }

    private static string New(string device) => $"<service name='new'><fs name='new' device='{device}' mountpoint='/new'/></service>";

    private static Cluster Running(string rm) => new Cluster("n1", "n2").InForce(1, rm).Running("old", "n1");
}
