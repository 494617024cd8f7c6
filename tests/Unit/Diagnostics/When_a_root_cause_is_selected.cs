using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Diagnostics;
using static Quorate.Tests.Unit.Diagnostics.Samples;

namespace Quorate.Tests.Unit.Diagnostics;

public sealed class When_a_root_cause_is_selected
{
    private static readonly ServiceRecord Stopped = ServiceRecord.New(Web.Name, Now) with { State = ServiceState.Stopped };

    [Theory]
    [InlineData(ServiceState.Stopped, "start", "stop")]
    [InlineData(ServiceState.Failed, "stop", "start")]
    public void A_failed_cleanup_is_the_cause_only_if_it_blocks_recovery(ServiceState state, string cause, string related)
    {
        DiagnosisView view = ServiceDiagnosis.Of(Stopped with { State = state }, Status, [Failure("start", 1), Failure("stop", 2)], []);

        Assert.Equal((cause, related), (view.Failure?.Action, Assert.Single(view.Related).Action));
    }

    [Theory]
    [InlineData(ServiceState.Recoverable, true)]
    [InlineData(ServiceState.Stopped, false)]
    public void A_failed_check_is_current_only_if_it_ended_the_run(ServiceState next, bool isCurrent)
    {
        TransitionView started =
            new() { Id = 1, At = Now, From = ServiceState.Starting, To = ServiceState.Started, Epoch = 3, Reason = "", Cause = "" };
        TransitionView ended = started with { Id = 2, To = next };

        DiagnosisView view = ServiceDiagnosis.Of(Stopped, Status, [Failure("start", 1), Failure("status", 3)], [started, ended]);

        Assert.Equal(("status", isCurrent), (view.Failure?.Action, view.IsCurrent));
        Assert.Empty(view.Related);
    }

    [Fact]
    public void A_service_whose_move_is_planned_waits_for_its_turn() => Assert.EndsWith(
        "until its turn to move.", ServiceDiagnosis.Of(Stopped with { State = ServiceState.Started }, Status, [], [], "relocate").Next,
        StringComparison.Ordinal);

    [Fact]
    public void A_retry_has_a_time_and_a_quoted_command()
    {
        DiagnosisView view = ServiceDiagnosis.Of(Stopped with { Name = new("service:it's $x"), RetryAt = Now }, Status, [], []);

        Assert.Equal((Now, @"quorate enable 'it'\''s $x'"), (view.NextAt, view.Remedies[0].Command));
    }

    [Fact]
    public void No_retry_is_announced_without_quorum() =>
        Assert.Null(ServiceDiagnosis.Of(Stopped with { RetryAt = Now }, Status with { IsQuorate = false }, [], []).NextAt);
}
