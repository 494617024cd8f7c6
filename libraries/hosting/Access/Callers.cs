using System.Security.Claims;
using Microsoft.AspNetCore.Http;
using Quorate.Contracts;
using Quorate.Contracts.Views;

namespace Quorate.Hosting.Access;

/// <summary>Converts between a token and the principal of a request.</summary>
internal static class Callers
{
    private const string ServiceClaim = "service";

    /// <summary>The token's own role is the first claim, and the roles that it includes follow.</summary>
    /// <param name="token">Without a name if the API needs none.</param>
    /// <param name="more">Further roles.</param>
    public static ClaimsPrincipal PrincipalOf(AccessToken token, params IEnumerable<string> more)
    {
        IEnumerable<string> included = ApiRole.OfPeople.Contains(token.Role) ? ApiRole.OfPeople.TakeWhile(role => role != token.Role) : [];
        return new(new ClaimsIdentity(
            [
                new Claim(ClaimTypes.Name, token.Name),
                .. included.Prepend(token.Role).Concat(more).Select(role => new Claim(ClaimTypes.Role, role)),
                .. (token.Services ?? []).Select(service => new Claim(ServiceClaim, service.Value)),
            ],
            TokenHandler.SchemeName));
    }

    public static CallerView Of(ClaimsPrincipal user) => new()
    {
        Name = user.Identity?.Name is { Length: > 0 } name ? name : null,
        Role = user.FindFirstValue(ClaimTypes.Role) ?? "",
        Services = user.FindAll(ServiceClaim).Select(claim => new ServiceName(claim.Value)).ToArray() is [_, ..] own ? own : null,
    };

    /// <summary>Who gave a command, for the log.</summary>
    public static string? Describe(HttpContext http) => ReportedLogins.Describe(Of(http.User).Name, LoginOf(http));

    public static string? LoginOf(HttpContext http) => ReportedLogins.Parse(http.Request.Headers[ReportedLogins.Header].ToString());
}
