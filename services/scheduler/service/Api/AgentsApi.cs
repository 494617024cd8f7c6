using System.ComponentModel;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Mvc;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Model.Resources;
using Quorate.Scheduler.Service.Diagnostics;

namespace Quorate.Scheduler.Service.Api;

/// <summary>The built-in resource types, and the OCF agents that the online nodes report on request.</summary>
internal static class AgentsApi
{
    private static readonly TimeSpan NodeTimeout = TimeSpan.FromSeconds(6);

    public static void Map(RouteGroupBuilder api) =>
        api.MapGet("/agents", GetAsync).WithSummary("The built-in resource types and the OCF agents on the online nodes.");

    /// <summary>Asks the nodes for one OCF agent with its parameters, or with <c>*</c> for the names of all.</summary>
    public static async Task<AgentsView> FindAsync(ClusterQueries queries, NodeInspections inspections, string agent, CancellationToken ct)
    {
        InspectNode query = new() { Id = NodeInspections.NewId(), Agent = agent };
        (NodeName Node, NodeInspection? Response)[] reports = await Task.WhenAll((await queries.ClusterAsync(ct)).Nodes
            .Select(async node => (node.Name, await inspections.AskAsync(node, query, NodeTimeout, ct))));
        IEnumerable<AgentView> installed =
            from report in reports
            from name in report.Response?.Agents ?? []
            group report by name into found
            let described = found.Select(report => report.Response?.AgentMetadata).OfType<string>()
                .Select(metadata => AgentDescriptions.Parse(found.Key, metadata)).FirstOrDefault(view => view is not null)
            select (described ?? new() { Name = found.Key }) with { Nodes = [.. found.Select(report => report.Node)] };
        return new AgentsView
        {
            Agents = [.. installed.OrderBy(view => view.Name, StringComparer.OrdinalIgnoreCase)],
            Nodes = [.. reports.Where(report => report.Response?.Agents is not null).Select(report => report.Node)],
        };
    }

    private static async Task<Results<Ok<AgentsView>, NotFound<ProblemDetails>>> GetAsync(
        ClusterQueries queries, NodeInspections inspections, CancellationToken ct,
        [Description("Only this type or PROVIDER:TYPE, with its parameters.")] string? agent = null)
    {
        string? ocfName = AgentDescriptions.OcfName(agent ?? "");
        if (agent is not null && ocfName is null)
        {
            return ResourceTypeCatalog.BuiltIn.FindInAnyCase(agent) is { } type
                ? TypedResults.Ok(new AgentsView { Agents = [AgentDescriptions.Of(type)], Nodes = [] })
                : TypedResults.NotFound(new ProblemDetails { Title = "no such type", Detail = AgentDescriptions.UnknownType(agent) });
        }

        AgentsView found = await FindAsync(queries, inspections, ocfName ?? "*", ct);
        IEnumerable<AgentView> builtIn = agent is null ? ResourceTypeCatalog.BuiltIn.Types.Select(AgentDescriptions.Of) : [];
        return TypedResults.Ok(found with { Agents = [.. builtIn, .. found.Agents] });
    }
}
