using Quorate.Executor.Core.Leases;

namespace Quorate.Tests.Unit.ExecutorService;

public sealed class When_heartbeats_are_aligned
{
    [Theory]
    [InlineData(0, 600)]
    [InlineData(3, 597)]
    [InlineData(1600, 200)]
    [InlineData(598, 600)]
    public void The_next_is_due_at_a_multiple_of_the_interval_and_never_later_than_usual(int now, int pause) => Assert.Equal(
        pause, HeartbeatRhythm.Align(TimeSpan.FromMilliseconds(600), DateTimeOffset.UnixEpoch.AddMilliseconds(now)).TotalMilliseconds);
}
