using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Quorate.Hosting.Json;
using Quorate.Hosting.Telemetry;

namespace Quorate.Hosting;

/// <summary>
/// The framework's host builders as our programs want them: settings are read once, and beside the program.
/// </summary>
/// <remarks>
/// Left to itself the framework takes the working directory for its content root and watches all below it for a changed
/// appsettings.json. A daemon's working directory is <c>/</c>: it would walk and watch the whole disk at each start, which takes seconds
/// that a restarted executor's lease does not have, and more inotify watches than many systems allow.
/// </remarks>
public static class ProgramBuilder
{
    /// <summary>Connections at a time; each may hold one caller who waits for an answer. The next one is closed.</summary>
    private const int ConnectionsMax = 2_000;

    private const string WithoutWatching = "--hostBuilder:reloadConfigOnChange=false";

    /// <summary>For a program that serves HTTP.</summary>
    /// <param name="args">The program's arguments, which override settings: <c>--Quorate:Replica=quorum1</c>.</param>
    public static WebApplicationBuilder Web(string[] args)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder(
            new WebApplicationOptions { Args = [WithoutWatching, .. args], ContentRootPath = AppContext.BaseDirectory });
        builder.Services.ConfigureHttpJsonOptions(static json => json.SerializerOptions.TypeInfoResolverChain.Add(HostingJson.Default));
        builder.WebHost.UseKestrelHttpsConfiguration();
        builder.WebHost.ConfigureKestrel(static server => server.Limits.MaxConcurrentConnections = ConnectionsMax);
        if (builder.Configuration["Quorate:CertificateFile"] is { Length: > 0 } file)
        {
            builder.WebHost.ConfigureKestrel(server => server.ConfigureHttpsDefaults(https =>
            {
                ReloadingCertificate certificate = new(file);
                https.ServerCertificateSelector = (_, _) => certificate.Current();
            }));
        }

        return builder;
    }

    /// <summary>For a program of a node: it serves health and metrics over HTTP where <c>Quorate__Urls</c> says so in the environment, and else no HTTP at all.</summary>
    /// <param name="args">The same as for <see cref="Web"/>.</param>
    /// <param name="prepare">Adds the program's services.</param>
    /// <param name="alsoReady">A further condition of its health: null when ready, otherwise why not.</param>
    /// <returns>Built and not started; the caller disposes it.</returns>
    public static IHost Node(string[] args, Action<IHostApplicationBuilder> prepare, Func<IServiceProvider, string?>? alsoReady = null)
    {
        if (Environment.GetEnvironmentVariable("Quorate__Urls") is not { Length: > 0 } urls)
        {
            HostApplicationBuilder plain = Plain(args);
            prepare(plain);
            return plain.Build();
        }

        WebApplicationBuilder web = Web(args);
        web.WebHost.UseUrls(urls);
        prepare(web);
        WebApplication application = web.Build();
        application.MapQuorateHealth(alsoReady);
        application.MapQuorateMetrics().AddEndpointFilter(new NodeMetricsAccess(web.Configuration["Quorate:TokensFile"] ?? ""));
        return application;
    }

    /// <summary>For a program that does not.</summary>
    /// <param name="args">The same as for <see cref="Web"/>.</param>
    public static HostApplicationBuilder Plain(string[] args) =>
        new(new HostApplicationBuilderSettings { Args = [WithoutWatching, .. args], ContentRootPath = AppContext.BaseDirectory });
}
