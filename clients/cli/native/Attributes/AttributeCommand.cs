using System.CommandLine;
using System.Text.Json;
using Quorate.Cli.Api;
using Quorate.Cli.Display;
using Quorate.Contracts.V1;
using Quorate.Model;

namespace Quorate.Cli.Attributes;

/// <summary><c>quorate attributes</c>: shows, sets and deletes node attributes.</summary>
internal static class AttributeCommand
{
    public static Command Create()
    {
        Option<bool> json = JsonOutput.Option();
        Command command = new("attributes", "Show node attributes, including promotion scores.") { Set(), Delete(), json };
        command.SetAction((parsed, cancellation) => RunAsync(HttpMethod.Get, "api/attributes", parsed.GetValue(json), cancellation));
        return command;
    }

    private static Command Set()
    {
        (Argument<string> node, Argument<string> name) = Names();
        Argument<string> value = new("VALUE") { Description = "The value." };
        Option<bool> untilReboot = new("--until-reboot") { Description = "Forget the value when the node restarts or is fenced." };
        Option<bool> json = JsonOutput.Option();
        Command set = new("set", "Set a node attribute. Services whose rules it breaks move or stop.")
        {
            node, name, value, untilReboot, json,
        };
        set.SetAction((parsed, cancellation) => RunAsync(
            HttpMethod.Put,
            PathOf(parsed.GetRequiredValue(node), parsed.GetRequiredValue(name))
                + $"?value={Uri.EscapeDataString(parsed.GetRequiredValue(value))}" + (parsed.GetValue(untilReboot) ? "&until=reboot" : ""),
            parsed.GetValue(json), cancellation));
        return set;
    }

    private static Command Delete()
    {
        (Argument<string> node, Argument<string> name) = Names();
        Option<bool> json = JsonOutput.Option();
        Command delete = new("delete", "Delete a node attribute.") { node, name, json };
        delete.SetAction((parsed, cancellation) => RunAsync(
            HttpMethod.Delete, PathOf(parsed.GetRequiredValue(node), parsed.GetRequiredValue(name)), parsed.GetValue(json), cancellation));
        return delete;
    }

    private static (Argument<string> Node, Argument<string> Name) Names() =>
        (new("NODE") { Description = "The node." }, new("NAME") { Description = "The attribute's name." });

    private static string PathOf(string node, string name) =>
        $"api/nodes/{Uri.EscapeDataString(node)}/attributes/{Uri.EscapeDataString(name)}";

    private static async Task<int> RunAsync(HttpMethod method, string path, bool isJson, CancellationToken cancellation)
    {
        using ClusterApi api = ClusterApi.FromEnvironment();
        if (await api.TryRequestAsync(method, path, ApiJson.Default.NodeAttributeValueArray, cancellation) is not { } attributes)
        {
            return ExitCode.Refused;
        }

        Console.Out.WriteLine(isJson ? JsonSerializer.Serialize(attributes, ApiJson.Default.NodeAttributeValueArray)
            : attributes.Length == 0 ? "No attribute is set."
            : string.Join('\n', TextTable.Lines([["NODE", "NAME", "LIFETIME", "VALUE"], .. attributes.Select(Row)], int.MaxValue)));
        return ExitCode.Done;
    }

    private static string[] Row(NodeAttributeValue attribute) =>
    [
        PlainText.Line(attribute.Node?.Value ?? "(cluster)"), PlainText.Line(attribute.Name),
        attribute.UntilReboot ? "until reboot" : "permanent", PlainText.Line(attribute.Value ?? ""),
    ];
}
