using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Nodes;
using Quorate.Cli.Api;
using Quorate.Cli.Display;
using Quorate.Cli.Editing;
using Quorate.Contracts.Views;
using Quorate.Model;
using Quorate.Model.Configuration;
using Quorate.Model.Editing;
using Quorate.Model.Resources;

namespace Quorate.Cli.Fence;

/// <summary><c>quorate device add|set|remove|list|test</c>. They are not below <c>fence</c>, whose next word can be any node.</summary>
internal static class DeviceCommands
{
    private const string Options = "Options of the fence agent, such as ip and username.";

    public static Command Create()
    {
        Argument<string> device = new("DEVICE") { Description = "The fence device's name." };
        Argument<string> agent = new("AGENT") { Description = "The fence agent, such as fence_ipmilan." };
        Option<string[]> nodes =
            new("--nodes") { Description = "The nodes that it fences.", HelpName = "NODE[=PLUG],...", Required = true };
        Option<string?> method = new("--method")
        {
            Description = "Join this method, all of whose devices must succeed. Default: a new last method with the device's name; "
                + "for a second power outlet, that of the first.",
            HelpName = "NAME",
        };
        return new("device", "Add, change, remove, list or test fence devices.")
        {
            new EditCommand("add", "Add a fence device.") { device, agent, nodes, method }.WithAttributes(canUnset: false, Options)
                .Edits((parsed, text, values) => FenceEdits.Add(
                    text, Name(parsed), parsed.GetRequiredValue(agent), parsed.GetValue(method),
                    [.. parsed.GetRequiredValue(nodes).SelectMany(list => list.Split(','))], values)),
            new EditCommand("set", "Change the options of a fence device.") { device }.WithAttributes(canUnset: true, Options)
                .Edits((parsed, text, values) => FenceEdits.Set(text, Name(parsed), values)),
            new EditCommand("remove", "Remove a fence device, and the methods that use it.") { device }
                .Edits((parsed, text, _) => FenceEdits.Remove(text, Name(parsed))),
            Query("list", "Show each node's fence devices, in the order of their use.", ListAsync),
            Query("test", "Log in to each device, and switch nothing. Exit: 0 all respond, 1 otherwise.", TestAsync),
        };

        string Name(ParseResult parsed) => parsed.GetRequiredValue(device);
    }

    /// <summary>The node, method, name and agent of each use of a device.</summary>
    public static async Task<string[][]> ReadAsync(ClusterApi api, CancellationToken cancellation)
    {
        string text = (await api.GetConfigurationAsync(version: null, cancellation))?.Text ?? "";
        return
        [
            .. from node in ClusterConfigurationReader.Read(text, ResourceTypeCatalog.BuiltIn).Configuration?.Nodes ?? []
               from method in node.FenceMethods
               from device in method.Devices
               select (string[])[node.Name.Value, method.Name, device.Name, device.Agent],
        ];
    }

    private static Command Query(string word, string description, Func<ClusterApi, bool, CancellationToken, Task<int>> run)
    {
        Option<bool> json = JsonOutput.Option();
        Command command = new(word, description) { json };
        command.SetAction(async (parsed, cancellation) =>
        {
            using ClusterApi api = ClusterApi.FromEnvironment();
            return await run(api, parsed.GetValue(json), cancellation);
        });
        return command;
    }

    private static async Task<int> ListAsync(ClusterApi api, bool isJson, CancellationToken cancellation)
    {
        string[] fields = ["node", "method", "device", "agent"];
        string[][] rows = await ReadAsync(api, cancellation);
        Terminal.Write(isJson
            ? [JsonOutput.Text(JsonOutput.Array(rows.Select(row =>
                new JsonObject(fields.Zip(row, (field, value) => KeyValuePair.Create(field, (JsonNode?)value))))))]
            : TextTable.Lines(rows.Prepend([.. fields.Select(field => field.ToUpperInvariant())]), Terminal.Width));
        return ExitCode.Done;
    }

    private static async Task<int> TestAsync(ClusterApi api, bool isJson, CancellationToken cancellation)
    {
        ILookup<string?, FindingView> found = (await api.GetDoctorAsync(cancellation)).Findings
            .Where(finding => finding is { Check: "fencing" } or { Code: "fence-distrusted" })
            .ToLookup(finding => finding.Node?.Value);
        FindingView[] findings =
        [
            .. (await ReadAsync(api, cancellation)).Select(row => row[0]).Distinct()
                .SelectMany(node => found[node].DefaultIfEmpty(new()
                {
                    Severity = "warning", Check = "fencing", Node = new(node), Text = $"The devices of {node} were not checked.",
                })),
        ];
        bool isSound = findings.Length > 0 && findings.All(finding => finding.Severity == "ok");
        DoctorView view = new() { Status = isSound ? "ok" : "critical", Findings = findings };
        Terminal.Write(isJson ? [JsonSerializer.Serialize(view, ApiJson.Default.DoctorView)]
            : findings.Select(finding => PlainText.Line($"{finding.Text} {finding.Remedy}".Trim()))
                .DefaultIfEmpty("No device was checked; see quorate doctor."));
        return isSound ? ExitCode.Done : ExitCode.Refused;
    }
}
