using System.Data.Common;
using Dapper;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Database;
using Quorate.Hosting.Json;

namespace Quorate.Hosting.Telemetry;

/// <summary>The two questions an orchestrator asks.</summary>
public static class HealthEndpoints
{
    private static readonly TimeSpan DatabaseWait = TimeSpan.FromSeconds(2);

    /// <summary>
    /// Maps <c>/health/live</c> (200 while the process serves HTTP) and <c>/health/ready</c> (200 when messages come back over the bus
    /// and the database answers; with the status <c>degraded</c> and reasons where somebody should look; 503 with the reasons otherwise).
    /// </summary>
    /// <param name="routes">The web application.</param>
    /// <param name="alsoReady">A further condition of the service: null when ready, otherwise why not.</param>
    public static void MapQuorateHealth(this IEndpointRouteBuilder routes, Func<IServiceProvider, string?>? alsoReady = null) =>
        Map(routes, async (services, cancellationToken) =>
        {
            List<string> reasons = await ReasonsAsync(services, cancellationToken);
            return alsoReady?.Invoke(services) is { } reason ? [.. reasons, reason] : reasons;
        });

    /// <summary>For a program without bus and database. Their checks would bring both libraries into a native program.</summary>
    internal static void MapHealthWithoutEngines(this IEndpointRouteBuilder routes) =>
        Map(routes, static (_, _) => Task.FromResult<List<string>>([]));

    private static void Map(IEndpointRouteBuilder routes, Func<IServiceProvider, CancellationToken, Task<List<string>>> findReasons)
    {
        // Open: an orchestrator and a balancer ask without a token, and the answer tells nothing that helps an intruder.
        routes.MapGet("/health/live", static () => Results.Ok(new HealthResponse("live"))).AllowAnonymous();
        // The route generator cannot infer a return type from generated JSON, and would discard the result.
        routes.MapGet("/health/ready", async Task<IResult> (HttpContext context) =>
        {
            List<string> reasons = await findReasons(context.RequestServices, context.RequestAborted);
            string[] degradations = [.. context.RequestServices.GetServices<IDegradation>().SelectMany(static part => part.Degradations)];
            return reasons.Count == 0 && degradations.Length == 0 ? Results.Ok(new HealthResponse("ready"))
                : reasons.Count == 0 ? Results.Ok(new HealthResponse("degraded", degradations))
                : Results.Json(
                    new HealthResponse("not ready", [.. reasons]), HostingJson.Web.HealthResponse,
                    statusCode: StatusCodes.Status503ServiceUnavailable);
        }).AllowAnonymous();
    }

    private static async Task<List<string>> ReasonsAsync(IServiceProvider services, CancellationToken cancellationToken)
    {
        List<string> reasons = [];
        if (services.GetService<BusProbe>() is { IsAlive: false } probe)
        {
            reasons.Add(probe.SinceRoundTrip is { } since
                ? $"the broker is unavailable: no test message received over the bus for {since.TotalSeconds:0} s"
                : "the broker is unavailable: no test message received over the bus yet");
        }
        if (services.GetService<IDatabase>() is { } database && await DatabaseFailureAsync(database, cancellationToken) is { } failure)
        {
            reasons.Add($"the database is unavailable: {failure}");
        }
        return reasons;
    }

    private static async Task<string?> DatabaseFailureAsync(IDatabase database, CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(DatabaseWait);
        try
        {
            await using DbConnection connection = await database.OpenAsync(limit.Token);
            await connection.ExecuteScalarAsync(new CommandDefinition("SELECT 1", cancellationToken: limit.Token));
            return null;
        }
        catch (Exception failure) when (failure is DbException or TimeoutException or OperationCanceledException or DatabaseForgetsException)
        {
            return failure.Message;
        }
    }
}
