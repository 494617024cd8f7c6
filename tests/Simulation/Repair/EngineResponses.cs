using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Quorate.Machine.Core.Layout;
using Quorate.Tests.Simulation.Failover;

namespace Quorate.Tests.Simulation.Repair;

/// <summary>The HTTP APIs of the modeled etcd and Patroni, as one server reaches them.</summary>
internal sealed class EngineResponses(RepairCluster cluster, RepairedServer asking) : HttpMessageHandler
{
    private Etcd Store => cluster.Engines.Etcd;

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        Uri url = request.RequestUri!;
        JsonNode body = JsonNode.Parse(request.Content is null ? "{}" : await request.Content.ReadAsStringAsync(default))!;
        RepairedServer server = await asking.ReachAsync(url.Host, isEtcd: url.Port != Ports.Patroni);
        object? response = url.Port == Ports.Patroni ? OfPatroni(server, url.AbsolutePath) : OfEtcd(server, url.AbsolutePath, body);
        return new(response is null ? HttpStatusCode.ServiceUnavailable : HttpStatusCode.OK)
        {
            Content = new StringContent(JsonSerializer.Serialize(response)),
        };
    }

    public static object? OfPatroni(PostgresServer server, Etcd store, string path, long lastSeen) => path switch
    {
        "/patroni" => new
        {
            dcs_last_seen = lastSeen,
            sync_standby = store.Keys.Synchronous.Contains(server.Name),
            xlog = new { location = server.Log.Count },
            timeline = server.LogTimeline,
            database_system_identifier = "",
            server_version = 150_001,
        },
        "/primary" => store.Keys.Leader == server.Name ? new object() : null,
        "/config" => PatroniSettings.Initial(new(DatabaseCluster.Timing.Ttl)),
        _ => throw new NotSupportedException(path),
    };

    private object? OfPatroni(RepairedServer server, string path) => !server.IsManaged ? null
        : path == "/primary" && cluster.World.Breaks(Mutation.RebuildWithoutPrimary) ? new object()
        : OfPatroni(
            server.Database, Store, path, asking.Time.GetUtcNow().ToUnixTimeSeconds() - (cluster.MillisecondsWithoutEtcd(server) / 1_000));

    private object? OfEtcd(RepairedServer server, string path, JsonNode body) => path switch
    {
        _ when !server.EtcdResponds => null,
        "/version" => new(),
        _ when !cluster.EtcdWorks(server) => null,
        "/v3/cluster/member/list" => new
        {
            members = cluster.Members.Select(pair =>
                new { ID = pair.Key, peerURLs = new[] { EngineFiles.PeerUrl(pair.Key) }, isLearner = !pair.Value }),
        },
        "/v3/cluster/member/add" => cluster.Members.TryAdd(new Uri($"{body["peerURLs"]?[0]}").Host, false),
        "/v3/cluster/member/remove" => cluster.World.Breaks(Mutation.VoterRebuilt) || cluster.Members.Remove($"{body["ID"]}"),
        "/v3/cluster/member/promote" => asking.EtcdResponds ? cluster.Members[$"{body["ID"]}"] = true : null,
        _ => EtcdRequests.Serve(Store, path, body),
    };
}
