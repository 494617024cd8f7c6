using System.CommandLine;
using System.Text.Json;
using Quorate.Cli.Api;
using Quorate.Cli.Editing;
using Quorate.Contracts.Views;
using Quorate.Model.Resources;

namespace Quorate.Cli.Agents;

/// <summary><c>quorate agents list|describe</c>. Built-in types need no cluster.</summary>
internal static class AgentsCommand
{
    public static Command Create()
    {
        Option<bool> json = new("--json") { Description = "Print the result as JSON." };
        Argument<string> type = new("TYPE") { Description = "A built-in type such as ip, or an OCF agent such as heartbeat:nginx." };
        Command list = new("list", "List the built-in resource types and the OCF agents on the nodes.") { json };
        Command describe = new("describe", "Show the parameters of a resource type or OCF agent.") { type, json };
        list.SetAction((parsed, cancellation) => ListAsync(parsed.GetValue(json), cancellation));
        describe.SetAction((parsed, cancellation) => DescribeAsync(parsed.GetRequiredValue(type), parsed.GetValue(json), cancellation));
        return new("agents", "List and describe resource types and agents.") { list, describe };
    }

    private static async Task<int> ListAsync(bool asJson, CancellationToken cancellation)
    {
        AgentsView? found = null;
        string reason = AgentLookup.NoNodes;
        try
        {
            using ClusterApi api = ClusterApi.FromEnvironment();
            found = await AgentLookup.FindAsync(api, null, cancellation);
        }
        catch (NoAnswerException failure)
        {
            reason = failure.Message;
        }

        if (found is not { Nodes.Count: > 0 })
        {
            Console.Error.WriteLine($"warning: listing built-in types only: {reason}");
            found = new() { Agents = [.. ResourceTypeCatalog.BuiltIn.Types.Select(AgentDescriptions.Of)], Nodes = [] };
        }

        Console.Out.WriteLine(asJson ? JsonSerializer.Serialize(found, EditingJson.Default.AgentsView) : AgentText.Of(found));
        return ExitCode.Done;
    }

    private static async Task<int> DescribeAsync(string name, bool asJson, CancellationToken cancellation)
    {
        AgentView? agent = ResourceTypeCatalog.BuiltIn.FindInAnyCase(name) is { } type ? AgentDescriptions.Of(type) : null;
        string? problem = agent is null ? AgentDescriptions.UnknownType(name) : null;
        if (AgentDescriptions.OcfName(name) is { } ocfName)
        {
            using ClusterApi api = ClusterApi.FromEnvironment();
            AgentsView found = await AgentLookup.FindAsync(api, ocfName, cancellation);
            (agent, problem) = (found.Agents.SingleOrDefault(), AgentLookup.Warning(ocfName, found));
        }

        if (problem is not null)
        {
            Console.Error.WriteLine($"{(agent is null ? "quorate" : "warning")}: {problem}");
        }

        if (agent is null)
        {
            return ExitCode.Refused;
        }

        Console.Out.WriteLine(asJson ? JsonSerializer.Serialize(agent, EditingJson.Default.AgentView) : AgentText.Of(agent));
        return ExitCode.Done;
    }
}
