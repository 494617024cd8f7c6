using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Web;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Quorate.Contracts.Views;
using Quorate.Scheduler.Dashboard.Adding;
using Quorate.Scheduler.Dashboard.Previews;

namespace Quorate.Scheduler.Dashboard;

/// <summary>Serves the dashboard's static assets, and the HTML fragments that its script requests with the viewer's token.</summary>
public static class DashboardSite
{
    private const string ContentSecurityPolicy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; "
        + "connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    private const string Html = "text/html; charset=utf-8";

    /// <summary>Handles a request for <c>/</c> or a path below <c>/dashboard</c>.</summary>
    /// <param name="context">The browser's request.</param>
    /// <param name="api">The scheduler's HTTP pipeline, including authentication.</param>
    public static Task ServeAsync(HttpContext context, RequestDelegate api)
    {
        IHeaderDictionary headers = context.Response.Headers;
        headers.ContentSecurityPolicy = ContentSecurityPolicy;
        headers.XContentTypeOptions = "nosniff";
        headers.CacheControl = "no-store";
        headers["Referrer-Policy"] = "same-origin";
        headers["Cross-Origin-Resource-Policy"] = "same-origin";
        return (context.Request.Method, context.Request.Path.Value?.Split('/', StringSplitOptions.RemoveEmptyEntries)) switch
        {
            ("GET" or "HEAD", []) => SendAssetAsync(context, "index.html"),
            ("GET" or "HEAD", [_, "assets", var name]) => SendAssetAsync(context, name),
            ("GET", [_, "pages", var page]) => SendFragmentAsync<Layout>(context, api, page),
            ("GET", [_, "previews", "command"]) => SendFragmentAsync<CommandDialog>(context, api, page: null),
            ("POST", [_, "previews", "configuration"]) => SendFragmentAsync<ConfigurationReview>(context, api, page: null),
            ("POST", [_, "previews", "text"]) => SendFragmentAsync<ResultText>(context, api, page: null),
            ("GET", [_, "previews", "doctor"]) => SendFragmentAsync<DoctorReport>(context, api, page: null),
            ("GET", [_, "previews", "queues"]) => SendFragmentAsync<QueueReport>(context, api, page: null),
            ("GET", [_, "previews", "agents"]) => SendFragmentAsync<AgentReport>(context, api, page: null),
            ("GET", [_, "previews", "service"]) => SendFragmentAsync<ServiceForm>(context, api, page: null),
            ("GET", [_, "previews", "resource"]) => SendFragmentAsync<ResourceForm>(context, api, page: null),
            ("GET", [_, "previews", "device"]) => SendFragmentAsync<DeviceForm>(context, api, page: null),
            ("GET", [_, "previews", "removal"]) => SendFragmentAsync<RemovalReview>(context, api, page: null),
            ("POST", [_, "previews", "service"]) => SendFragmentAsync<ServiceReview>(context, api, page: null),
            _ => SendProblemAsync(context, StatusCodes.Status404NotFound, "The dashboard has no such page."),
        };
    }

    private static async Task SendAssetAsync(HttpContext context, string name)
    {
        await using Stream? asset = typeof(DashboardSite).Assembly.GetManifestResourceStream(name);
        if (asset is null)
        {
            await SendProblemAsync(context, StatusCodes.Status404NotFound, "The dashboard has no such file.");
            return;
        }
        context.Response.ContentType = Path.GetExtension(name) switch
        {
            ".js" => "text/javascript; charset=utf-8",
            ".css" => "text/css; charset=utf-8",
            ".svg" => "image/svg+xml",
            _ => Html,
        };
        await asset.CopyToAsync(context.Response.Body, context.RequestAborted);
    }

    private static async Task SendFragmentAsync<T>(HttpContext context, RequestDelegate pipeline, string? page) where T : View
    {
        try
        {
            ApiClient api = new(context, pipeline);
            CallerView caller = await api.GetAsync<CallerView>("whoami");
            ClusterView cluster = await api.GetAsync<ClusterView>("status");
            DateTimeOffset now = context.RequestServices.GetRequiredService<TimeProvider>().GetUtcNow();
            Visit visit = new(api, context.Request.Query, caller, cluster, now, page);
            string html;
            try
            {
                html = await RenderAsync<T>(context.RequestServices, visit);
            }
            catch (ApiException failure) when (page is not null)
            {
                html = await RenderAsync<T>(context.RequestServices, visit with { Failure = failure.Message });
            }
            context.Response.ContentType = Html;
            await context.Response.WriteAsync(html, context.RequestAborted);
        }
        catch (ApiException failure)
        {
            await SendProblemAsync(context, failure.Status, failure.Message);
        }
    }

    private static async Task<string> RenderAsync<T>(IServiceProvider services, Visit visit) where T : View
    {
        await using HtmlRenderer renderer = new(services, services.GetRequiredService<ILoggerFactory>());
        RenderFragment view = builder =>
        {
            builder.OpenComponent<T>(0);
            builder.AddComponentParameter(1, nameof(View.Visit), visit);
            builder.CloseComponent();
        };
        // The visit also cascades, for the parts that link names and commands in a text.
        Dictionary<string, object?> parameters = new() { ["Value"] = visit, ["IsFixed"] = true, ["ChildContent"] = view };
        return await renderer.Dispatcher.InvokeAsync(async () =>
            (await renderer.RenderComponentAsync<CascadingValue<Visit>>(ParameterView.FromDictionary(parameters))).ToHtmlString());
    }

    private static Task SendProblemAsync(HttpContext context, int status, string detail) =>
        Results.Problem(detail, statusCode: status).ExecuteAsync(context);
}
