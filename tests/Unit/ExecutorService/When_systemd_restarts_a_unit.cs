using Quorate.Executor.Core.Status;

namespace Quorate.Tests.Unit.ExecutorService;

public sealed class When_systemd_restarts_a_unit
{
    [Theory]
    [InlineData(10, "0 0", false, false)]
    [InlineData(10, "3", true, false)]
    [InlineData(10, "3 3", false, false)]
    [InlineData(10, "3 6", true, true)]
    [InlineData(10, "3 6 6", false, false)]
    [InlineData(10, "3 6 0", false, false)]
    [InlineData(30, "0 1 1 2", true, false)]
    [InlineData(1, "1 1 1 2 2", true, true)]
    public void Only_a_restart_before_it_has_settled_is_a_loop(int seconds, string counts, bool isUnsettled, bool isLoop)
    {
        RestartCount restarts = counts.Split(' ').Index().Aggregate(
            RestartCount.None, (seen, check) => seen.After($"NRestarts={check.Item}\nActiveState=active\n", check.Index * seconds * 1000));

        Assert.Equal((isUnsettled, isLoop), (restarts.IsUnsettled, restarts.IsLoop));
    }

    [Fact]
    public void A_unit_without_a_count_is_settled() => Assert.False(RestartCount.None.After("ActiveState=active\n", 0).IsUnsettled);
}
