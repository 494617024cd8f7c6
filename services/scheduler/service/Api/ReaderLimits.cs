using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.RateLimiting;
using Quorate.Hosting.Access;
using Quorate.Scheduler.Service.Events;

namespace Quorate.Scheduler.Service.Api;

/// <summary>Keeps one reader from using up the database sessions, the processors or the event streams of a scheduler.</summary>
internal static class ReaderLimits
{
    public const int RequestsMax = 8;
    public const int QueuedMax = 200;
    public const int StreamsMax = EventStream.ListenersMax / 2;

    public static void Configure(RateLimiterOptions options)
    {
        options.GlobalLimiter = PartitionedRateLimiter.Create<HttpContext, (string Token, bool IsStream)>(PartitionOf);
        options.OnRejected = static (rejected, _) => new(ApiProblem.WriteAsync(
            rejected.HttpContext, StatusCodes.Status429TooManyRequests, "too many requests",
            $"a token that is no operator's may have {RequestsMax + QueuedMax} open requests and {StreamsMax} event streams"));
    }

    /// <summary>A command can wait for minutes without any work, and has a limit of its own.</summary>
    private static RateLimitPartition<(string Token, bool IsStream)> PartitionOf(HttpContext http) =>
        http.User is not { Identity.Name: { Length: > 0 } token } || http.User.IsInRole(ApiRole.Operator)
        || http.GetEndpoint()?.Metadata.GetMetadata<IAuthorizeData>()?.Policy == ApiRole.Responder
            ? RateLimitPartition.GetNoLimiter(("", false))
            : RateLimitPartition.GetConcurrencyLimiter(
                (token, IsStream: http.Request.Path.StartsWithSegments("/api/events") && EventsApi.IsStream(http.Request)),
                static key => key.IsStream ? new() { PermitLimit = StreamsMax }
                    : new() { PermitLimit = RequestsMax, QueueLimit = QueuedMax });
}
