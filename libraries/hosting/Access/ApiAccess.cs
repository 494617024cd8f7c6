using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Quorate.Hosting.Settings;

namespace Quorate.Hosting.Access;

/// <summary>
/// Who may do what over HTTP. Every endpoint is protected by the fallback policy (looking is an observer's, everything else an operator's) unless
/// it names another role, or says <c>AllowAnonymous</c>.
/// </summary>
public sealed class ApiAccess
{
    private ApiAccess(TokensFile? tokens) => Tokens = tokens;

    /// <summary>False while the API needs no token.</summary>
    public bool IsProtected => Tokens is not null;

    /// <inheritdoc cref="QuorateOptions.TrustsNetwork"/>
    internal bool TrustsNetwork { get; private init; }

    /// <summary>Null where no tokens are configured.</summary>
    internal TokensFile? Tokens { get; }

    /// <summary>Adds authentication by the tokens of <c>Quorate:TokensFile</c>, the policies, and a warning for an open API that listens to the network.</summary>
    /// <exception cref="SettingsException">The tokens file cannot be used; the message says every reason.</exception>
    public static void Add(IServiceCollection services, QuorateOptions options)
    {
        try
        {
            TokensFile? tokens = options.TokensFile.Length == 0 ? null : new(options.TokensFile, TimeProvider.System);
            services.AddSingleton(new ApiAccess(tokens) { TrustsNetwork = options.TrustsNetwork });
        }
        catch (SettingsException failure)
        {
            throw new SettingsException([.. failure.Problems.Select(static problem => $"Quorate:TokensFile: {problem}")]);
        }
        // The core alone: the rest would make keys for cookies, and write them into the home directory.
        services.AddAuthenticationCore(static schemes =>
        {
            schemes.DefaultScheme = TokenHandler.SchemeName;
            schemes.AddScheme<TokenHandler>(TokenHandler.SchemeName, displayName: null);
        });
        services.AddWebEncoders();
        AuthorizationBuilder policies = services.AddAuthorizationBuilder().SetFallbackPolicy(Policy(null)).SetDefaultPolicy(Policy(null));
        foreach (string role in ApiRole.All)
        {
            policies.AddPolicy(role, Policy(role));
        }
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IAuthorizationHandler, RoleHandler>());
        services.AddHostedService<OpenApiWarning>();
    }

    /// <summary>Puts authentication and authorization before the endpoints, and the name of whoever asks for something into the log.</summary>
    public static void Use(WebApplication app)
    {
        ApiProblem.Use(app);
        if (!app.Services.GetRequiredService<ApiAccess>().IsProtected)
        {
            app.Use(CrossSiteRequests.RefuseAsync);
        }
        app.UseAuthentication();
        ILogger logger = app.Services.GetRequiredService<ILogger<ApiAccess>>();
        app.Use(async (context, next) =>
        {
            await next(context);
            // A node repeats a refused heartbeat several times a second, and logs the refusal itself.
            if (context.Response.StatusCode == StatusCodes.Status403Forbidden && !HttpMethods.IsGet(context.Request.Method)
                && context.Request.Path.StartsWithSegments("/api") && Callers.Describe(context) is { } caller)
            {
                logger.NotPermitted(context.Request.Method, context.Request.Path, caller);
            }
        });
        app.UseAuthorization();
        app.Use((HttpContext context, RequestDelegate next) =>
        {
            // Said before it is done, so that nothing is done without it; and never of a node, whose heartbeats would bury the rest.
            if (context.User.Identity?.Name is { Length: > 0 } && !HttpMethods.IsGet(context.Request.Method)
                && !HttpMethods.IsHead(context.Request.Method) && context.User.IsInRole(ApiRole.Responder))
            {
                string caller = Callers.Describe(context) ?? "";
                logger.AskedFor(context.Request.Method, context.Request.Path, caller);
            }
            return next(context);
        });
    }

    private static AuthorizationPolicy Policy(string? role) =>
        new AuthorizationPolicyBuilder(TokenHandler.SchemeName).AddRequirements(new RoleRequirement(role)).Build();
}
