using System.Text.Json.Nodes;
using Quorate.Machine.Core.Brokers;
using Quorate.Machine.Service.Engines;

namespace Quorate.Machine.Service.Brokers;

/// <summary>The brokers' definitions in the cluster database. A deletion is kept for 90 days, for a server that is down.</summary>
internal sealed class StoredDefinitions(string primary, LocalMachine machine)
{
    private const string Table = """
        SET client_min_messages = warning;
        CREATE TABLE IF NOT EXISTS setup_broker_definition (
            digest bytea PRIMARY KEY, key text NOT NULL, section text NOT NULL, item text NOT NULL, changed_at timestamptz NOT NULL)
        """;

    public static async Task<StoredDefinitions> OpenAsync(LocalMachine machine)
    {
        string primary = await ExistingEngines.FindPrimaryAsync(DatabaseAccess.WriterConnection(machine.Cluster), machine);
        await machine.QueryAsync(primary, Table);
        return new(primary, machine);
    }

    /// <summary>Differs after any change. It is read from this server's copy of the database; null if that fails.</summary>
    public static async Task<string?> TryReadVersionAsync(LocalMachine machine) => (await machine.QueryAsync(
        DatabaseAccess.WriterConnection(machine.Cluster, machine.Node) + LocalMachine.Pooled,
        "SELECT coalesce(sum(extract(epoch FROM changed_at)), 0)::text FROM setup_broker_definition").OrNullAsync())?[0][0] as string;

    public async Task<Dictionary<string, Definition?>> ReadAsync() =>
        (await machine.QueryAsync(primary, "SELECT key, section, item FROM setup_broker_definition"))
        .ToDictionary(row => $"{row[0]}", row => JsonNode.Parse($"{row[2]}") is { } item ? new Definition($"{row[1]}", item) : null);

    /// <summary>Stores these keys, or their deletion.</summary>
    public Task WriteAsync(string[] keys, Dictionary<string, Definition?> values) => keys.Length == 0 ? Task.CompletedTask
        : machine.QueryAsync(primary, """
            DELETE FROM setup_broker_definition WHERE item = 'null' AND changed_at < now() - interval '90 days';
            INSERT INTO setup_broker_definition
            SELECT sha256(convert_to(entry->>0, 'UTF8')), entry->>0, entry->>1, entry->>2, now() FROM json_array_elements(@rows::json) entry
            ON CONFLICT (digest) DO UPDATE SET section = excluded.section, item = excluded.item, changed_at = now()
            """, ("rows", new JsonArray([.. keys.Order(StringComparer.Ordinal).Select(key =>
                new JsonArray(key, values[key]?.Section ?? "", values[key]?.Item.ToJsonString() ?? "null"))]).ToJsonString()));
}
