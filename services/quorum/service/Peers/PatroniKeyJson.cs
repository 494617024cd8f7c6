using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Quorate.Quorum.Core.Peers;

namespace Quorate.Quorum.Service.Peers;

/// <summary>The keys of one Patroni scope in the requests and responses of etcd's JSON API.</summary>
internal sealed class PatroniKeyJson(string scope)
{
    private readonly string _prefix = $"/service/{scope}/";

    /// <summary>The body of a <c>kv/range</c> request for all keys.</summary>
    /// <param name="isLocal">The member returns its own copy, also without a majority.</param>
    public JsonObject Range(bool isLocal) =>
        new() { ["key"] = Key(""), ["range_end"] = Encode(_prefix[..^1] + (char)('/' + 1)), ["serializable"] = isLocal };

    public PatroniKeys Parse(JsonNode range) => new((range["kvs"]?.AsArray().OfType<JsonNode>() ?? []).ToImmutableSortedDictionary(
        pair => Decode(pair["key"])[_prefix.Length..],
        pair => new StoredKey(Decode(pair["value"]), long.Parse($"{pair["mod_revision"]}", CultureInfo.InvariantCulture)),
        StringComparer.Ordinal));

    /// <summary>The body of a <c>kv/txn</c> request that applies only if the keys still have these revisions.</summary>
    public JsonObject Transaction(IEnumerable<(string Key, long Revision)> unchanged, params IEnumerable<JsonObject> operations) => new()
    {
        ["compare"] = new JsonArray([.. unchanged.Select(entry =>
            new JsonObject { ["key"] = Key(entry.Key), ["target"] = "MOD", ["mod_revision"] = entry.Revision })]),
        ["success"] = new JsonArray([.. operations]),
    };

    /// <summary>A key with the lease "0" does not expire.</summary>
    public JsonObject Put(string name, string value, string lease = "0") =>
        new() { ["request_put"] = new JsonObject { ["key"] = Key(name), ["value"] = Encode(value), ["lease"] = lease } };

    public JsonObject Delete(string name) => new() { ["request_delete_range"] = new JsonObject { ["key"] = Key(name) } };

    private static string Encode(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));

    private static string Decode(JsonNode? text) => Encoding.UTF8.GetString(Convert.FromBase64String($"{text}"));

    private string Key(string name) => Encode(_prefix + name);
}
