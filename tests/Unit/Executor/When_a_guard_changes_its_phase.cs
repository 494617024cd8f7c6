using Quorate.Contracts;
using Quorate.Executor.Core.Guarding;

namespace Quorate.Tests.Unit.Executor;

[Trait("Rule", "S9")]
public sealed class When_a_guard_changes_its_phase
{
    private static readonly Incarnation First = new("a");
    private static readonly Incarnation Second = new("b");
    private static readonly GuardState Serving = new GuardState(null, OnLeaseLoss.Stop).Finish(First).Renew(Lease(1_000), now: 0)!;

    [Fact]
    public void An_ending_leads_to_a_new_incarnation_without_a_lease()
    {
        GuardState ending = Serving.End(isLeaving: false);

        Assert.NotNull(ending.Refuse(First));
        Assert.Null(ending.Renew(Lease(2_000), now: 0));
        Assert.True(ending.Finish(Second) is { Phase: GuardPhase.Serving, Incarnation.Value: "b", LeaseDeadline: 0 });
    }

    [Fact]
    public void No_incarnation_follows_a_shutdown_however_the_last_one_ends()
    {
        GuardState handingOver = Serving.Shutdown(runsServices: true, now: 0);
        GuardState[] leaving =
        [
            handingOver.End(isLeaving: false), handingOver.Shutdown(runsServices: true, now: 0),
            Serving.Shutdown(runsServices: false, now: 0), Serving.Shutdown(runsServices: true, now: 1_000),
            Serving.End(isLeaving: false).Shutdown(runsServices: true, now: 0),
        ];

        Assert.Null(handingOver.Refuse(First));
        Assert.All(leaving, state => Assert.Equal((GuardPhase.Leaving, GuardPhase.Left), (state.Phase, state.Finish(Second).Phase)));
    }

    [Theory]
    [InlineData(OnLeaseLoss.Stop, 999, true)]
    [InlineData(OnLeaseLoss.Stop, 1_000, false)]
    [InlineData(OnLeaseLoss.Maintenance, 1_000, true)]
    public void An_expired_lease_returns_only_if_services_were_kept_running(OnLeaseLoss policy, long now, bool isRenewed) =>
        Assert.Equal(isRenewed, (Serving with { OnLeaseLoss = policy }).Renew(Lease(2_000), now) is not null);

    private static GuardRequest.Lease Lease(long deadline) => new() { Incarnation = First, DeadlineMilliseconds = deadline };
}
