using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Scheduler.Core.Maintenance;
using static Quorate.Tests.Unit.Maintenance.Site;

namespace Quorate.Tests.Unit.Maintenance;

public sealed class When_a_roll_takes_a_step
{
    private static readonly DateTimeOffset Start = DateTimeOffset.UnixEpoch;
    private static readonly ServiceView Moved = Web with { Owner = new("n2") };

    private static readonly ClusterView Drained =
        Of(3, 3).With("n1", node => node with { IsDrained = true, DrainState = "drained" }) with { Services = [Moved] };

    private static readonly NodeReadiness Ready = new()
    {
        Obstacles = [], Cautions = [], Missing = [], ObstaclesOfOthers = [], Moved = [Web.Name], HasRestarted = false,
    };

    [Fact]
    public void The_databases_primary_is_last_and_an_empty_node_first() =>
        Assert.Equal(["n3", "n1", "n2"], RollPlan.Order(Of(3, 3), primary: "n2").Select(node => node.Value));

    [Theory]
    [InlineData("running", 1801, "after 1800 s: the command is running")]
    [InlineData("unknown", 1, "outcome of the command on n1 is unknown")]
    [InlineData(null, 1801, "does not respond")]
    public void A_command_without_a_result_pauses_it_and_nothing_reboots(string? state, int seconds, string reason)
    {
        RollDecision decision = RollSteps.Next(At(RollStep.Running), Seen(Drained, state, seconds));

        Assert.Equal((RollOutcome.Pause, null, RollStep.Running), (decision.Outcome, decision.Order, decision.Next.Current()?.Step));
        Assert.Contains(reason, decision.Next.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_resume_after_the_time_limit_still_waits_for_the_command()
    {
        Roll roll = RollSteps.Resume(At(RollStep.Running), Drained, Start);

        for (int round = 0; round < 5; round++)
        {
            RollDecision decision = RollSteps.Next(roll, Seen(Drained, "running"));
            Assert.Equal((RollOutcome.Continue, null), (decision.Outcome, decision.Order));
            roll = decision.Next;
        }

        Assert.Equal(RollStep.Running, roll.Current()?.Step);
    }

    [Theory]
    [InlineData(RollStep.Running)]
    [InlineData(RollStep.Rebooting)]
    public void The_decision_is_made_again_before_each_act(string step)
    {
        RollSituation seen = Seen(Drained, "new");
        RollSituation needed = seen with { Readiness = Ready with { Obstacles = ["n3 must return first."] } };

        Assert.NotNull(RollSteps.Next(At(step), seen).Order);
        Assert.Null(RollSteps.Next(At(step), needed).Order);
        Assert.NotNull(RollSteps.Next(At(step) with { IsForced = true }, needed).Order);
        Assert.Null(RollSteps.Next(At(step), seen with { Status = Drained with { Freshness = Freshness.Stale } }).Order);
        Assert.Null(RollSteps.Next(At(step), Seen(Drained with { Services = [Web] }, "new")).Order);
        Assert.Equal(RollOutcome.Pause, RollSteps.Next(At(step), Seen(Of(3, 3), "new")).Outcome);
    }

    [Theory]
    [InlineData(false, RollStep.Draining)]
    [InlineData(true, RollStep.Running)]
    public void Only_a_forced_one_continues_while_a_service_has_no_node(bool isForced, string step)
    {
        ServiceView stranded = Web with { State = ServiceState.Stopped, Owner = null, Health = ServiceHealth.Down, IsDisplaced = true };

        Roll next = RollSteps.Next(At(RollStep.Draining) with { IsForced = isForced }, Seen(Drained with { Services = [stranded] })).Next;

        Assert.Equal(step, next.Current()?.Step);
    }

    [Fact]
    public void A_machine_is_rebooted_once_also_after_a_resume()
    {
        ClusterView back = Drained.With("n1", node => node with { Boot = "second" });

        foreach (Roll roll in new[] { At(RollStep.Rebooting), RollSteps.Resume(At(RollStep.Rebooting), back, Start) })
        {
            RollDecision decision = RollSteps.Next(roll, Seen(back, "exited"));
            Assert.Equal((null, RollStep.Rejoining), (decision.Order, decision.Next.Current()?.Step));
        }
    }

    [Theory]
    [InlineData(1800, RollOutcome.Continue)]
    [InlineData(1801, RollOutcome.Pause)]
    internal void Its_own_machine_may_be_away_until_the_time_limit(int seconds, RollOutcome outcome) =>
        Assert.Equal(outcome, RollSteps.Next(At(RollStep.Rebooting), Seen(Drained.Without("n1"), null, seconds)).Outcome);

    [Fact]
    public void A_new_fault_pauses_it_and_a_resume_accepts_only_that_one()
    {
        ClusterView failing = Drained with { Services = [Moved with { CheckResult = CheckResult.Failed }] };

        RollDecision paused = RollSteps.Next(At(RollStep.Rejoining), Seen(failing));
        Roll resumed = RollSteps.Resume(paused.Next, failing, Start);

        Assert.Equal(RollOutcome.Pause, paused.Outcome);
        Assert.StartsWith("service:web has failed", paused.Next.Reason, StringComparison.Ordinal);
        Assert.Equal(RollOutcome.Continue, RollSteps.Next(resumed, Seen(failing)).Outcome);
        Assert.Equal("n3 is not online", RollSteps.Next(resumed, Seen(failing.Without("n3"))).Next.Reason);
        Assert.Equal(RollOutcome.Pause, RollSteps.Next(resumed, Seen(failing with { IsMaintenance = true })).Outcome);
    }

    [Theory]
    [InlineData(false, "undrain")]
    [InlineData(true, null)]
    public void It_undrains_a_steady_machine_unless_an_operator_had_drained_it(bool wasDrained, string? command)
    {
        Roll roll = At(RollStep.Rejoining) with { Turn = new() { WasDrained = wasDrained } };
        roll = RollSteps.Next(roll, Seen(Drained)).Next;
        roll = RollSteps.Next(roll, Seen(Drained, seconds: 5) with { Readiness = Ready with { Missing = ["etcd"] } }).Next;
        roll = RollSteps.Next(roll, Seen(Drained, seconds: 11)).Next;
        Assert.Equal(RollStep.Rejoining, roll.Current()?.Step);

        RollDecision decision = RollSteps.Next(roll, Seen(Drained, seconds: 21));

        Assert.Equal(command, decision.Requests.SingleOrDefault()?.Command);
        Assert.Equal(wasDrained, decision.Next.Current() is null);
    }

    [Fact]
    public void A_service_that_does_not_return_is_asked_once_and_then_noted()
    {
        RollSituation seen = Seen(Of(3, 3) with { Services = [Moved] });

        RollDecision first = RollSteps.Next(At(RollStep.Returning), seen);
        RollDecision second = RollSteps.Next(first.Next, seen);

        Assert.Equal(Web.Name, Assert.Single(first.Requests).Service);
        Assert.Empty(second.Requests);
        Assert.Contains("did not return to n1: service:web", Assert.Single(second.Next.Notes), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("second", true, null, RollStep.Rejoining)]
    [InlineData("first", true, true, RollStep.Rebooting)]
    [InlineData("first", false, true, RollStep.Running)]
    [InlineData("first", false, null, RollStep.Rejoining)]
    public void A_command_may_reboot_the_machine_itself_now_or_later(string boot, bool reboots, bool? isScheduled, string step)
    {
        RollCommandStatus ended = new() { State = "exited", ExitCode = 0, IsShutdownScheduled = isScheduled };
        RollSituation seen = Seen(Drained.With("n1", node => node with { Boot = boot }));

        RollDecision decision = RollSteps.Next(
            At(RollStep.Running) with { Reboots = reboots }, seen with { Inspection = new() { Id = "", RollCommand = ended } });

        Assert.Equal(step, decision.Next.Current()?.Step);
    }

    [Fact]
    public void A_node_without_systemd_is_not_drained()
    {
        RollDecision decision = RollSteps.Next(At(RollStep.Deciding) with { Turn = new() }, Seen(Of(3, 3), "unsupported"));

        Assert.Equal((RollOutcome.Pause, 0), (decision.Outcome, decision.Requests.Length));
    }

    private static Roll At(string step) => new()
    {
        Id = "r1", Command = "patch", Reboots = true, TimeLimitSeconds = 1800, StartedAt = Start, StepSince = Start,
        Nodes = [new() { Name = N1, Step = step }], Turn = new() { WasDrained = false, Boot = "first", CommandBoot = "first" },
    };

    private static RollSituation Seen(ClusterView cluster, string? command = null, int seconds = 0) =>
        new(cluster, Ready, Start.AddSeconds(seconds))
        {
            Inspection = command is null ? null : new NodeInspection { Id = "", RollCommand = new() { State = command } },
        };
}
