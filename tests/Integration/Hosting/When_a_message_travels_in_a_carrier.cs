using System.Text.Json;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting.Bus;

namespace Quorate.Tests.Integration.Hosting;

/// <summary>Source: docs/decisions/0066.</summary>
public sealed class When_a_message_travels_in_a_carrier
{
    private static readonly ServiceName Web = new("service:web");
    private static readonly NodeInventory Inventory = new() { Node = new("n1"), Incarnation = new("a"), Sequence = 7, Services = [] };

    [Fact]
    public void An_order_arrives_unchanged()
    {
        SearchForCopies search = new() { Search = new() { ConfigurationDigest = "d", Services = [] } };
        StopCopies stop = new() { Services = [Web] };
        FreezesChanged freezes = new() { Frozen = [], Unfrozen = [Web] };
        InspectNode query = new() { Id = "q", Service = Web };

        AssertHolds(Carriers.Wrap(search), search);
        AssertHolds(Carriers.Wrap(stop), stop);
        AssertHolds(Carriers.Wrap(freezes), freezes);
        AssertHolds(query, query);
    }

    [Fact]
    public void A_report_arrives_unchanged_and_without_its_inventory()
    {
        (NodeName node, Incarnation incarnation) = (Inventory.Node, Inventory.Incarnation);
        object[] reports =
        [
            new NodeInspected { Node = node, Incarnation = incarnation, Inspection = new() { Id = "q", IsSelfFencing = true }, Runs = [] },
            new StraysSurveyed { Node = node, Incarnation = incarnation, Sequence = 6, Survey = new() { Found = [], Absent = [Web] } },
            new AttributesReported { Node = node, Incarnation = incarnation, Report = new() { Version = 2, IsAdditional = true } },
        ];

        Assert.All(reports, report => AssertHolds(Carriers.Wrap(report, Inventory), report));
    }

    [Fact]
    public void Findings_follow_their_inventory()
    {
        CopiesSearched search =
            new() { Node = Inventory.Node, Incarnation = Inventory.Incarnation, Findings = [new() { Service = Web, Epoch = 3 }] };

        AssertHolds(Carriers.Wrap(search, Inventory), Inventory, search);
    }

    [Fact]
    public void A_periodic_inventory_also_brings_the_attributes()
    {
        NodeInventory periodic = Inventory with { Attributes = new() { Version = 2 } };

        AssertHolds(
            periodic, new AttributesReported { Node = periodic.Node, Incarnation = periodic.Incarnation, Report = periodic.Attributes },
            periodic);
    }

    private static void AssertHolds(object carrier, params object[] expected) =>
        Assert.Equal(expected.Select(Text), Carriers.Unwrap(JsonSerializer.Deserialize(Json(carrier), carrier.GetType())!).Select(Text));

    private static string Json(object message) => JsonSerializer.Serialize(message);

    private static string Text(object message) => $"{message.GetType().Name} {Json(message)}";
}
