using System.Collections.Immutable;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Agents;
using Quorate.Model.Resources;

namespace Quorate.Executor.Service.Diagnostics;

/// <summary>Lists the node's OCF agents, and reads the metadata of one.</summary>
internal static class AgentInventory
{
    private const int AgentsMax = 2_000;
    private const int MetadataTimeoutMilliseconds = 4_000;

    private static readonly EnumerationOptions TwoLevels = new() { RecurseSubdirectories = true, MaxRecursionDepth = 2 };

    /// <summary>Adds the result of <see cref="InspectNode.Agent"/> to a response.</summary>
    public static async Task<NodeInspection> AddAsync(
        NodeInspection response, string agent, IReadOnlyList<string> directories, Func<AgentInvocation, Task<AgentResult>> run)
    {
        if (AgentCall.ParseAgentName(agent) is not var (provider, type))
        {
            return response with { Agents = [.. directories.SelectMany(AgentsIn).Distinct().Take(AgentsMax)] };
        }

        AgentResult result = await run(new AgentInvocation
        {
            Class = AgentClass.Ocf,
            Provider = provider,
            Type = type,
            Action = "meta-data",
            Resource = $"ocf:{type}",
            Environment = ImmutableSortedDictionary<string, string>.Empty,
            TimeoutMilliseconds = MetadataTimeoutMilliseconds,
        });
        return response with { Agents = result.End == AgentEnd.Missing ? [] : [agent], AgentMetadata = result.Output };
    }

    /// <summary>Follows the guard's search rules. A file directly in the directory belongs to the provider <c>quorate</c>.</summary>
    private static IEnumerable<string> AgentsIn(string directory) =>
        from file in Directory.Exists(directory)
            ? new DirectoryInfo(directory).EnumerateFiles("*", TwoLevels)
            : []
        let name = Path.GetRelativePath(directory, file.FullName).Split('/') switch
        {
            ["resource.d", var provider, var type] => $"{provider}:{type}",
            [var provider, var type] => $"{provider}:{type}",
            [var type] => $"quorate:{type}",
            _ => "",
        }
        where AgentCall.ParseAgentName(name) is not null && file.UnixFileMode.HasFlag(UnixFileMode.UserExecute)
        select name;
}
