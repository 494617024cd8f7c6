using Quorate.Contracts.V1;

namespace Quorate.Hosting.Bus;

/// <summary>
/// Converts messages to and from the two that 0.5.0 uses for all of them. Senders wrap while a process of 0.5.0 can be the receiver
/// (docs/decisions/0066). No other code reads or sets the carriers' additional fields.
/// </summary>
internal static class Carriers
{
    private const string NoResponse = "none";

    public static InspectNode Wrap(SearchForCopies message) => new() { Id = NoResponse, Search = message.Search };

    public static InspectNode Wrap(StopCopies message) => new() { Id = NoResponse, Strays = message.Services };

    public static InspectNode Wrap(FreezesChanged message) =>
        new() { Id = NoResponse, Frozen = message.Frozen, Unfrozen = message.Unfrozen };

    public static InspectNode Wrap(AttributesChanged message) => new() { Id = NoResponse, Attributes = message.Snapshot };

    /// <summary>Adds a report to a complete inventory, on which a scheduler of 0.5.0 acts too.</summary>
    public static NodeInventory Wrap(object report, NodeInventory inventory) => report switch
    {
        NodeInspected response => inventory with { Inspection = response.Inspection, Runs = response.Runs },
        CopiesSearched search => inventory with { Findings = search.Findings },
        StraysSurveyed survey => inventory with { Sequence = survey.Sequence, Survey = survey.Survey },
        AttributesReported attributes => inventory with { Attributes = attributes.Report with { IsAdditional = true } },
        StartsReported starts => inventory with { Starts = starts.Report },
        _ => throw new ArgumentException($"An inventory cannot carry {report.GetType().Name}.", nameof(report)),
    };

    /// <summary>Returns the messages that a carrier holds. Any other message is returned unchanged.</summary>
    public static IEnumerable<object> Unwrap(object message) => message switch
    {
        InspectNode { Attributes: { } snapshot } => [new AttributesChanged { Snapshot = snapshot }],
        InspectNode { Search: { } search } => [new SearchForCopies { Search = search }],
        InspectNode { Strays: { } strays } => [new StopCopies { Services = strays }],
        InspectNode carrier when (carrier.Frozen ?? carrier.Unfrozen) is not null =>
            [new FreezesChanged { Frozen = carrier.Frozen ?? [], Unfrozen = carrier.Unfrozen ?? [] }],
        NodeInventory inventory => [.. AttributesIn(inventory), .. StartsIn(inventory), .. ReportsIn(inventory)],
        _ => [message],
    };

    private static AttributesReported[] AttributesIn(NodeInventory carrier) =>
        carrier.Attributes is { } report ? [new() { Node = carrier.Node, Incarnation = carrier.Incarnation, Report = report }] : [];

    private static StartsReported[] StartsIn(NodeInventory carrier) =>
        carrier.Starts is { } report ? [new() { Node = carrier.Node, Incarnation = carrier.Incarnation, Report = report }] : [];

    private static object[] ReportsIn(NodeInventory carrier) => carrier switch
    {
        { Inspection: { } inspection } =>
            [new NodeInspected { Node = carrier.Node, Incarnation = carrier.Incarnation, Inspection = inspection, Runs = carrier.Runs }],
        { Findings: { } findings } =>
        [
            carrier with { Findings = null },
            new CopiesSearched { Node = carrier.Node, Incarnation = carrier.Incarnation, Findings = findings },
        ],
        { Survey: { } survey } =>
            [new StraysSurveyed { Node = carrier.Node, Incarnation = carrier.Incarnation, Sequence = carrier.Sequence, Survey = survey }],
        { Attributes.IsAdditional: true } => [],
        _ => [carrier],
    };
}
