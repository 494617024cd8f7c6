using System.Security.Claims;
using Quorate.Contracts;
using Quorate.Contracts.Commands;
using Quorate.Hosting.Access;

namespace Quorate.Scheduler.Service.Api;

/// <summary><c>GET /api/whoami</c>, and the permission for the routes that responders may use.</summary>
internal static class CallerApi
{
    public static void Map(RouteGroupBuilder api) =>
        api.MapGet("/whoami", (ClaimsPrincipal user) => Callers.Of(user)).WithSummary("The name and role of the caller's token.");

    /// <summary>The response to a caller who may not give the command; null if it may.</summary>
    public static IResult? RefusalOf(
        HttpRequest http, CommandDescription command, ServiceName? service, bool? isForced, NodeName? node = null) =>
        CommandAccess.RefusalOf(Callers.Of(http.HttpContext.User), command, service, isForced == true, node) is { } reason
            ? TypedResults.Problem(reason, statusCode: StatusCodes.Status403Forbidden, title: "not allowed") : null;
}
