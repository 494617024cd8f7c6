using System.ComponentModel;
using System.Data.Common;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Mvc;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Hosting.Database;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core.Standbys;
using Quorate.Scheduler.Service.Api;
using Quorate.Scheduler.Service.Configuration;
using Quorate.Scheduler.Service.Findings;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Diagnostics;

/// <summary>The routes that say whether the standbys are ready.</summary>
internal static class StandbysApi
{
    private static readonly TimeSpan NodeTimeout = TimeSpan.FromSeconds(28);

    public static void Map(RouteGroupBuilder api)
    {
        api.MapGet("/differences", CompareAsync)
            .WithSummary("Compares what services depend on between their eligible nodes. Queries all nodes, which can take 30 s.");
        api.MapGet("/standbys", ReadAsync)
            .WithSummary("The readiness of each service on each eligible node, from the latest examination. Queries no node.");
    }

    private static async Task<Results<Ok<ComparisonView>, NotFound<ProblemDetails>>> CompareAsync(
        HttpRequest http, [FromServices] ConfigurationHolder configuration, [FromServices] ClusterQueries queries,
        [FromServices] NodeInspections inspections, CancellationToken ct, [Description("Only this service.")] string? service = null)
    {
        (ClusterConfiguration current, ServiceName? only) = (configuration.Current, NameOf(service));
        if (only is { } name && current.FindService(name) is null)
        {
            return SchedulerApi.UnknownService(http, name);
        }

        InspectNode query = new() { Id = NodeInspections.NewId(), ComparedDigest = current.Digest };
        (NodeName, NodeInspection?)[] responses = await Task.WhenAll((await queries.ClusterAsync(ct)).Nodes
            .Where(node => node.State == NodeState.Online)
            .Select(async node => (node.Name, await inspections.AskAsync(node, query, NodeTimeout, ct))));
        return TypedResults.Ok(NodeComparison.Of(current, responses.ToDictionary(), only));
    }

    private static async Task<Results<Ok<StandbyView[]>, NotFound<ProblemDetails>>> ReadAsync(
        HttpRequest http, [FromServices] ConfigurationHolder configuration, [FromServices] ClusterQueries queries,
        [FromServices] IDatabase database, CancellationToken ct, [Description("Only this service.")] string? service = null)
    {
        (ClusterConfiguration current, ServiceName? only) = (configuration.Current, NameOf(service));

        // A service that was removed has its page until it has stopped.
        if (only is { } name && current.FindService(name) is null && (await queries.ClusterAsync(ct)).Services.All(one => one.Name != name))
        {
            return SchedulerApi.UnknownService(http, name);
        }

        await using DbConnection connection = await database.OpenAsync(ct);
        StandbyView[] all =
            SchedulerJson.TryParse<StandbyView[]>(await FindingStore.ReadAsync(connection, FindingStore.Standbys, ct)) ?? [];
        return TypedResults.Ok<StandbyView[]>(
            [.. all.Where(one => one.Service == (only ?? one.Service) && current.FindService(one.Service) is not null)]);
    }

    private static ServiceName? NameOf(string? text) => string.IsNullOrEmpty(text) ? null : ServiceName.Parse(text);
}
