using Quorate.Cli.RgTest;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;

namespace Quorate.Cli.Validate;

/// <summary>Checks the options of fence agents and <c>ocf</c> resources against the agents installed on this machine.</summary>
/// <remarks>An agent is only asked for its metadata, and receives nothing from the configuration.</remarks>
internal sealed class InstalledAgents(string ocfRoot = "/usr/lib/ocf", string fenceDirectory = "/usr/sbin")
{
    /// <summary>Returns a warning for each unknown option. An agent that is absent or lists no parameters is skipped.</summary>
    public async Task<IReadOnlyList<ConfigProblem>> CheckAsync(ConfigurationResult read, CancellationToken cancellation)
    {
        List<ConfigProblem> problems = [];
        foreach (var options in read.AgentOptions.GroupBy(option => (option.Agent, option.IsOfFenceAgent)))
        {
            (string agent, bool isFenceAgent) = options.Key;
            string[] arguments = isFenceAgent ? ["-o", "metadata"] : ["meta-data"];
            if ((isFenceAgent ? FenceAgent(agent) : OcfAgent(agent)) is { } file
                && await AgentDirectory.AskAsync(file, arguments, ocfRoot, cancellation) is { Type: { Parameters.Length: > 1 } metadata })
            {
                problems.AddRange(options.Select(option => option.Check(metadata)).OfType<ConfigProblem>());
            }
        }

        return problems;
    }

    private string? OcfAgent(string agent) =>
        AgentCall.ParseAgentName(agent) is var (provider, type) ? Path.Combine(ocfRoot, "resource.d", provider, type) : null;

    /// <summary>Finds only agents built on the fence-agents library. A site's own script might fence on any invocation.</summary>
    private string? FenceAgent(string agent)
    {
        try
        {
            string file = Path.Combine(fenceDirectory, agent);
            return agent.StartsWith("fence_", StringComparison.Ordinal) && !agent.Contains('/')
                && File.ReadLines(file).Any(line => line.StartsWith("from fencing import", StringComparison.Ordinal)) ? file : null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
