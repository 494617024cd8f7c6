using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Quorate.Machine.Core.Layout;
using Quorate.Machine.Service.Host;
using Quorate.Tests.Simulation.Failover;

namespace Quorate.Tests.Simulation.Repair;

/// <summary>The HTTP APIs of the modeled etcd and Patroni, as one server reaches them.</summary>
internal sealed class EngineResponses(RepairCluster cluster, RepairedServer asking) : HttpMessageHandler
{
    private const string Prefix = "/service/quorate/";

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

    private static string Decode(JsonNode? text) => Encoding.UTF8.GetString(Convert.FromBase64String($"{text}"));

    private static string KeyOf(JsonNode? entry) => Decode(entry?["key"])[Prefix.Length..];

    private object? OfPatroni(RepairedServer server, string path) => !server.IsManaged ? null : path switch
    {
        "/patroni" => new
        {
            dcs_last_seen = asking.Time.GetUtcNow().ToUnixTimeSeconds() - (cluster.MillisecondsWithoutEtcd(server) / 1_000),
            sync_standby = Store.Keys.Synchronous.Contains(server.Name),
            xlog = new { location = server.Database.Log.Count },
            timeline = server.Database.LogTimeline,
            database_system_identifier = "",
            server_version = 150_001,
        },
        "/primary" => Store.Keys.Leader == server.Name || cluster.World.Breaks(Mutation.RebuildWithoutPrimary) ? new object() : null,
        "/config" => PatroniSettings.Initial(new(DatabaseCluster.Timing.Ttl)),
        _ => throw new NotSupportedException(path),
    };

    private object? OfEtcd(RepairedServer server, string path, JsonNode body) => path switch
    {
        _ when !server.EtcdResponds => null,
        "/version" => new(),
        _ when !cluster.EtcdWorks(server) => null,
        "/v3/kv/range" => new
        {
            kvs = Store.Keys.All.Select(pair => new
            {
                key = Encoding.UTF8.GetBytes(Prefix + pair.Key),
                value = Encoding.UTF8.GetBytes(pair.Value.Value),
                mod_revision = pair.Value.Revision,
            }),
        },
        "/v3/kv/txn" => new { succeeded = TryCommit(body) },
        "/v3/cluster/member/list" => new
        {
            members = cluster.Members.Select(pair =>
                new { ID = pair.Key, peerURLs = new[] { EngineFiles.PeerUrl(pair.Key) }, isLearner = !pair.Value }),
        },
        "/v3/cluster/member/add" => cluster.Members.TryAdd(new Uri($"{body["peerURLs"]?[0]}").Host, false),
        "/v3/cluster/member/remove" => cluster.World.Breaks(Mutation.VoterRebuilt) || cluster.Members.Remove($"{body["ID"]}"),
        "/v3/cluster/member/promote" => asking.EtcdResponds ? cluster.Members[$"{body["ID"]}"] = true : null,
        _ => throw new NotSupportedException(path),
    };

    private bool TryCommit(JsonNode transaction)
    {
        if (EngineApi.Items(transaction["compare"]).Any(each => Store.Keys.RevisionOf(KeyOf(each)) != (long?)each["mod_revision"]))
        {
            return false;
        }

        foreach (JsonNode operation in EngineApi.Items(transaction["success"]))
        {
            if (operation["request_put"] is { } put)
            {
                Store.Put(KeyOf(put), Decode(put["value"]));
            }
            else
            {
                Store.Delete(KeyOf(operation["request_delete_range"]));
            }
        }

        return true;
    }
}
