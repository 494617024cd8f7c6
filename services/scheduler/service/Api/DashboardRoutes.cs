using System.Runtime.CompilerServices;
using Quorate.Scheduler.Dashboard;

namespace Quorate.Scheduler.Service.Api;

/// <summary>Puts the dashboard in front of routing and authorization, which its API requests pass like those of any client.</summary>
internal sealed class DashboardRoutes : IStartupFilter
{
    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app =>
    {
        app.Use(static (HttpContext context, RequestDelegate api) =>
            context.Request.Path == "/" || context.Request.Path.StartsWithSegments("/dashboard") ? ServeAsync(context, api) : api(context));
        next(app);
    };

    /// <summary>Not inlined, so that the dashboard's assemblies are loaded by its first request.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static Task ServeAsync(HttpContext context, RequestDelegate api) => DashboardSite.ServeAsync(context, api);
}
