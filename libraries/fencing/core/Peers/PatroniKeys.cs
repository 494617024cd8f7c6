using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Quorate.Quorum.Core.Peers;

/// <summary>A value in etcd, and the revision of its last change.</summary>
internal readonly record struct StoredKey(string Value, long Revision);

/// <summary>The keys of one Patroni cluster, by their names below its prefix. A malformed value counts as missing.</summary>
internal sealed record PatroniKeys(ImmutableSortedDictionary<string, StoredKey> All)
{
    public const string LeaderKey = "leader";
    public const string SyncKey = "sync";
    public const string ConfigKey = "config";
    public const string SystemKey = "initialize";
    public const string StrictSetting = "synchronous_mode_strict";
    public const string MemberPrefix = "members/";

    /// <summary>Quorate's own key, which exists for a while after a release. Patroni ignores it.</summary>
    public const string ReleasedKey = "quorate_released";

    public string? Leader => All.TryGetValue(LeaderKey, out StoredKey key) ? key.Value : null;

    /// <summary>The host:port of the leader's PostgreSQL.</summary>
    public string? LeaderAddress =>
        Uri.TryCreate(Text(MemberPrefix + Leader, "conn_url"), UriKind.Absolute, out Uri? url) ? $"{url.Host}:{url.Port}" : null;

    public string? SyncLeader => Text(SyncKey, "leader");

    /// <summary>The standbys that have every commit, and may be promoted.</summary>
    public ImmutableArray<string> Synchronous =>
        [.. (Text(SyncKey, "sync_standby") ?? "").Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)];

    public IEnumerable<string> Members =>
        All.Keys.Where(key => key.StartsWith(MemberPrefix, StringComparison.Ordinal)).Select(key => key[MemberPrefix.Length..]);

    /// <summary>False in Patroni's quorum mode, where a former primary can still commit with the other standby.</summary>
    public bool IsSynchronous => IsOn("synchronous_mode");

    /// <summary>How many standbys Patroni makes synchronous, if that many stream.</summary>
    public int SynchronousCount =>
        int.TryParse(Text(ConfigKey, "synchronous_node_count"), CultureInfo.InvariantCulture, out int count) ? count : 1;

    public bool IsPaused => IsOn("pause");

    /// <summary>True if the primary commits nothing without a standby.</summary>
    public bool IsStrict => IsSynchronous && IsOn(StrictSetting);

    /// <summary>The dynamic configuration; null unless it is one that Quorate can use.</summary>
    public string? Settings => IsSynchronous ? ValueOf(ConfigKey) : null;

    /// <summary>Empty for a missing key.</summary>
    public string ValueOf(string key) => All.TryGetValue(key, out StoredKey stored) ? stored.Value : "";

    /// <summary>0 for a missing key, as in etcd's comparisons.</summary>
    public long RevisionOf(string key) => All.GetValueOrDefault(key).Revision;

    private bool IsOn(string setting) => Text(ConfigKey, setting)?.ToUpperInvariant() is "TRUE" or "ON" or "YES" or "1";

    private string? Text(string key, string field)
    {
        try
        {
            return All.TryGetValue(key, out StoredKey stored) ? (JsonNode.Parse(stored.Value) as JsonObject)?[field]?.ToString() : null;
        }
        catch (Exception failure) when (failure is JsonException or ArgumentException)
        {
            return null;
        }
    }
}
