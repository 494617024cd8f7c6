using System.Text;
using System.Text.Json.Nodes;

namespace Quorate.Cli.Setup;

/// <summary>Uses the private etcd cluster through one of its members.</summary>
internal sealed class EtcdCluster(string server, CancellationToken cancellation, int port = Ports.Etcd)
{
    public const string BootstrapFile = "/etc/quorate/etcd/bootstrap";

    public static string PeerUrl(string node) => $"https://{node}:{Ports.EtcdPeer}";

    /// <summary>In a pair, quorate-pair passes Patroni's connections to the member that it may use.</summary>
    public static string AddressForPatroni(ClusterRecord cluster, string node) =>
        cluster.IsPair ? $"127.0.0.1:{Ports.EtcdRoute}" : $"{node}:{Ports.Etcd}";

    /// <summary>The member that this server's Patroni uses.</summary>
    public static EtcdCluster OfPatroni(string node, CancellationToken cancellation) =>
        MachineStore.Cluster().IsPair ? new("127.0.0.1", cancellation, Ports.EtcdRoute) : new(node, cancellation);

    /// <summary>Starts the local member. It votes only after it has caught up, so a failed join does not cost etcd its quorum.</summary>
    public async Task StartAsync(string node)
    {
        bool isFirst = node == server;
        string[] peers = [PeerUrl(node)];
        if (!isFirst)
        {
            await Retry.UntilAsync("etcd to accept a new member", () => TryAddAsync(node), cancellation);
            peers = [.. (await ListAsync()).Select(UrlOf)];
        }

        string members = string.Join(',', peers.Select(url => $"{(url == PeerUrl(node) ? node : new Uri(url).Host)}={url}"));
        await WriteBootstrapAsync(members, isFirst ? "new" : "existing", cancellation);
        await SystemProgram.EnableAsync(["quorate-etcd"], cancellation);
        await Retry.UntilAsync("the local etcd member", () => TryPromoteAsync(node), cancellation);
        // A member that later loses its data must not found a second cluster.
        await WriteBootstrapAsync(members, "existing", cancellation);
    }

    /// <summary>True if the member votes and has a majority: only then does it serve a linearizable read.</summary>
    public async Task<bool> WorksAsync() => await RangeAsync("/") is not null;

    public async Task<bool> RespondsAsync() => await EngineApi.ProbeAsync(Url("version"), null, cancellation) is not null;

    /// <summary>Null if the key is missing or the member does not work.</summary>
    public async Task<Entry?> TryReadAsync(string key) => (await RangeAsync(key))?["kvs"]?[0] is { } found
        ? new(key, Decode(found["value"]), (string?)found["mod_revision"] ?? "")
        : null;

    /// <summary>Writes all values in one transaction, unless an entry has changed since it was read.</summary>
    public async Task WriteIfUnchangedAsync(Entry read, (string Key, string Value)[] values)
    {
        JsonObject transaction = new()
        {
            ["compare"] =
                new JsonArray(new JsonObject { ["key"] = Encode(read.Key), ["target"] = "MOD", ["mod_revision"] = read.Revision }),
            ["success"] = new JsonArray([.. values.Select(entry =>
                new JsonObject { ["request_put"] = new JsonObject { ["key"] = Encode(entry.Key), ["value"] = Encode(entry.Value) } })]),
        };
        if ((bool?)(await EngineApi.SendAsync(HttpMethod.Post, Url("v3/kv/txn"), transaction, cancellation))["succeeded"] != true)
        {
            throw new SetupException($"{read.Key} in etcd was changed meanwhile") { IsTransient = true };
        }
    }

    public async Task<bool> IsVoterAsync(string node) => await FindAsync(node) is { } member && !IsLearner(member);

    /// <param name="node">The member.</param>
    /// <param name="isGone">Only waits, because quorate-pair replaces the cluster.</param>
    public Task RemoveAsync(string node, bool isGone = false) => Retry.UntilAsync($"etcd to remove {node}", async () =>
    {
        JsonNode? member = await FindAsync(node);
        if (member is not null && !isGone)
        {
            await CallAsync("remove", new() { ["ID"] = (string?)member["ID"] });
        }

        return member is null || !isGone;
    }, cancellation);

    private static string Encode(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));

    private static string Decode(JsonNode? text) => Encoding.UTF8.GetString(Convert.FromBase64String((string?)text ?? ""));

    private string Url(string path) => $"https://{server}:{port}/{path}";

    private Task<JsonNode?> RangeAsync(string key) =>
        EngineApi.ProbeAsync(Url("v3/kv/range"), new() { ["key"] = Encode(key) }, cancellation);

    public static string UrlOf(JsonNode member) => (string?)member["peerURLs"]?[0] ?? "";

    public static bool IsLearner(JsonNode member) => (bool?)member["isLearner"] == true;

    public static Task WriteBootstrapAsync(string members, string state, CancellationToken cancellation, string more = "") =>
        MachineStore.WriteAsync(
            [new(BootstrapFile, $"ETCD_INITIAL_CLUSTER={members}\nETCD_INITIAL_CLUSTER_STATE={state}\n{more}")], cancellation);

    private async Task<bool> TryAddAsync(string node)
    {
        if (await FindAsync(node) is null)
        {
            await CallAsync("add", new() { ["peerURLs"] = new JsonArray(PeerUrl(node)), ["isLearner"] = true });
        }

        return true;
    }

    private async Task<bool> TryPromoteAsync(string node)
    {
        if (await FindAsync(node) is { } member && IsLearner(member))
        {
            await CallAsync("promote", new() { ["ID"] = (string?)member["ID"] });
        }

        return await IsVoterAsync(node);
    }

    private async Task<JsonNode?> FindAsync(string node) => (await ListAsync()).FirstOrDefault(member => UrlOf(member) == PeerUrl(node));

    private async Task<JsonNode[]> ListAsync() => EngineApi.Items((await CallAsync("list", []))["members"]);

    private Task<JsonNode> CallAsync(string action, JsonObject body) =>
        EngineApi.SendAsync(HttpMethod.Post, Url($"v3/cluster/member/{action}"), body, cancellation);

    internal sealed record Entry(string Key, string Value, string Revision);
}
