using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Mvc;
using Quorate.Contracts.Views;
using Quorate.Hosting.Access;
using Quorate.Hosting.Fencing;
using Quorate.Hosting.Settings;
using Quorate.Model.Resources;

namespace Quorate.Scheduler.Service.Api;

/// <summary>The fence agents on this scheduler's machine.</summary>
internal static class FenceAgentsApi
{
    /// <summary>Programs that are named like agents, and must not be asked for metadata.</summary>
    private static readonly string[] Tools = ["fence_ack_manual", "fence_node", "fence_tool", "fence_virtd", "fence_kdump_send"];

    public static void Map(RouteGroupBuilder api) => api.MapGet("/fence-agents", GetAsync).RequireAuthorization(ApiRole.Operator)
        .WithSummary("The fence agents on this scheduler's machine; ?agent=NAME for one, with its options.");

    private static async Task<Results<Ok<AgentView[]>, BadRequest<ProblemDetails>>> GetAsync(
        [FromServices] QuorateOptions options, CancellationToken ct, string? agent = null)
    {
        IReadOnlyList<string> directories = options.FenceAgentDirectoryList();
        IEnumerable<string> names = directories.Where(Directory.Exists).SelectMany(path => new DirectoryInfo(path).GetFiles("fence_*"))
            .Select(file => file.Name).Except(Tools).Order(StringComparer.Ordinal);
        if (agent is null)
        {
            return TypedResults.Ok<AgentView[]>([.. names.Select(name => new AgentView { Name = name })]);
        }

        if (!names.Contains(agent))
        {
            return ApiInput.BadRequest("this fence agent is not installed; GET /api/fence-agents lists them");
        }

        (string? metadata, _) = await new FenceMetadataSource(new(directories)).ReadAsync(agent, ct);
        return TypedResults.Ok<AgentView[]>([AgentDescriptions.Parse(agent, metadata ?? "") ?? new() { Name = agent }]);
    }
}
