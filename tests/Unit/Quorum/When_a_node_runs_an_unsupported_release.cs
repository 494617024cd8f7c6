using System.Text.Json;
using MassTransit;
using MassTransit.Serialization;
using Quorate.Contracts.V1;
using Quorate.Quorum.Core;

namespace Quorate.Tests.Unit.Quorum;

public sealed class When_a_node_runs_an_unsupported_release
{
    /// <summary>The fields of a heartbeat of 0.4.0.</summary>
    private const string Fields = """
        "node":"n1","incarnation":"a","sequence":101,"newestAnswer":100,"newestBusAnswer":100,
        "promise":{"stopDeadlineMilliseconds":500,"watchdogMilliseconds":200,"isSelfFencing":true,"onLeaseLoss":"stop",
        "isOnLeaseLossApplied":true},"failsafeReplicas":null,"provenEnded":[],"highestArbiter":null,"hasHeldLease":true,
        "handingOver":false,"leaving":false,"problems":null,"heuristicsPending":false,"canSearch":true,"isAdopting":false
        """;

    private static readonly LeaseRow Lease = Cluster.Leased("n1", "a", 100);

    [Theory, InlineData(false), InlineData(true)]
    public void Its_heartbeat_is_refused_with_the_release_to_install(bool overBus)
    {
        NodeHeartbeat heartbeat = Read($"{{{Fields}}}", overBus);

        AdmissionDecision decision = heartbeat.Answer(Cluster.Quorate, Lease, Lease);

        Assert.EndsWith("install 0.5.0 first", Assert.IsType<AdmissionDecision.Refuse>(decision).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void It_can_still_leave()
    {
        NodeHeartbeat heartbeat = Read($"{{{Fields}}}", overBus: false) with { Leaving = true };

        Assert.IsType<AdmissionDecision.Leave>(heartbeat.Answer(Cluster.Quorate, Lease, Lease));
    }

    [Theory, InlineData(false), InlineData(true)]
    public void A_supported_node_is_renewed_even_if_it_cannot_read_its_boot(bool overBus)
    {
        NodeHeartbeat heartbeat = Read(JsonSerializer.Serialize(Cluster.Beat("n1", "a", 101), OptionsFor(overBus)), overBus);

        Assert.Equal(HeartbeatVerdict.Granted, heartbeat.Answer(Cluster.Quorate, Lease, Lease).Verdict);
    }

    /// <summary>The broker would refuse a further exchange for the interface through which the release is recognized.</summary>
    [Fact]
    public void A_heartbeat_has_one_message_type() => Assert.Single(MessageTypeCache<NodeHeartbeat>.MessageTypeNames);

    private static JsonSerializerOptions OptionsFor(bool overBus) =>
        overBus ? SystemTextJsonMessageSerializer.Options : JsonSerializerOptions.Web;

    private static NodeHeartbeat Read(string json, bool overBus) =>
        Assert.IsType<NodeHeartbeat>(JsonSerializer.Deserialize<NodeHeartbeat>(json, OptionsFor(overBus)));
}
