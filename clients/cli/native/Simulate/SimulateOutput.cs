using System.Text.Json.Nodes;
using Quorate.Cli.Display;
using Quorate.Scheduler.Core.Placement;
using Quorate.Scheduler.Core.Placement.Forecasts;

namespace Quorate.Cli.Simulate;

/// <summary>The plan as a program or a person reads it.</summary>
internal static class SimulateOutput
{
    /// <summary><c>{"quorate": ..., "services": [{"name", "action", "node", "scores", "reason"}]}</c>.</summary>
    public static string Json(OfflinePlan plan) => JsonOutput.Text(
        new JsonObject { ["quorate"] = plan.IsQuorate, ["services"] = JsonOutput.Array(plan.Services.Select(Describe)) });

    /// <summary>The same as a table.</summary>
    public static string Table(OfflinePlan plan)
    {
        string[][] rows =
        [
            ["SERVICE", "ACTION", "NODE", "SCORES", "REASON"],
            .. plan.Services.Select(service => (string[])
                [service.Service.Value, Word(service.Action), service.Node?.Value ?? "-", Scores(service), service.Reason]),
        ];
        IEnumerable<string> lines = TextTable.Lines(rows, Terminal.Width);
        return $"{(plan.IsQuorate ? "quorate" : "not quorate")}{Environment.NewLine}{string.Join(Environment.NewLine, lines)}";
    }

    private static string Scores(ServicePlan service) => string.Join(' ', service.Scores.Select(score => $"{score.Node}={Word(score.Score)}"));

    private static JsonObject Describe(ServicePlan service) => new()
    {
        ["name"] = service.Service.Value,
        ["action"] = Word(service.Action),
        ["node"] = service.Node?.Value,
        ["scores"] = new JsonObject(service.Scores.Select(score => KeyValuePair.Create(score.Node.Value, (JsonNode?)Word(score.Score)))),
        ["reason"] = service.Reason,
    };

    private static string Word(PlacementAction action) => action switch
    {
        PlacementAction.Start or PlacementAction.TakeOver => "start",
        PlacementAction.Relocate => "relocate",
        PlacementAction.Stop => "stop",
        _ => "none",
    };

    private static string Word(Score score) => score switch
    {
        Score.Best => "best",
        Score.Better => "better",
        Score.Good => "good",
        _ => "illegal",
    };
}
