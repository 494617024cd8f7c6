using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Configuration;
using Quorate.Model.Fencing;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Fencing;

namespace Quorate.Tests.Unit.Quorum;

/// <summary>Source: fence_node(8); contracts FenceNode.</summary>
public sealed class When_an_operator_orders_a_fence
{
    /// <summary>The answer comes when it has begun; an operator who takes that for the end starts services twice.</summary>
    [Fact]
    public void The_answer_says_that_it_has_only_begun_and_where_its_end_is_told()
    {
        ClusterNode node = Cluster.Of("n1").Nodes[0] with { FenceMethods = [new FenceMethod("power", [])] };
        FenceNode order = new() { RequestId = "r1", Node = new("n1") };

        FenceOrderDecision decision = FenceOrder.Decide(order, node, Cluster.Leased("n1", "a", 1), Cluster.Quorate);

        Assert.Equal((ResultCode.Success, new Incarnation("a")), (decision.Result, decision.Incarnation));
        Assert.Equal("node 'n1', incarnation a, is being fenced; quorate fence log n1 shows the result", decision.Reason);
    }

    /// <summary>An acknowledgement is refused for a node that is online, and for a lost one an order changes nothing.</summary>
    [Fact]
    public void When_no_device_did_it_a_node_that_is_online_is_told_from_one_that_is_lost()
    {
        LeaseRow online = Cluster.Leased("n1", "a", 1);

        Assert.Equal(
            "the node is online, so fencing is not retried; repair its devices, then run quorate fence n1: no answer",
            FenceOrder.Explain(online, Cluster.Quorate, "no answer"));
        Assert.Equal("no answer", FenceOrder.Explain(online.As(LeaseState.Lost), Cluster.Quorate, "no answer"));
        Assert.Equal("no answer", FenceOrder.Explain(online, Cluster.Quorate with { FormedAt = 6, Generation = 6 }, "no answer"));
    }
}
