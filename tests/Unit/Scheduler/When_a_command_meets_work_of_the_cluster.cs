using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Placement;
using Quorate.Scheduler.Core.Placement.Forecasts;

namespace Quorate.Tests.Unit.Scheduler;

public sealed class When_a_command_meets_work_of_the_cluster
{
    private readonly Cluster _cluster = new Cluster("a", "b").InForce(1, Service("/x"));

    [Theory]
    [InlineData(CommandKind.Restart, true)]
    [InlineData(CommandKind.Relocate, true)]
    [InlineData(CommandKind.Freeze, true)]
    [InlineData(CommandKind.Disable, false)]
    [InlineData(CommandKind.StopHold, false)]
    public void It_waits_for_an_edit_unless_it_stops_the_service(CommandKind kind, bool waits)
    {
        Edit();

        Assert.Equal(waits, Waits(kind));
    }

    [Fact]
    public void It_waits_for_the_first_start_of_a_new_service()
    {
        bool before = Waits();
        _cluster.Place("s");
        (bool during, bool enable) = (Waits(), Waits(CommandKind.Enable));
        _cluster.Ends("s", OperationOutcome.Succeeded);

        Assert.Equal((true, true, true, false), (before, during, enable, Waits()));
    }

    [Fact]
    public void It_does_not_wait_for_another_command()
    {
        _cluster.Running("s", "a").Command("s", CommandKind.Restart);

        Assert.False(Waits());
    }

    [Fact]
    public void A_relocation_without_a_target_does_not_wait_to_undo_a_recovery()
    {
        _cluster.Running("s", "a").StatusFails("s");

        Assert.Equal((false, true), (Waits(), Waits(CommandKind.Freeze)));
    }

    [Fact]
    public void It_does_not_wait_for_work_that_is_stuck()
    {
        Edit();
        bool isLong = Waits(waited: TimeSpan.FromMinutes(5));
        _cluster.Node("a", NodeState.Lost);

        Assert.Equal((false, false), (isLong, Waits()));
    }

    [Fact]
    public void A_stop_just_after_the_service_was_added_holds()
    {
        _cluster.Command("s", CommandKind.StopHold);
        _cluster.Command("s", CommandKind.Stop, request: "r2");

        _cluster.Settle(Cluster.Up("b"));

        Assert.Equal(ServiceState.Stopped, _cluster["s"].State);
    }

    [Theory]
    [InlineData("max_restarts='3' restart_expire_time='600'")]
    [InlineData("max_restarts='0'")]
    [InlineData("depend='other' depend_mode='soft'")]
    public void The_edit_of_a_policy_restarts_nothing(string attributes)
    {
        const string Other = "<service name='other'/>";
        _cluster.InForce(2, Service("/x") + Other).Running("s", "a").Running("other", "b").InForce(3, Service("/x", attributes) + Other);

        ServiceForecast forecast = _cluster.Preview().Services.Single(service => service.After.Name.Name == "s");

        Assert.Equal(ForecastAction.Adjust, forecast.Action);
    }

    private static string Service(string file, string attributes = "") =>
        $"<service name='s' {attributes}><script name='x' file='{file}'/></service>";

    private void Edit() => _cluster.Running("s", "a").InForce(2, Service("/y")).Place("s", new PlacementEvent.Sweep());

    private bool Waits(CommandKind kind = CommandKind.Relocate, TimeSpan waited = default) =>
        CommandPostponement.Applies(_cluster.Situation("s"), kind, node: null, _cluster.Now - waited);
}
