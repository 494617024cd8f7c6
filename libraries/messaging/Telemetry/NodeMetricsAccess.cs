using System.Net;
using Microsoft.AspNetCore.Http;
using Quorate.Hosting.Access;
using Quorate.Hosting.Settings;

namespace Quorate.Hosting.Telemetry;

/// <summary>Requires a token of the role <c>metrics</c> from other machines. A node's metrics concern only that node.</summary>
/// <param name="tokensFile">Need not exist. It is read for each request.</param>
internal sealed class NodeMetricsAccess(string tokensFile) : IEndpointFilter
{
    private const string Scheme = "Bearer ";

    public async ValueTask<object?> InvokeAsync(EndpointFilterInvocationContext context, EndpointFilterDelegate next)
    {
        HttpContext http = context.HttpContext;
        // A Unix socket has no address.
        if (http.Connection.RemoteIpAddress is not { } from || IPAddress.IsLoopback(from) || await HasTokenAsync(http.Request))
        {
            return await next(context);
        }

        http.Response.Headers.WWWAuthenticate = Scheme.Trim();
        return Results.Text(
            "Send a token of role metrics from this machine's Quorate__TokensFile. Add one with quorate token new --role metrics\n",
            statusCode: StatusCodes.Status401Unauthorized);
    }

    private async Task<bool> HasTokenAsync(HttpRequest request)
    {
        try
        {
            return request.Headers.Authorization is [{ } header] && header.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase)
                && File.Exists(tokensFile)
                && TokenTable.Parse(await File.ReadAllTextAsync(tokensFile), tokensFile).Find(header[Scheme.Length..].Trim())
                    is { Role: ApiRole.Metrics };
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or SettingsException)
        {
            return false;
        }
    }
}
