using System.Net;
using Microsoft.AspNetCore.Http;

namespace Quorate.Hosting.Access;

/// <summary>Refuses commands that a page of another site sends through an operator's browser to an API without tokens.</summary>
/// <remarks>A browser never adds a bearer token by itself, so an API with tokens needs no such check.</remarks>
internal static class CrossSiteRequests
{
    public static Task RefuseAsync(HttpContext context, RequestDelegate next) =>
        HttpMethods.IsGet(context.Request.Method) || IsTrusted(context)
            ? next(context)
            : ApiProblem.WriteAsync(
                context, StatusCodes.Status403Forbidden, "cross-site request",
                "Without tokens, a browser can send commands only from the scheduler's own address. "
                + "Open the dashboard there, or set Quorate__TokensFile.");

    private static bool IsTrusted(HttpContext context)
    {
        HttpRequest request = context.Request;
        if (request.Headers.Origin.Count == 0)
        {
            return true; // Not a browser.
        }

        // DNS rebinding: any site can make its own name resolve to the loopback address.
        bool isLoopback = context.Connection.LocalIpAddress is { } local && IPAddress.IsLoopback(local);
        return Uri.TryCreate(request.Headers.Origin.ToString(), UriKind.Absolute, out Uri? origin)
            && origin.Authority.Equals(request.Host.Value, StringComparison.OrdinalIgnoreCase)
            && (!isLoopback || origin.IsLoopback);
    }
}
