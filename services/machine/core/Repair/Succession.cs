using System.Text.Json.Nodes;
using Quorate.Machine.Core.Pair;
using Quorate.Quorum.Core.Peers;

namespace Quorate.Machine.Core.Repair;

/// <summary>Which of three servers follows a last primary that had no synchronous standby left, so that Patroni promotes none.</summary>
/// <remarks>
/// In strict mode a commit is acknowledged only when it is on two disks, so one of the other two servers has it. A timeline begins with
/// every commit of the earlier ones, and so the later timeline wins, and then the later position. A copy or a rewind accepts connections
/// only when it has all that its primary had. While neither server follows the last primary, that cannot commit even if it is alive.
/// </remarks>
/// <param name="Absent">The last primary.</param>
/// <param name="Successor">Has every acknowledged commit; null if that cannot be proved.</param>
/// <param name="Obstacle">Why there is no successor.</param>
internal sealed record Succession(string Absent, string? Successor, string? Obstacle)
{
    private const int Servers = 3;
    private const string HistoryKey = "history";

    /// <summary>A primary records its position there.</summary>
    private const string StatusKey = "status";

    /// <summary>Exists from a succession until the last primary has set its data aside. Patroni ignores it.</summary>
    /// <remarks>Its successor can choose a timeline number that it has used too. Patroni would then not rewind it.</remarks>
    public static string SupersededKey(string server) => $"quorate_superseded/{server}";

    /// <summary>Null if there is a leader, or if Patroni can elect one.</summary>
    /// <param name="keys">From a linearizable read.</param>
    /// <param name="servers">Every server, probed after that read.</param>
    public static Succession? Decide(PatroniKeys keys, IReadOnlyDictionary<string, DatabaseProbe> servers)
    {
        if (servers.Count != Servers || keys.Leader is not null || keys.SyncLeader is not { } last
            || servers.GetValueOrDefault(last) is null or { IsManaged: true, State: not (PostgresState.Down or PostgresState.Hung) }
            || keys.Synchronous.Intersect(servers.Keys, StringComparer.OrdinalIgnoreCase).Any())
        {
            return null;
        }

        string[] others = [.. servers.Keys.Except([last]).Order(StringComparer.Ordinal)];
        string? obstacle = keys.IsPaused ? "Patroni is paused"
            : !keys.IsStrict ? "it could commit without a standby"
            : keys.RevisionOf(PatroniKeys.ConfigKey) > keys.RevisionOf(PatroniKeys.SyncKey) ? "Patroni's settings were changed meanwhile"
            : others.Select(server => ObstacleOf(keys, server, servers[server])).FirstOrDefault(found => found is not null);

        // The history has an entry for each timeline that has ended. A daemon refuses an older timeline than one it has seen.
        int ended = keys.ValueOf(HistoryKey) is [_, ..] history && JsonNode.Parse(history) is JsonArray entries ? entries.Count : 0;
        obstacle ??= others.All(server => servers[server].Timeline < ended) ? "it is more than one timeline ahead" : null;
        return new(last, obstacle is null ? others.MaxBy(server => (servers[server].Timeline, servers[server].Position)) : null, obstacle);
    }

    /// <summary>Gives a server the leader key, unless there has been a leader or another setting since the keys were read.</summary>
    public KeyChange Claim(PatroniKeys keys, string server)
    {
        KeyChange claim = KeyChange.Claim(keys, server);
        return new(
            [.. claim.Unchanged, (PatroniKeys.ConfigKey, keys.RevisionOf(PatroniKeys.ConfigKey)), (StatusKey, keys.RevisionOf(StatusKey))],
            [(SupersededKey(Absent), server), .. claim.Values]);
    }

    private static string? ObstacleOf(PatroniKeys keys, string server, DatabaseProbe probe) => probe switch
    {
        { State: PostgresState.Down or PostgresState.Hung } or { IsManaged: false } or { Timeline: null } or { Position: null } =>
            $"the database on {server} is unavailable",
        _ when keys.RevisionOf(SupersededKey(server)) != 0 || probe.SystemIdentifier != keys.ValueOf(PatroniKeys.SystemKey) =>
            $"the data on {server} is obsolete",
        { State: PostgresState.Detached, IsAtEndOfLog: true } => null,
        _ => $"{server} still receives or replays WAL",
    };
}
