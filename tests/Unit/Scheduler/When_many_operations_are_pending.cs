using Quorate.Contracts.V1;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Workflows;

namespace Quorate.Tests.Unit.Scheduler;

public sealed class When_many_operations_are_pending
{
    private static readonly PendingOperation Start = new(NodeAction.Start, new("n1"), new("a1"), 1, DateTimeOffset.UnixEpoch);

    [Theory]
    [InlineData(8, 0, false)]
    [InlineData(48, 9, true)]
    [InlineData(48, 10, false)]
    [InlineData(10_000, 29, true)]
    [InlineData(10_000, 30, false)]
    [InlineData(10_000, -7_200, false)] // the deadline is from a clock that was ahead
    public void The_first_resend_waits_for_a_bounded_time(int pendingCount, int overdueSeconds, bool waits) =>
        Assert.Equal(waits, Waits(Start, pendingCount, overdueSeconds));

    [Fact]
    public void Other_deadlines_do_not_wait()
    {
        PendingOperation[] others =
            [Start with { Attempt = 2 }, Start with { AwaitsFencing = true }, Start with { AwaitedDependents = "web" }];

        Assert.All(others, pending => Assert.False(Waits(pending, pendingCount: 100, overdueSeconds: 0)));
    }

    private static bool Waits(PendingOperation pending, int pendingCount, int overdueSeconds) => ResendPacing.AwaitsBacklog(
        ServiceRecord.New(new("service:s"), DateTimeOffset.UnixEpoch) with { Pending = pending },
        pendingCount, pending.Deadline.AddSeconds(overdueSeconds));
}
