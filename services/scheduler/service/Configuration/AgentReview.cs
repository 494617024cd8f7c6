using System.Collections.Concurrent;
using Quorate.Contracts.Views;
using Quorate.Hosting.Fencing;
using Quorate.Hosting.Settings;
using Quorate.Model.Configuration;
using Quorate.Model.Editing;
using Quorate.Model.Resources;
using Quorate.Scheduler.Service.Api;
using Quorate.Scheduler.Service.Diagnostics;

namespace Quorate.Scheduler.Service.Configuration;

/// <summary>Gets the metadata of the agents that an edit uses: OCF agents from the nodes, and fence agents from this machine.</summary>
internal sealed class AgentReview(ClusterQueries queries, NodeInspections inspections, QuorateOptions options)
{
    /// <summary>A node takes eight queries at a time.</summary>
    private const int ParallelMax = 4;

    private static readonly TimeSpan TimeMax = TimeSpan.FromSeconds(5);

    /// <summary>The findings that the edit introduces. An agent whose metadata does not arrive in time is not checked.</summary>
    public async Task<ConfigProblem[]> RunAsync(ConfigurationResult before, ConfigurationResult after, CancellationToken ct)
    {
        using CancellationTokenSource bound = CancellationTokenSource.CreateLinkedTokenSource(ct);
        bound.CancelAfter(TimeMax);
        ParallelOptions parallel = new() { MaxDegreeOfParallelism = ParallelMax, CancellationToken = bound.Token };
        ConcurrentBag<AgentView> agents = [];
        ConcurrentBag<string> missing = [];
        FenceAgentRunner fencing = new(options.FenceAgentDirectoryList());
        await Task.WhenAll(
            Parallel.ForEachAsync(EditFindings.ChangedAgents(before, after), parallel, async (name, token) =>
            {
                AgentsView found = await AgentsApi.FindAsync(queries, inspections, name, token);
                found.Agents.ToList().ForEach(agents.Add);
                if (found is { Agents: [], Nodes.Count: > 0 })
                {
                    missing.Add(name);
                }
            }),
            Parallel.ForEachAsync(EditFindings.ChangedFenceAgents(before, after), parallel, async (name, token) =>
            {
                if (await UsesLibraryAsync(fencing, name, token)
                    && AgentDescriptions.Parse(name, (await new FenceMetadataSource(fencing).ReadAsync(name, token)).Xml ?? "")
                        is { } agent)
                {
                    agents.Add(agent);
                }
            })).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        ct.ThrowIfCancellationRequested();
        return [.. EditFindings.Between(before, after, [.. agents]), .. EditFindings.OfMissingAgents(before, after, missing)];
    }

    /// <summary>Only an agent built on the fence-agents library is run. A site's own script might fence on any invocation.</summary>
    private static async Task<bool> UsesLibraryAsync(FenceAgentRunner fencing, string agent, CancellationToken ct) =>
        agent.StartsWith("fence_", StringComparison.Ordinal) && !agent.Contains('/') && fencing.Find(agent) is { } file
        && await File.ReadLinesAsync(file, ct).AnyAsync(line => line.StartsWith("from fencing import", StringComparison.Ordinal), ct);
}
