using System.Globalization;
using Quorate.Cli.Display;
using Quorate.Cli.Status;
using Quorate.Contracts;
using Quorate.Contracts.Views;

namespace Quorate.Cli.Why;

/// <summary>A service's placement and history as lines for a person.</summary>
internal static class WhyText
{
    /// <summary>What it is, why; then what the planner would do with it now, and how it last decided, each with a line for every node.</summary>
    public static string Of(PlacementView why)
    {
        return string.Join(Environment.NewLine,
        [
            $"{State(why.Service)}: {why.Service.Reason}",
            .. SuccessorLines(why.Service),
            $"Current plan: {why.Reason}",
            .. Lines(why.Nodes, why.Node, "selected", "eligible"),
            .. why.Last is { } placed ? [$"Last decided {Terminal.Time(placed.At)}: {placed.Reason}", .. Lines(placed.Nodes, placed.Node,
                "selected",
                "eligible")] : Array.Empty<string>(),
        ]);
    }

    /// <summary>The name, state, node and flags of a service.</summary>
    public static string State(ServiceView service)
    {
        string where = service.Owner is { } owner ? $" on {owner}" : service.LastOwner is { } last ? $", last on {last}" : "";
        string flags = service.Flags.Count == 0 ? "" : $" [{string.Join(", ", service.Flags)}]";
        flags += FreshnessText.Mark(service.Freshness);
        return $"{service.Name} is {Word(service.State)}{where}{flags} since {Terminal.Time(service.Since)}";
    }

    private static string[] SuccessorLines(ServiceView service) => service switch
    {
        { Successor: { } successor } => [$"Successor: {successor}"],
        { NoSuccessorReason: { } reason } => [$"No successor: {reason}"],
        _ => [],
    };

    private static IEnumerable<string> Lines(IReadOnlyList<NodeScoreView> nodes, NodeName? chosen, string isChosen, string isFree)
    {
        int width = nodes.Select(node => node.Node.Value.Length).DefaultIfEmpty().Max();
        return nodes.Select(node => $"  {node.Node.Value.PadRight(width)}  {node.Score,-7}  {node.Objection ?? (node.Node == chosen ? isChosen : isFree)}");
    }

    /// <summary>A line for each transition, oldest first: when, from, to, where, why, who asked. Where there may be older ones, a last line says how to see them.</summary>
    /// <param name="service">The service.</param>
    /// <param name="history">Its transitions.</param>
    /// <param name="asked">How many were asked for.</param>
    public static string Of(ServiceName service, IReadOnlyList<TransitionView> history, int asked) => history.Count == 0
        ? $"No transitions are recorded for {service}."
        : string.Join(Environment.NewLine, [.. history.Select(Line), .. history.Count < asked ? [] : new[] { string.Create(CultureInfo.InvariantCulture, $"Older ones, if there are any: --before {history[0].Id}") }]);

    private static string Line(TransitionView transition) => string.Create(
        CultureInfo.InvariantCulture,
        $"{Terminal.Time(transition.At)}  {(transition.Member is { } member ? $"{member}  " : "")}{Word(transition.From),-13} -> "
        + $"{Word(transition.To),-13} {transition.Owner?.Value ?? "-"}  epoch {transition.Epoch}  "
        + $"{transition.Reason} ({transition.Cause})");

    private static string Word(ServiceState state) => state.ToString().ToLowerInvariant();
}
