using System.Text.Json.Serialization.Metadata;
using Quorate.Hosting.Access;
using Quorate.Hosting.Json;
using Quorate.Hosting.Settings;
using Quorate.Hosting.Telemetry;
using Quorate.Quorum.Service.Peers;

namespace Quorate.Quorum.Service;

/// <summary>The access rules, JSON and routes that every replica has, also that of a witness.</summary>
internal static class ReplicaHttp
{
    /// <param name="services">The container.</param>
    /// <param name="options">The settings.</param>
    /// <param name="contracts">Has the contracts that the replica's routes read and write.</param>
    public static void Add(IServiceCollection services, QuorateOptions options, IJsonTypeInfoResolver contracts)
    {
        ApiAccess.Add(services, options);
        services.ConfigureHttpJsonOptions(json => json.SerializerOptions.TypeInfoResolver =
            JsonTypeInfoResolver.Combine(contracts, PeerJson.Default, HostingJson.Default));
    }

    public static void Map(WebApplication app)
    {
        ApiAccess.Use(app);
        app.MapQuorateMetrics().RequireAuthorization(ApiRole.Metrics);
        app.MapGet(ConnectionCheck.Route, static async (QuorateOptions options, CancellationToken cancellation) =>
            Results.Ok(options.IsWitness ? await ConnectionCheck.RunAsync(ConnectionCheck.ListFile, cancellation) : []))
            .RequireAuthorization(ApiRole.Node);
    }
}
