using System.Text.Json.Nodes;
using Quorate.Machine.Core.Brokers;

namespace Quorate.Machine.Service.Brokers;

/// <summary>The definitions after the last comparison. They outlive quorate-repair, but count only for one run of the broker.</summary>
internal sealed class LastComparison(LocalMachine machine)
{
    private const string Path = $"{MachinePaths.RepairDirectory}/definitions.json";

    /// <summary>Identifies the current run of the broker.</summary>
    public Task<string> ReadRunAsync() => machine.Units.ShowAsync(EngineUnit.Broker.Name, "InvocationID");

    /// <summary>Null if there has been no comparison in this run.</summary>
    public DefinitionCopies? Find(string run) =>
        machine.Host.Read(Path) is [_, ..] text && JsonNode.Parse(text)?[run] is JsonArray and [JsonObject own, JsonObject stored]
            ? new(own.ToDictionary(each => each.Key, each => Parse(each.Value)!), // only the database records deletions
                stored.ToDictionary(each => each.Key, each => Parse(each.Value)))
            : null;

    /// <summary>Only root can read the file, which has the hashes of passwords.</summary>
    public void Save(string run, DefinitionCopies copies)
    {
        JsonArray sides = new(
            new JsonObject(copies.Own.Select(each => Format(each.Key, each.Value))),
            new JsonObject(copies.Stored.Select(each => Format(each.Key, each.Value))));
        machine.Host.Write(new(Path, new JsonObject { [run] = sides }.ToJsonString(), "root"));
    }

    public void Forget() => machine.Host.Delete(Path);

    private static Definition? Parse(JsonNode? node) => node is JsonArray and [var section, { } item] ? new($"{section}", item) : null;

    private static KeyValuePair<string, JsonNode?> Format(string key, Definition? definition) =>
        new(key, definition is null ? null : new JsonArray(definition.Section, definition.Item.DeepClone()));
}
