using System.Data.Common;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Mvc;
using Quorate.Contracts.Views;
using Quorate.Hosting.Database;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Api;

/// <summary><c>GET /api/timeline</c>.</summary>
internal static class TimelineApi
{
    private const int MinutesDefault = 60;
    private const int MinutesMax = 30 * 24 * 60;

    public static void Map(RouteGroupBuilder api) => api.MapGet("/timeline", GetAsync)
        .WithSummary("The states of nodes and their services over time, and each failover with its detection, fencing and start times.");

    private static async Task<Results<Ok<TimelineView>, BadRequest<ProblemDetails>>> GetAsync(
        IDatabase database, TimeProvider time, CancellationToken ct, string? minutes = null)
    {
        if (ApiInput.NumberOf(minutes, MinutesDefault) is not ({ } length and >= 1 and <= MinutesMax))
        {
            return ApiInput.BadRequest($"minutes must be a number from 1 to {MinutesMax}");
        }
        await using DbConnection connection = await database.OpenAsync(ct);
        DateTimeOffset now = time.GetUtcNow();
        return TypedResults.Ok(await TimelineStore.ReadAsync(connection, now.AddMinutes(-length), now, ct));
    }
}
