using System.Globalization;
using System.Text.Json.Nodes;
using Quorate.Cli.Display;
using Quorate.Cli.Editing;
using Quorate.Contracts.Views;
using Quorate.Model.Configuration;
using Quorate.Model.Deltas;

namespace Quorate.Cli.Config;

/// <summary>The difference between two configurations as a person or a program reads it.</summary>
internal static class ConfigDiffOutput
{
    /// <summary>Services first, each with its operations in order, then all that stops and starts nothing.</summary>
    public static string Text(
        ClusterConfiguration before, ClusterConfiguration after, ConfigurationDelta delta, IReadOnlyList<SimulatedServiceView>? outcomes)
    {
        List<string> lines = [string.Create(CultureInfo.InvariantCulture, $"version {before.Version} to {after.Version}{Advice(before, after)}")];
        lines.AddRange(ChangeReport.Lines(delta, outcomes));
        if (lines.Count == 1)
        {
            lines.Add("nothing would stop, start or be reconfigured");
        }

        return EditText.Join(lines);
    }

    /// <summary>
    /// <c>{"oldVersion", "newVersion", "services": [{"name", "change", "reason", "leftRunning", "down": [{"resource", "action", "reason"}],
    /// "up": [...]}], "elements": [{"element", "change", "reason"}]}</c>. <c>affected</c> lists, like <c>services</c>, those
    /// whose definition is unchanged. Against a cluster, a service may have <c>waitReason</c>, and an operation has <c>node</c>.
    /// </summary>
    public static JsonObject Json(
        ClusterConfiguration before, ClusterConfiguration after, ConfigurationDelta delta, IReadOnlyList<SimulatedServiceView>? outcomes)
    {
        ILookup<bool, ServiceEffect> byDifference = ChangeReport.Of(delta, outcomes).ToLookup(effect => effect.Delta is not null);
        return new()
        {
            ["oldVersion"] = before.Version,
            ["newVersion"] = after.Version,
            ["services"] = JsonOutput.Array(byDifference[true].Select(Describe)),
            ["affected"] = JsonOutput.Array(byDifference[false].Select(Describe)),
            ["elements"] = JsonOutput.Array(delta.Elements.Select(element =>
                new JsonObject { ["element"] = element.Element, ["change"] = Word(element.Kind), ["reason"] = element.Reason })),
        };
    }

    /// <summary>Source: issue 4, deliverable 5: a version must grow to be applied.</summary>
    private static string Advice(ClusterConfiguration before, ClusterConfiguration after) =>
        after.Digest != before.Digest && after.Version <= before.Version ? ": raise config_version, or the new configuration cannot be applied" : "";

    private static JsonObject Describe(ServiceEffect effect) => new JsonObject
    {
        ["name"] = effect.Name.Value,
        ["change"] = effect.Delta?.Kind.ToString().ToLowerInvariant() ?? effect.Outcome?.Action,
        ["reason"] = effect.Reason,
        ["leftRunning"] = effect.Delta is { IsLeftRunning: true, Down.IsEmpty: true },
        ["waitReason"] = effect.Outcome?.WaitReason,
        ["down"] = JsonOutput.Array(effect.Operations.Where(operation => operation.Action == "stop").Select(Describe)),
        ["up"] = JsonOutput.Array(effect.Operations.Where(operation => operation.Action != "stop").Select(Describe)),
    }.OmitIfNull("waitReason");

    private static JsonObject Describe(ResourceOperationView operation) => new JsonObject
    {
        ["resource"] = operation.Resource, ["action"] = operation.Action, ["reason"] = operation.Reason, ["node"] = operation.Node?.Value,
    }.OmitIfNull("node");

    private static string Word(DeltaKind kind) => kind.ToString().ToLowerInvariant();
}
