using Quorate.Cli.Api;
using Quorate.Cli.Editing;
using Quorate.Contracts.Views;

namespace Quorate.Cli.Agents;

/// <summary>Looks up OCF agents on the nodes. The agents on the operator's own machine say nothing about the cluster.</summary>
internal static class AgentLookup
{
    public const string NoNodes = "no node reported its OCF agents; check that the nodes are online";

    /// <summary>All agents, or one with its parameters. A name that cannot be that of an agent yields no nodes.</summary>
    public static async Task<AgentsView> FindAsync(ClusterApi api, string? name, CancellationToken cancellation) =>
        await api.FindAsync(
            name is null ? "api/agents" : $"api/agents?agent={Uri.EscapeDataString(name)}", EditingJson.Default.AgentsView, cancellation)
        ?? new() { Agents = [], Nodes = [] };

    /// <summary>What is wrong with an OCF agent that was looked up; null if it is usable on all responding nodes.</summary>
    public static string? Warning(string name, AgentsView found) => found switch
    {
        { Nodes: [] } => $"cannot check {name}: {NoNodes}",
        _ when found.Nodes.Except(found.Agents.SelectMany(agent => agent.Nodes)).ToArray() is { Length: > 0 } lacking =>
            $"{name} is not installed on {string.Join(", ", lacking)}; see `quorate agents list`",
        { Agents: [{ Parameters: [] }] } => $"cannot check the parameters of {name}: its meta-data action lists none",
        _ => null,
    };
}
