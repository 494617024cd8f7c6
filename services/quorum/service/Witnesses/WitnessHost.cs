using Quorate.Contracts.V1;
using Quorate.Hosting;
using Quorate.Hosting.Access;
using Quorate.Hosting.Settings;
using Quorate.Hosting.Telemetry;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Witnesses;
using Quorate.Quorum.Service.Failsafe;
using Quorate.Quorum.Service.Peers;
using Quorate.Quorum.Service.Position;

namespace Quorate.Quorum.Service.Witnesses;

/// <summary>Builds the replica of a witness, which has no database, no bus and no configuration.</summary>
/// <remarks>Everything that this class reaches is compiled into quorate-witness.</remarks>
internal static class WitnessHost
{
    /// <summary>The position is saved at a fifth of this, which is more often than the servers report it with the default lease.</summary>
    private static readonly TimeSpan PositionPace = TimeSpan.FromSeconds(3);

    /// <returns>False, with nothing added, if the settings are those of another kind of replica.</returns>
    public static bool TryConfigure(WebApplicationBuilder builder)
    {
        if (!bool.TryParse(builder.Configuration[$"{QuorateOptions.Section}:{nameof(QuorateOptions.IsWitness)}"], out bool isWitness)
            || !isWitness
            || QuorateSettings.Read(builder.Configuration, nameof(QuorateOptions.StateDirectory)) is not { Database: "" } options)
        {
            return false;
        }

        if (options.Urls.Length > 0)
        {
            builder.WebHost.UseUrls(options.Urls);
        }

        IServiceCollection services = builder.Services;
        ReplicaHttp.Add(services, options, WitnessJson.Default);
        BusServices.AddCommon(services, options);
        BuslessServices.AddWithoutOutbox(services, QuorumTables.Prefix);
        FailsafeFiles.Add(builder, options);
        PositionFile file = new(options.StateDirectory);
        ReplicaView view = new();
        view.Note(file.Read());
        services.AddSingleton<IPositionFile>(file).AddSingleton(view).AddSingleton(new ReplicaTiming(QuorumTiming.For(PositionPace)));
        services.AddSingleton<PositionKeeper>().AddHostedService(static provider => provider.GetRequiredService<PositionKeeper>());
        services.AddSingleton<IDegradation>(static provider => provider.GetRequiredService<PositionKeeper>());
        services.AddSingleton(provider => new WitnessVoter(
            provider.GetRequiredService<IFailsafeFiles>().ReadId() ?? throw new InvalidOperationException("there is no state directory"),
            Guid.NewGuid().ToString("N"), view, provider.GetRequiredService<TimeProvider>()));
        return true;
    }

    public static void Map(WebApplication app)
    {
        WitnessVoter voter = app.Services.GetRequiredService<WitnessVoter>();
        IReadOnlyList<Uri> replicas = app.Services.GetRequiredService<QuorateOptions>().QuorumAddresses();
        ReplicaHttp.Map(app);
        app.MapHealthWithoutEngines();
        app.MapPost("/heartbeats", (NodeHeartbeat heartbeat, HttpContext context) =>
            Admission.FindFault(heartbeat) is { } fault ? Results.Problem(fault, statusCode: StatusCodes.Status400BadRequest)
            : !IsFrom(heartbeat.Node.Value, context) ? Forbidden("a node sends only its own heartbeats")
            : Results.Ok(voter.Respond(heartbeat))).RequireAuthorization(ApiRole.Node);
        app.MapPost(HttpPeers.Route, (Briefing briefing, HttpContext context) =>
            IsFrom(briefing.Machine, context)
            && replicas.Any(replica => replica.IdnHost.Equals(briefing.Machine, StringComparison.OrdinalIgnoreCase))
                ? Results.Ok(voter.Respond(briefing))
                : Forbidden("only a server briefs the witness, and in its own name")).RequireAuthorization(ApiRole.Node);
    }

    private static bool IsFrom(string? machine, HttpContext context) => machine is not null && context.User.Identity?.Name == machine;

    private static IResult Forbidden(string reason) => Results.Problem(reason, statusCode: StatusCodes.Status403Forbidden);
}
