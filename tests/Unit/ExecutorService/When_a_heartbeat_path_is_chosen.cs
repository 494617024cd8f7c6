using Quorate.Executor.Core.Leases;

namespace Quorate.Tests.Unit.ExecutorService;

public sealed class When_a_heartbeat_path_is_chosen
{
    [Fact]
    public void The_bus_is_tested_every_five_seconds_while_both_paths_work() =>
        Assert.Equal([1, 6, 11], SecondsWithBus(httpWorks: _ => true, busWorks: _ => true));

    [Fact]
    public void The_bus_takes_over_after_one_heartbeat_without_a_grant_over_HTTP() =>
        Assert.Equal([1, 4, 5, 6, 11], SecondsWithBus(httpWorks: second => second is < 3 or > 5, busWorks: _ => true));

    [Fact]
    public void An_unanswered_bus_is_retried_with_every_heartbeat() =>
        Assert.Equal([1, 6, 7, 8], SecondsWithBus(httpWorks: _ => true, busWorks: second => second is < 2 or > 7));

    [Fact]
    public void Without_HTTP_the_bus_carries_every_heartbeat() =>
        Assert.Equal(Enumerable.Range(1, 12), SecondsWithBus(httpWorks: _ => false, busWorks: _ => true));

    private static List<int> SecondsWithBus(Func<int, bool> httpWorks, Func<int, bool> busWorks)
    {
        List<int> seconds = [];
        LeaseState lease = LeaseState.None;
        foreach (int second in Enumerable.Range(1, 12))
        {
            long now = second * 1000;
            lease = lease.WithSent(now, now);
            if (HeartbeatRhythm.UsesBus(lease, now))
            {
                seconds.Add(second);
                lease = busWorks(second) ? lease.WithAnswer(An.Heard(now, ttl: 5000), overBus: true, now) : lease;
            }

            lease = httpWorks(second) ? lease.WithAnswer(An.Heard(now, ttl: 5000), overBus: false, now) : lease;
        }

        return seconds;
    }
}
