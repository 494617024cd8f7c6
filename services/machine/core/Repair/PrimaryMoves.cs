using System.Text.Json.Nodes;

namespace Quorate.Machine.Core.Repair;

internal enum PrimaryMove
{
    /// <summary>This server is not the primary, or the others could not commit without it.</summary>
    None,

    /// <summary>Shut PostgreSQL down and wake Patroni, which then releases the leader key to the synchronous standbys.</summary>
    Stop,

    /// <summary>Patroni's switchover. It can choose the standby, but its fixed waits pause commits for up to 3 s longer.</summary>
    Switchover,
}

/// <summary>Decides how the primary database leaves a server for planned work.</summary>
internal static class PrimaryMoves
{
    /// <param name="node">This server.</param>
    /// <param name="members">From Patroni's /cluster.</param>
    /// <param name="settings">From Patroni's /config.</param>
    /// <param name="avoided">Servers that must not become the primary.</param>
    /// <returns>The candidate is null if any synchronous standby will do.</returns>
    public static (PrimaryMove Move, string? Candidate) Decide(string node, JsonNode[] members, JsonNode settings, string[] avoided)
    {
        JsonNode[] standbys = [.. members.Where(member => NameOf(member) != node && (string?)member["state"] is "running" or "streaming")];
        string[] synchronous = [.. standbys.Where(member => (string?)member["role"] == "sync_standby").Select(NameOf)];
        string[] candidates = [.. synchronous.Except(avoided).Order(StringComparer.Ordinal)];
        // In strict mode the new primary commits only with a standby of its own. A lost server is listed as running for 20 s,
        // but is no longer synchronous.
        int live = settings["synchronous_node_count"]?.ToString() == "2" ? synchronous.Length : standbys.Length;
        if (RoleOf(node, members) != "leader" || live < 2 || candidates.Length == 0 || (bool?)settings["pause"] == true)
        {
            return (PrimaryMove.None, null);
        }

        string? candidate = candidates.Length < synchronous.Length ? candidates[0] : null;
        // With any other timeout, Patroni would start a stopped primary again.
        bool mayStop = candidate is null && settings["primary_start_timeout"]?.ToString() == "0";
        return (mayStop ? PrimaryMove.Stop : PrimaryMove.Switchover, candidate);
    }

    public static string NameOf(JsonNode member) => (string?)member["name"] ?? "";

    public static string? RoleOf(string server, JsonNode[] members) =>
        (string?)members.FirstOrDefault(member => NameOf(member) == server)?["role"];
}
