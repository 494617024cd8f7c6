using System.Collections.Immutable;
using System.Text.Json.Nodes;
using Quorate.Quorum.Core.Peers;

namespace Quorate.Machine.Core.Pair;

/// <summary>The members of etcd, and Patroni's keys from a later, linearizable read.</summary>
internal sealed record EtcdReading(ImmutableArray<string> Voters, ImmutableArray<string> Learners, PatroniKeys Keys)
{
    public bool IsOnly(string server) => Voters is [var voter] && voter == server && Learners.IsEmpty;

    /// <summary>True if the two servers, and no others, are voters or learners.</summary>
    public bool HasBoth(PairNames names) => Voters.Concat(Learners).ToHashSet().SetEquals([names.Self, names.Peer]);

    /// <summary>True for the primary and for its synchronous standby.</summary>
    public bool IsInSync(string server) => Keys.Synchronous.Append(Keys.SyncLeader).Contains(server, StringComparer.OrdinalIgnoreCase);

    public bool AreInSync(PairNames names) => IsInSync(names.Self) && IsInSync(names.Peer);
}

/// <summary>An etcd transaction on Patroni's keys.</summary>
/// <param name="Unchanged">It applies only if these keys still have these revisions.</param>
/// <param name="Values">Written in this order.</param>
internal sealed record KeyChange(ImmutableArray<(string Key, long Revision)> Unchanged, ImmutableArray<(string Key, string Value)> Values)
{
    /// <summary>
    /// No member's name. Patroni 3.0.2 resets synchronous_standby_names only when it removes a standby from the sync key, so a primary
    /// that is to commit alone is given this one to remove.
    /// </summary>
    private const string AbsentStandby = "(none)";

    /// <summary>The keys of a new cluster, in which Patroni promotes the server and lets it commit alone.</summary>
    public static KeyChange Found(PairState state, string server) => new(
        [],
        [
            .. state.Configuration.Length > 0 ? [(PatroniKeys.ConfigKey, WithStrict(state.Configuration, false))] : Nothing,
            .. state.System.Length > 0 ? [(PatroniKeys.SystemKey, state.System)] : Nothing,
            (PatroniKeys.SyncKey, SyncOfOne(server)),
            (PatroniKeys.LeaderKey, server),
        ]);

    /// <summary>Makes the server the leader, unless another one has become that since the reading.</summary>
    public static KeyChange Claim(PatroniKeys keys, string server) => new(
        [(PatroniKeys.LeaderKey, keys.RevisionOf(PatroniKeys.LeaderKey)), (PatroniKeys.SyncKey, keys.RevisionOf(PatroniKeys.SyncKey))],
        [(PatroniKeys.SyncKey, SyncOfOne(server)), (PatroniKeys.LeaderKey, server)]);

    /// <summary>Turns strict mode on or off. The sync key gets a new revision, which fails a change that Patroni has under way.</summary>
    public static KeyChange SetStrict(EtcdReading reading, PairNames names, bool isStrict)
    {
        PatroniKeys keys = reading.Keys;
        string sync = reading.AreInSync(names) ? keys.ValueOf(PatroniKeys.SyncKey) : SyncOfOne(keys.SyncLeader);
        return new(
            [(PatroniKeys.ConfigKey, keys.RevisionOf(PatroniKeys.ConfigKey)), (PatroniKeys.SyncKey, keys.RevisionOf(PatroniKeys.SyncKey))],
            [(PatroniKeys.ConfigKey, WithStrict(keys.ValueOf(PatroniKeys.ConfigKey), isStrict)), (PatroniKeys.SyncKey, sync)]);
    }

    private static (string, string)[] Nothing => [];

    private static string SyncOfOne(string? leader) =>
        new JsonObject { ["leader"] = leader, ["sync_standby"] = AbsentStandby }.ToJsonString();

    private static string WithStrict(string configuration, bool isStrict)
    {
        JsonObject settings = JsonNode.Parse(configuration) as JsonObject ?? [];
        settings[PatroniKeys.StrictSetting] = isStrict;
        return settings.ToJsonString();
    }
}
