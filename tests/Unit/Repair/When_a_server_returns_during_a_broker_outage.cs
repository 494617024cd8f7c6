using Quorate.Machine.Core.Repair;

namespace Quorate.Tests.Unit.Repair;

public sealed class When_a_server_returns_during_a_broker_outage
{
    [Theory]
    [InlineData(new[] { 1, 1, 1, 1 }, 0)]
    [InlineData(new[] { 1, 1, 2, 2 }, 2)]
    [InlineData(new[] { 1, 2, 1, 2, 1, 2 }, 1)]
    public void The_wait_for_a_formation_begins_again_but_only_once(int[] peersEachMinute, int minute)
    {
        BrokerOutage? outage = peersEachMinute.Index().Aggregate(
            default(BrokerOutage), (before, peers) => BrokerOutage.Continue(before, TimeSpan.FromMinutes(peers.Index), peers.Item));

        Assert.Equal(TimeSpan.FromMinutes(minute), outage?.Since);
    }
}
