using System.Text;
using System.Text.Json.Nodes;
using Quorate.Machine.Service.Host;
using Quorate.Tests.Simulation.Failover;

namespace Quorate.Tests.Simulation.Repair;

/// <summary>The requests of etcd's JSON API that concern keys.</summary>
internal static class EtcdRequests
{
    private const string Prefix = "/service/quorate/";

    public static object Serve(Etcd store, string path, JsonNode body) => path switch
    {
        "/v3/kv/range" => new
        {
            kvs = store.Keys.All.Select(pair => new
            {
                key = Encoding.UTF8.GetBytes(Prefix + pair.Key),
                value = Encoding.UTF8.GetBytes(pair.Value.Value),
                mod_revision = pair.Value.Revision,
            }),
        },
        "/v3/kv/txn" => new { succeeded = TryCommit(store, body) },
        "/v3/lease/grant" => new { ID = store.Grant((long)body["TTL"]! * 1_000) },
        _ => throw new NotSupportedException(path),
    };

    private static string Decode(JsonNode? text) => Encoding.UTF8.GetString(Convert.FromBase64String($"{text}"));

    private static string KeyOf(JsonNode? entry) => Decode(entry?["key"])[Prefix.Length..];

    private static bool TryCommit(Etcd store, JsonNode transaction)
    {
        if (EngineApi.Items(transaction["compare"]).Any(each => store.Keys.RevisionOf(KeyOf(each)) != (long?)each["mod_revision"]))
        {
            return false;
        }

        foreach (JsonNode operation in EngineApi.Items(transaction["success"]))
        {
            if (operation["request_put"] is { } put)
            {
                store.Put(KeyOf(put), Decode(put["value"]), (string?)put["lease"]);
            }
            else
            {
                store.Delete(KeyOf(operation["request_delete_range"]));
            }
        }

        return true;
    }
}
