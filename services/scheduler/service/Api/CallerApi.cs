using System.Security.Claims;
using Quorate.Contracts.Views;
using Quorate.Hosting.Access;

namespace Quorate.Scheduler.Service.Api;

/// <summary><c>GET /api/whoami</c>.</summary>
internal static class CallerApi
{
    public static void Map(RouteGroupBuilder api) => api.MapGet("/whoami", Get).WithSummary("The name and role of the caller's token.");

    private static CallerView Get(ClaimsPrincipal user) => new()
    {
        Name = user.Identity?.Name is { Length: > 0 } name ? name : null,
        Role = user.IsInRole(ApiRole.Operator) ? ApiRole.Operator : ApiRole.Observer,
    };
}
