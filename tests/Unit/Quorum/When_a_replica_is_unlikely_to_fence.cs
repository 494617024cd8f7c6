using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Fencing;

namespace Quorate.Tests.Unit.Quorum;

public sealed class When_a_replica_is_unlikely_to_fence
{
    private static readonly QuorumTiming Timing = QuorumTiming.For(TimeSpan.FromSeconds(10));
    private static readonly FencingClaim Claim = new(new("n3.example"), new("c"), null, 1, "lost");

    [Theory]
    [InlineData("quorum-n1", "n2", null, 0)]
    [InlineData("quorum-n1", "n3.example", null, 2)]
    [InlineData("quorum-n3", "n2", null, 3)]
    [InlineData("quorum-n3.example", "n3.example", null, 3)]
    [InlineData("quorum-n1", "n2", "quorum-n1", 2)]
    [InlineData("quorum-n1", "n2", "quorum-n2", 0)]
    public void It_claims_some_heartbeat_intervals_after_the_others(string replica, string failingNode, string? failedOn, int intervals)
    {
        ImmutableHashSet<NodeName> failing = [new NodeName(failingNode)];
        FencingClaim claim = Claim with { Seen = failedOn is null ? null : FailedOn(failedOn) };
        FenceDeferral deferral = new(replica, Timing);

        for (int passed = 0; passed <= intervals; passed++)
        {
            Assert.Empty(deferral.Ready);
            deferral = deferral.Next([claim], failing, Timing.Ttl + (passed * Timing.HeartbeatInterval));
        }

        Assert.Equal(claim, Assert.Single(deferral.Ready));
    }

    [Theory]
    [InlineData("ipmi", true)]
    [InlineData("pdu", false)]
    public void Only_a_device_of_the_first_method_counts(string device, bool isFailing)
    {
        ClusterConfiguration configuration = ClusterConfigurationReader.Read(
            """
            <cluster name="c" config_version="1">
              <clusternodes><clusternode name="n1" nodeid="1"><fence>
                <method name="1"><device name="ipmi"/></method><method name="2"><device name="pdu"/></method>
              </fence></clusternode></clusternodes>
              <fencedevices><fencedevice name="ipmi" agent="fence_ipmilan"/><fencedevice name="pdu" agent="fence_apc"/></fencedevices>
            </cluster>
            """,
            ResourceTypeCatalog.BuiltIn).Configuration!;

        Assert.Equal(isFailing, FenceDeferral.FailingNodes(configuration, [(new("n1"), device)]).Contains(new("n1")));
    }

    [Fact]
    public void The_next_loss_is_deferred_again()
    {
        FenceDeferral idle = new FenceDeferral("quorum-n3", Timing).Next([Claim], [], TimeSpan.Zero).Next([], [], Timing.Ttl);

        Assert.Empty(idle.Next([Claim], [], 2 * Timing.Ttl).Ready);
    }

    private static FenceRow FailedOn(string replica) => new()
    {
        Node = Claim.Node,
        Incarnation = Claim.Incarnation,
        State = FenceState.Failed,
        Claim = 1,
        Step = 1,
        Round = 3,
        Patience = Timing.Ttl,
        Replica = replica,
        Reason = "lost",
    };
}
