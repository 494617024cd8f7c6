using Quorate.Contracts.V1;
using Quorate.Hosting.Access;
using Quorate.Hosting.Settings;
using Quorate.Quorum.Service.Configuration;

namespace Quorate.Quorum.Service;

/// <summary>Refuses a heartbeat over HTTP whose token is not that of its node.</summary>
internal sealed class HeartbeatSenders(
    ApiAccess access, ActiveConfiguration configuration, QuorateOptions options, ILogger<ApiAccess> logger) : IEndpointFilter
{
    public async ValueTask<object?> InvokeAsync(EndpointFilterInvocationContext context, EndpointFilterDelegate next)
    {
        string token = context.HttpContext.User.Identity?.Name ?? "";
        if (access.Tokens is not { } file || context.Arguments[0] is not NodeHeartbeat heartbeat || NodeTokens.MaySpeakFor(
            token, heartbeat.Node, file.Current(logger), configuration.Current.Nodes.Select(node => node.Name),
            options.AcceptsSharedNodeToken))
        {
            return await next(context);
        }

        await ApiProblem.WriteAsync(
            context.HttpContext, StatusCodes.Status403Forbidden, "not allowed",
            $"the token {token} is not that of the heartbeat's node; give each node a token that is named after it");
        return Results.Empty;
    }
}
