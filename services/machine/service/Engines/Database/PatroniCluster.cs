using System.Text.Json.Nodes;

namespace Quorate.Machine.Service.Engines.Database;

/// <summary>Uses the private PostgreSQL cluster through this server's Patroni.</summary>
internal sealed class PatroniCluster(LocalMachine machine)
{
    public static string Url(string server, string path) => $"https://{server}:{Ports.Patroni}/{path}";

    /// <summary>Brings the dynamic configuration up to date, which restarts nothing. A value that an operator has set is kept.</summary>
    public Task UpdateSettingsAsync(EngineSettings settings) =>
        PatchAsync(current => PatroniSettings.Changes(current, settings, machine.Cluster.JoinedServers()));

    public Task ReportDiskAsync(EngineSettings settings, bool isSlow) =>
        PatchAsync(current => PatroniSettings.ReportDisk(current, settings, machine.Node, isSlow));

    private async Task PatchAsync(Func<JsonNode, JsonObject?> decide)
    {
        if (decide(await CallAsync(HttpMethod.Get, "config")) is { } changes)
        {
            await CallAsync(HttpMethod.Patch, "config", changes);
        }
    }

    /// <summary>Switches over to a synchronous standby. False if this server is not the primary, or has no such standby.</summary>
    /// <remarks>For a primary with a full disk. Planned work uses a faster way, which needs a checkpoint and three servers.</remarks>
    public async Task<bool> TryHandOverAsync()
    {
        JsonNode[] members = await MembersAsync();
        string? WithRole(string role) => (string?)members.FirstOrDefault(member => (string?)member["role"] == role)?["name"];
        if (WithRole("leader") != machine.Node || WithRole("sync_standby") is not { } standby)
        {
            return false;
        }

        await EngineApi.RequestAsync(
            HttpMethod.Post, Url(machine.Node, "switchover"), new() { ["leader"] = machine.Node, ["candidate"] = standby }, machine);
        return true;
    }

    /// <summary>Sets the password of the current term. Fails until this server is the primary, and can commit.</summary>
    public async Task ChangeWriterPasswordAsync()
    {
        await CallAsync(HttpMethod.Get, "primary");
        await machine.QueryAsync(
            DatabaseAccess.SuperuserConnection(machine.Cluster, machine.Node),
            $"ALTER ROLE {DatabaseAccess.Writer} PASSWORD '{DatabaseAccess.Password(machine.Cluster, DatabaseAccess.Writer)}'");
    }

    /// <summary>Turns strict mode on. False until there is a synchronous standby.</summary>
    public async Task<bool> TryRequireStandbyAsync()
    {
        await CallAsync(HttpMethod.Get, "health");
        bool hasStandby = (await MembersAsync()).Any(member => (string?)member["role"] == "sync_standby");

        // In a pair, quorate-pair decides.
        await (hasStandby && !machine.Cluster.IsPair
            ? CallAsync(HttpMethod.Patch, "config", new() { ["synchronous_mode_strict"] = true }) : Task.CompletedTask);
        return hasStandby;
    }

    public async Task<JsonNode[]> MembersAsync() => EngineApi.Items((await CallAsync(HttpMethod.Get, "cluster"))["members"]);

    public Task<JsonNode> CallAsync(HttpMethod method, string path, JsonObject? body = null) =>
        EngineApi.SendAsync(method, Url(machine.Node, path), body, machine);
}
