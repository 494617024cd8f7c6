using System.Text.Json;
using System.Text.Json.Nodes;
using Quorate.Cli.Api;
using Quorate.Cli.Commands;
using Quorate.Cli.Display;
using Quorate.Cli.Editing;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Model;
using Quorate.Model.Configuration;
using Quorate.Model.Deltas;

namespace Quorate.Cli.Config;

/// <summary>The output of <c>quorate config apply</c>.</summary>
internal sealed record ApplyReport(string Path, bool IsDryRun, bool IsJson)
{
    private static readonly string[] DifferenceLists = ["services", "affected", "elements"];

    /// <summary>Null if nothing changed, or if the scheduler's summary is enough.</summary>
    public Comparison? Differences { get; init; }

    /// <summary>The result of <c>--wait</c>; null without it.</summary>
    public RolloutView? Rollout { get; init; }

    /// <summary>Prints the result, and returns the exit status.</summary>
    public int Print(CommandReply reply)
    {
        int? unfinished = Rollout is not { IsComplete: false } ? null
            : Rollout.Services.Any(service => service.HasFailed) ? ExitCode.Refused : ExitCode.NoAnswer;
        if (IsJson)
        {
            Console.WriteLine(Json(reply with { Reasons = [.. reply.Reasons ?? [], .. RolloutLines()], Changed = reply.Changed ?? false }));
            return unfinished ?? (reply.Result == ResultCode.Success ? ExitCode.Done : ExitCode.Refused);
        }

        Outcome outcome = Outcome.Of($"config apply {Path}", reply with { Reasons = WithOperations(reply.Reasons ?? []) }, wait: null);
        int code = (unfinished is null ? outcome : outcome with { Lines = [$"config apply {Path}:", .. outcome.Lines.Skip(1)] }).Print();
        (unfinished is null ? Console.Out : Console.Error).WriteLines(RolloutLines());
        return unfinished ?? code;
    }

    /// <summary>Replaces the scheduler's summary of each change with the change and its operations.</summary>
    private IReadOnlyList<string> WithOperations(IReadOnlyList<string> reasons)
    {
        if (Differences is not var (before, after, outcomes))
        {
            return reasons;
        }

        string[] lines = [.. ChangeReport.Lines(ConfigurationDelta.Between(before, after), outcomes)];
        return [.. reasons.Take(1).Concat(lines).Concat(reasons.Skip(1).Except(lines)).Select(PlainText.Line)];
    }

    private IEnumerable<string> RolloutLines() => Rollout switch
    {
        null => [],
        { IsComplete: true } => [$"version {Rollout.Version} has taken effect"],
        { Services: [] } => [$"version {Rollout.Version} is active, but no scheduler confirmed its effect in time; see quorate status"],
        _ => Rollout.Services
            .Select(service => PlainText.Line($"  {service.Name} {(service.HasFailed ? "failed" : "is not done")}: {service.Reason}"))
            .Prepend($"version {Rollout.Version} is active, but has not taken effect on every service"),
    };

    private string Json(CommandReply reply)
    {
        JsonNode result = JsonSerializer.SerializeToNode(reply, ApiJson.Default.CommandReply) ?? new JsonObject();
        result["version"] = reply.Version;
        result["dryRun"] = IsDryRun;
        JsonNode? differences = Differences is var (before, after, outcomes)
            ? ConfigDiffOutput.Json(before, after, ConfigurationDelta.Between(before, after), outcomes)
            : null;
        foreach (string list in DifferenceLists)
        {
            result[list] = differences?[list]?.DeepClone() ?? new JsonArray();
        }

        if (Rollout is not null)
        {
            result["rollout"] = JsonSerializer.SerializeToNode(Rollout, EditingJson.Default.RolloutView);
        }

        return JsonOutput.Text(result);
    }

    /// <summary>The two configurations, and the simulated outcomes if there are any.</summary>
    internal sealed record Comparison(
        ClusterConfiguration Before, ClusterConfiguration After, IReadOnlyList<SimulatedServiceView>? Outcomes);
}
