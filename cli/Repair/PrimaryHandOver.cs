using System.Text.Json.Nodes;
using Quorate.Cli.Setup;

namespace Quorate.Cli.Repair;

internal enum PrimaryMove
{
    /// <summary>This server is not the primary, or the others could not commit without it.</summary>
    None,

    /// <summary>Shut PostgreSQL down and wake Patroni, which then releases the leader key to the synchronous standbys.</summary>
    Stop,

    /// <summary>Patroni's switchover. It can choose the standby, but its fixed waits pause commits for up to 3 s longer.</summary>
    Switchover,
}

/// <summary>Moves the primary database off this server for planned work. Patroni promotes the standby.</summary>
internal sealed class PrimaryHandOver(string node, CancellationToken cancellation)
{
    private const int PromotionPollsMax = 100;
    private const int StandbyPollsMax = 10;

    private static readonly TimeSpan PromotionPoll = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan StandbyPoll = TimeSpan.FromMilliseconds(500);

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

    /// <summary>True if another server has become the primary.</summary>
    public async Task<bool> TryAsync(string[] avoided)
    {
        JsonNode[] members = await MembersAsync();
        JsonNode settings = await EngineApi.SendAsync(HttpMethod.Get, PatroniCluster.Url(node, "config"), null, cancellation);
        (PrimaryMove move, string? candidate) = Decide(node, members, settings, avoided);
        if (move == PrimaryMove.Switchover)
        {
            await EngineApi.PostAsync(
                PatroniCluster.Url(node, "switchover"), new() { ["leader"] = node, ["candidate"] = candidate }, cancellation);
        }
        else if (move == PrimaryMove.Stop)
        {
            await StopAsync();
            await AwaitPromotionAsync();
        }

        return move != PrimaryMove.None;
    }

    /// <summary>Waits until a standby that has just begun to stream is listed as synchronous.</summary>
    /// <remarks>A stopping Patroni lets the primary drop it first, but only if it is listed. Commits wait for it before that.</remarks>
    public async Task AwaitListingAsync()
    {
        for (int poll = 0; poll < StandbyPollsMax && RoleOf(node, await MembersAsync()) == "replica"; poll++)
        {
            await Task.Delay(StandbyPoll, cancellation);
        }
    }

    private static string NameOf(JsonNode member) => (string?)member["name"] ?? "";

    private static string? RoleOf(string server, JsonNode[] members) =>
        (string?)members.FirstOrDefault(member => NameOf(member) == server)?["role"];

    private async Task StopAsync()
    {
        // The first checkpoint shortens that of the shutdown, during which nothing commits.
        await SystemProgram.RunAsync(
            DatabasePrograms.AsOwner(
                $"{PatroniCluster.ProgramsLink}/psql", "--no-psqlrc", $"--host={PatroniCluster.SocketDirectory}",
                $"--port={Ports.Postgres}", "--command=CHECKPOINT"),
            cancellation);
        await SystemProgram.RunAsync(
            DatabasePrograms.AsOwner(
                $"{PatroniCluster.ProgramsLink}/pg_ctl", "stop", "--pgdata", EngineUnit.Database.Directory, "--mode=fast"),
            cancellation);
    }

    private async Task AwaitPromotionAsync()
    {
        for (int poll = 0; poll < PromotionPollsMax; poll++)
        {
            // A request that changes nothing still starts Patroni's next cycle.
            await EngineApi.SendAsync(
                HttpMethod.Patch, PatroniCluster.Url(node, "config"), new() { ["quorate_wake"] = null }, cancellation);
            await Task.Delay(PromotionPoll, cancellation);
            if ((await MembersAsync()).Any(member => NameOf(member) != node && (string?)member["role"] == "leader"))
            {
                return;
            }
        }

        throw new SetupException("no standby has taken the leader key");
    }

    private async Task<JsonNode[]> MembersAsync() => EngineApi.Items(
        (await EngineApi.SendAsync(HttpMethod.Get, PatroniCluster.Url(node, "cluster"), null, cancellation))["members"]);
}
