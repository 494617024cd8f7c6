using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Mvc;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Hosting.Access;
using Quorate.Hosting.Telemetry.Metrics;
using Quorate.Model.Clones;
using Quorate.Scheduler.Service.Api;

namespace Quorate.Scheduler.Service.Health;

/// <summary>The health check of one service for load balancers. It needs no token, and gives reason and owner only with one.</summary>
internal static class HealthApi
{
    private static readonly TimeSpan DatabaseTimeout = TimeSpan.FromSeconds(1);

    public static void AddServices(IServiceCollection services) =>
        services.AddSingleton<HealthQuery>().AddSingleton<TrafficAdvice>().AddSingleton<TakeoverLookup>()
            .AddSingleton<IGaugeSource, HealthGauges>();

    public static void Map(RouteGroupBuilder api) => api
        .MapMethods("/services/{name}/health", [HttpMethods.Get, HttpMethods.Head], GetAsync)
        .AllowAnonymous()
        .WithSummary("For load balancers: 200 if the service is last known to run, otherwise 503 with the same body. Needs no token.")
        .Produces<HealthResponse>()
        .ProducesProblem(StatusCodes.Status400BadRequest)
        .ProducesProblem(StatusCodes.Status404NotFound);

    private static async Task<IResult> GetAsync(
        string name, HttpRequest http, HealthQuery query, ClusterQueries queries, TrafficAdvice traffic, TakeoverLookup takeovers,
        string? node = null, [FromQuery] string[]? accept = null)
    {
        http.HttpContext.Response.Headers.CacheControl = "no-store";
        (IReadOnlyList<string> accepted, string? problem) = ApiInput.WordsOf("health", accept, ApiInput.WordsOf<ServiceHealth>());
        if (problem is not null)
        {
            return ApiInput.BadRequest(problem);
        }
        // An empty name is an error: a template that lost its variable must not make every backend pass.
        NodeName? wanted = http.Query.ContainsKey(nameof(node)) ? new NodeName(node ?? "") : default(NodeName?);
        if (wanted is { } named && queries.FindNode(named) is null)
        {
            return ApiInput.BadRequest($"unknown node '{node}'; use the name of a clusternode");
        }
        ServiceName serviceName = ServiceName.Parse(ApiInput.Decoded(http, name));
        if (wanted is { } host && queries.MembersOf(serviceName).Contains(CloneMember.InstanceOf(serviceName.Name, host)))
        {
            serviceName = CloneMember.InstanceOf(serviceName.Name, host);
        }

        if (await query.FindAsync(serviceName, DatabaseTimeout) is not { Health: { } health } service)
        {
            return TypedResults.NotFound(new ProblemDetails
            {
                Title = ResultCodeText.Of(ResultCode.NoService),
                Detail = $"no service {serviceName} is configured; GET /api/services lists them",
                Status = StatusCodes.Status404NotFound,
            });
        }
        service = await takeovers.ApplyAsync(service);
        bool isAvailable = (accepted.Count > 0 ? accepted.Contains(ApiInput.WordOf(health)) : traffic.IsServing(service))
            && (wanted is null || service.Owner == wanted);
        ServiceView? details = http.HttpContext.User.IsInRole(ApiRole.Observer) ? service : null;
        return TypedResults.Json(
            new HealthResponse(isAvailable, health) { HealthReason = details?.HealthReason, Owner = details?.Owner },
            statusCode: isAvailable ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable);
    }

    /// <summary>The result of a service's health check.</summary>
    /// <param name="IsAvailable">True with status 200, and false with 503.</param>
    /// <param name="Health">The health of the service, on whichever node it runs.</param>
    internal sealed record HealthResponse(bool IsAvailable, ServiceHealth Health)
    {
        /// <summary>Omitted without a token.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public string? HealthReason { get; init; }

        /// <summary>Omitted without a token, and if the service has no owner.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public NodeName? Owner { get; init; }
    }
}
