using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Peers;

namespace Quorate.Tests.Unit.Quorum;

/// <summary>The requests to one or both peers fail at second 10, and peer 1 responds again at second 11.</summary>
[Trait("Rule", "S16")]
public sealed class When_the_network_returns
{
    private static readonly PeerReport Report = new("peer", []);

    [Theory]
    [InlineData(true, 12, 1, 2)]
    [InlineData(false, 13, 1, 2)]
    [InlineData(false, 12, 2)]
    public void A_replica_that_reached_no_peer_gives_the_primary_a_ttl(bool waits, int second, params int[] failed)
    {
        SilenceLog connected =
            new SilenceLog(QuorumTiming.For(At(3))).WithReport(1, Report, At(0), At(0)).WithReport(2, Report, At(0), At(0));

        SilenceLog log =
            failed.Aggregate(connected, (before, peer) => before.WithoutReport(peer, At(10))).WithReport(1, Report, At(11), At(11));

        Assert.Equal(waits, log.WasJustIsolated(At(second)));
    }

    private static TimeSpan At(int second) => TimeSpan.FromSeconds(second);
}
