using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;

namespace Quorate.Hosting.Access;

/// <summary>Lets a caller through who has the role.</summary>
internal sealed class RoleHandler : AuthorizationHandler<RoleRequirement>
{
    protected override Task HandleRequirementAsync(AuthorizationHandlerContext context, RoleRequirement requirement)
    {
        if (context.Resource is HttpContext http && context.User.IsInRole(requirement.For(http.Request)))
        {
            context.Succeed(requirement);
        }
        return Task.CompletedTask;
    }
}
