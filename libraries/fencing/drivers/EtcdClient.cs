using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Quorate.Hosting.Access;
using Quorate.Quorum.Core.Peers;

namespace Quorate.Quorum.Drivers;

/// <summary>Uses one member through the JSON API of etcd 3.4 and later. Every failure is an <see cref="IOException"/>.</summary>
internal sealed class EtcdClient(HttpMessageInvoker http, Uri member, TimeSpan timeout, TimeProvider time, CancellationToken cancellation)
{
    /// <summary>Patroni's scope. Keys are named relative to it.</summary>
    public string Scope { get; init; } = "quorate";

    private string Prefix => $"/service/{Scope}/";

    private string RangeEnd => Encode(Prefix[..^1] + (char)('/' + 1));

    /// <param name="isLocal">The member returns its own copy, also without a majority.</param>
    public Task<PatroniKeys> ReadAsync(bool isLocal = false) => CallAsync(
        "kv/range",
        new() { ["key"] = Key(""), ["range_end"] = RangeEnd, ["serializable"] = isLocal },
        range => new PatroniKeys(Items(range["kvs"]).ToImmutableSortedDictionary(
            pair => Decode(pair["key"])[Prefix.Length..],
            pair => new StoredKey(Decode(pair["value"]), long.Parse($"{pair["mod_revision"]}", CultureInfo.InvariantCulture)),
            StringComparer.Ordinal)));

    /// <summary>Calls back when the watch has begun, and after each change of a key. It ends only with an exception.</summary>
    /// <remarks>It has no timeout, and a member that hangs or is cut off reports nothing.</remarks>
    public async Task WatchAsync(Action changed)
    {
        JsonObject body = new() { ["create_request"] = new JsonObject { ["key"] = Key(""), ["range_end"] = RangeEnd } };
        using HttpRequestMessage request = new(HttpMethod.Post, new Uri(member, "/v3/watch"));
        request.Content = new StringContent(body.ToJsonString());
        try
        {
            using HttpResponseMessage response = await http.SendAsync(request, cancellation);
            using StreamReader lines = new(await response.EnsureSuccessStatusCode().Content.ReadAsStreamAsync(cancellation));
            while (await lines.ReadLineAsync(cancellation) is { } line
                && JsonNode.Parse(line)?["result"] is { } result && result["canceled"] is null)
            {
                changed();
            }
        }
        catch (Exception failure) when (failure is HttpRequestException or JsonException or InvalidOperationException)
        {
            throw new IOException($"etcd: {ConnectionFailure.TextOf(failure)}", failure);
        }

        throw new IOException("etcd: the watch has ended");
    }

    /// <summary>Applies the operations together if the keys still have these revisions.</summary>
    public Task<bool> TryCommitAsync(IEnumerable<(string Key, long Revision)> unchanged, params IEnumerable<JsonObject> operations)
    {
        JsonArray compare = new([.. unchanged.Select(entry =>
            new JsonObject { ["key"] = Key(entry.Key), ["target"] = "MOD", ["mod_revision"] = entry.Revision })]);
        return CallAsync(
            "kv/txn", new() { ["compare"] = compare, ["success"] = new JsonArray([.. operations]) }, done =>
                (bool?)done["succeeded"] == true);
    }

    /// <summary>A key with the lease "0" does not expire.</summary>
    public JsonObject Put(string name, string value, string lease = "0") =>
        new() { ["request_put"] = new JsonObject { ["key"] = Key(name), ["value"] = Encode(value), ["lease"] = lease } };

    public JsonObject Delete(string name) => new() { ["request_delete_range"] = new JsonObject { ["key"] = Key(name) } };

    public Task<string> GrantLeaseAsync(TimeSpan ttl) =>
        CallAsync("lease/grant", new() { ["TTL"] = (long)ttl.TotalSeconds }, granted => $"{granted["ID"]}");

    public Task<bool> HasLeaderAsync() => CallAsync("maintenance/status", [], status => status["leader"] is not null);

    public Task<Peer[]> ListAsync() => CallAsync("cluster/member/list", [], list => Items(list["members"]).Select(each => new Peer(
        $"{each["ID"]}", (string?)each["name"], $"{Items(each["peerURLs"]).FirstOrDefault()}",
        (string?)Items(each["clientURLs"]).FirstOrDefault(), (bool?)each["isLearner"] == true)).ToArray());

    public Task AddLearnerAsync(string peerUrl) =>
        CallAsync("cluster/member/add", new() { ["peerURLs"] = new JsonArray(peerUrl), ["isLearner"] = true }, _ => true);

    public Task PromoteAsync(Peer learner) => CallAsync("cluster/member/promote", new() { ["ID"] = learner.Id }, _ => true);

    public Task RemoveAsync(Peer peer) => CallAsync("cluster/member/remove", new() { ["ID"] = peer.Id }, _ => true);

    private static IEnumerable<JsonNode> Items(JsonNode? array) => array?.AsArray().OfType<JsonNode>() ?? [];

    private static string Encode(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));

    private static string Decode(JsonNode? text) => Encoding.UTF8.GetString(Convert.FromBase64String($"{text}"));

    private string Key(string name) => Encode(Prefix + name);

    private async Task<T> CallAsync<T>(string method, JsonObject body, Func<JsonNode, T> read)
    {
        using HttpRequestMessage request = new(HttpMethod.Post, new Uri(member, $"/v3/{method}"));
        request.Content = new StringContent(body.ToJsonString());
        try
        {
            return await TimeLimit.RunAsync(timeout, time, async limit =>
            {
                using HttpResponseMessage response = await http.SendAsync(request, limit);
                string text = await response.Content.ReadAsStringAsync(limit);
                return response.IsSuccessStatusCode ? read(JsonNode.Parse(text) ?? new JsonObject())
                    : throw new IOException($"etcd: {method} returned {(int)response.StatusCode}: {text}");
            }, cancellation);
        }
        catch (Exception failure)
            when (failure is HttpRequestException or TimeoutException or JsonException or FormatException or InvalidOperationException)
        {
            throw new IOException($"etcd: {ConnectionFailure.TextOf(failure)}", failure);
        }
    }

    /// <summary>A member. It has no name and no client URL until it has started.</summary>
    internal sealed record Peer(string Id, string? Name, string PeerUrl, string? ClientUrl, bool IsLearner);
}
