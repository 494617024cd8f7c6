using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Placement;
using Quorate.Scheduler.Core.Placement.Forecasts;

namespace Quorate.Tests.Unit.Scheduler;

public sealed class When_an_edit_is_previewed
{
    private const string Disk = """<fs name="d" mountpoint="/d" device="/dev/a"/>""";
    private const string OtherDisk = """<fs name="d" mountpoint="/d" device="/dev/b"/>""";
    private const string Application = """<script name="app" file="/app"/>""";
    private const string Report = """<script name="report" file="/report"/>""";

    private static readonly PlacementEvent.Sweep Sweep = new();

    [Fact]
    public void It_lists_the_operations_of_the_owner_in_order()
    {
        Cluster cluster = Running(Disk + Application).InForce(2, Web(OtherDisk + Application));

        Assert.Equal(["stop script:app n2", "stop fs:d n2", "start fs:d n2", "start script:app n2"], Operations(cluster));
    }

    [Fact]
    public void A_frozen_service_waits_and_a_disabled_one_has_no_operations()
    {
        Cluster frozen = Running(Disk).With("web", record => record with { IsFrozen = true }).InForce(2, Web(OtherDisk));
        Cluster disabled = new Cluster("n1").InForce(1, Web(Disk)).At("web", ServiceState.Disabled).InForce(2, Web(OtherDisk));

        Assert.Empty(Operations(frozen).Concat(Operations(disabled)));
        Assert.Equal(("frozen by an operator", null), (frozen.Preview().Services[0].WaitReason, disabled.Preview().Services[0].WaitReason));
    }

    [Fact]
    public void A_move_stops_the_old_resources_and_starts_the_new_ones()
    {
        Cluster cluster = Running(Disk).InForce(2, $"""
            <failoverdomains><failoverdomain name="one" restricted="1"><failoverdomainnode name="n1"/></failoverdomain></failoverdomains>
            <service name="web" domain="one">{Application}</service>
            """);

        Assert.Equal(["stop fs:d n2", "stop service:web n2", "start service:web n1", "start script:app n1"], Operations(cluster));
    }

    [Fact]
    public void It_continues_from_an_earlier_change_that_is_half_done()
    {
        Cluster cluster = Running(Disk + Application).InForce(2, Web(OtherDisk + Application));
        cluster.Place("web", Sweep);
        cluster.InForce(3, Web(Disk + Application));

        Assert.Equal(["start fs:d n2", "start script:app n2"], Operations(cluster));
    }

    [Fact]
    public void A_failed_addition_is_flagged_and_its_removal_restarts_nothing()
    {
        Cluster cluster = Running(Application).InForce(2, Web(Report + Application));
        cluster.Place("web", Sweep);
        OperationEnded report = Cluster.Report(cluster["web"], OperationOutcome.Succeeded, isRunning: true);

        Decision ended = cluster.Decide("web", new ServiceEvent.OperationEnded(report with { LeftStopped = ["script:report"] }));
        ServiceForecast removal = cluster.InForce(3, Web(Application)).Preview().Services[0];

        Assert.Equal((ServiceState.Started, true, null), (ended.Next.State, ended.Next.IsPartial, ended.Ordered()));
        Assert.Matches("without script:report.*convalesce", ended.Next.Reason);
        Assert.Equal(["stop script:report n2"], Operations(cluster));
        Assert.False(removal.After.IsPartial);
    }

    private static string Web(string resources) => $"""<service name="web">{resources}</service>""";

    private static Cluster Running(string resources) => new Cluster("n1", "n2").InForce(1, Web(resources)).Running("web", "n2");

    private static IEnumerable<string> Operations(Cluster cluster) =>
        cluster.Preview().Services[0].Operations.Select(operation => $"{operation.Action} {operation.Resource} {operation.Node}");
}
