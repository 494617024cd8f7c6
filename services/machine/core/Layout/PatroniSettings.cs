using System.Globalization;
using System.Text.Json.Nodes;

namespace Quorate.Machine.Core.Layout;

/// <summary>Decides how Patroni's dynamic configuration follows the <see cref="EngineSettings"/>.</summary>
/// <remarks>
/// The configuration also records the values that Quorate wrote, under a key that Patroni ignores. A value that differs from the record
/// was set by an operator, and stays.
/// </remarks>
internal static class PatroniSettings
{
    private const string RecordKey = "quorate_settings";

    /// <summary>Holds an object with a key for each server whose disk is slow.</summary>
    private const string SlowDisksKey = "quorate_slow_disks";

    /// <summary>The configuration of a new cluster. Strict mode would block commits, so it is set when a standby joins.</summary>
    public static JsonObject Initial(EngineSettings settings)
    {
        JsonObject configuration = Nest(settings.Patroni());
        configuration[RecordKey] = settings.Patroni();
        return configuration;
    }

    /// <summary>The body of a PATCH request; null if nothing is to change.</summary>
    public static JsonObject? Changes(JsonNode current, EngineSettings settings, IEnumerable<string> servers)
    {
        JsonObject wanted = Wanted(current, settings);
        if (servers.Any(server => HasSlowDisk(current, server)))
        {
            wanted[EngineSettings.StandbyTimeoutPath] = settings.SlowStandbyTimeout;
        }

        return Changes(current, wanted);
    }

    /// <summary>The PATCH request by which a server gives the standbys more time, or withdraws that; null if it has done so.</summary>
    /// <remarks>It is not repeated while the disk stays slow, because each write can then cost etcd its leader.</remarks>
    public static JsonObject? ReportDisk(JsonNode current, EngineSettings settings, string server, bool isSlow)
    {
        if (isSlow == HasSlowDisk(current, server))
        {
            return null;
        }

        JsonObject longer = new() { [EngineSettings.StandbyTimeoutPath] = settings.SlowStandbyTimeout };
        JsonObject patch = (isSlow ? Changes(current, longer) : null) ?? [];
        patch[SlowDisksKey] = new JsonObject { [server] = isSlow ? true : null };
        return patch;
    }

    /// <summary>The paths of the values in etcd that Patroni does not see, because a witness could have written them.</summary>
    public static IEnumerable<string> FindIgnored(JsonObject stored, JsonNode? seen, string prefix = "") => stored.SelectMany(setting =>
        setting.Value is JsonObject { Count: > 0 } part ? FindIgnored(part, (seen as JsonObject)?[setting.Key], $"{prefix}{setting.Key}.")
        : JsonNode.DeepEquals(setting.Value, (seen as JsonObject)?[setting.Key]) ? [] : [prefix + setting.Key]);

    private static bool HasSlowDisk(JsonNode current, string server) => (current[SlowDisksKey] as JsonObject)?[server] is not null;

    private static JsonObject? Changes(JsonNode current, JsonObject values)
    {
        JsonObject written = current[RecordKey] as JsonObject ?? BeforeRecord();
        JsonObject record = written.DeepClone().AsObject();
        JsonObject changes = [];
        foreach ((string path, JsonNode? wanted) in values)
        {
            bool isSet = JsonNode.DeepEquals(At(current, path), wanted);
            if (isSet || JsonNode.DeepEquals(At(current, path), written[path]))
            {
                record[path] = wanted?.DeepClone();
                if (!isSet)
                {
                    changes[path] = wanted?.DeepClone();
                }
            }
        }

        JsonObject patch = Nest(changes);
        patch[RecordKey] = record;
        return changes.Count == 0 && JsonNode.DeepEquals(record, current[RecordKey]) ? null : patch;
    }

    /// <summary>Turns paths such as a/b into nested objects.</summary>
    public static JsonObject Nest(JsonObject values)
    {
        JsonObject root = [];
        foreach ((string path, JsonNode? value) in values)
        {
            string[] keys = path.Split('/');
            keys[..^1].Aggregate<string, JsonNode>(root, (parent, key) => parent[key] ??= new JsonObject())[keys[^1]] = value?.DeepClone();
        }

        return root;
    }

    /// <summary>Leaves out the values that contradict an operator's.</summary>
    private static JsonObject Wanted(JsonNode current, EngineSettings settings)
    {
        JsonObject wanted = settings.Patroni();
        if (current["master_start_timeout"] is not null)
        {
            wanted.Remove("primary_start_timeout");
        }

        // Patroni drops permanent slots when use_slots is off.
        if (current["slots"] is JsonObject { Count: > 0 })
        {
            wanted.Remove("postgresql/use_slots");
        }

        int retry = Number(wanted["retry_timeout"]);
        if (retry > Number(current["retry_timeout"]) && Number(current["loop_wait"]) + (2 * retry) > Number(current["ttl"]))
        {
            wanted.Remove("retry_timeout");
        }

        return wanted;
    }

    /// <summary>What 0.2.0 wrote.</summary>
    private static JsonObject BeforeRecord() => new()
    {
        ["ttl"] = 20,
        ["loop_wait"] = 2,
        ["retry_timeout"] = 9,
        ["synchronous_mode"] = true,
        ["postgresql/use_pg_rewind"] = true,
        ["postgresql/parameters/max_connections"] = 300,
        ["postgresql/parameters/max_slot_wal_keep_size"] = "4GB",
        ["postgresql/parameters/wal_sender_timeout"] = "10s",
    };

    private static int Number(JsonNode? value) =>
        int.TryParse(value?.ToString(), CultureInfo.InvariantCulture, out int number) ? number : 0;

    private static JsonNode? At(JsonNode root, string path) =>
        path.Split('/').Aggregate<string, JsonNode?>(root, (parent, key) => (parent as JsonObject)?[key]);
}
