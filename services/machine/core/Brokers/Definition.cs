using System.Text;
using System.Text.Json.Nodes;
using Quorate.Machine.Core.Layout;

namespace Quorate.Machine.Core.Brokers;

/// <summary>One lasting object of a broker, as in RabbitMQ's export of definitions.</summary>
internal sealed record Definition(string Section, JsonNode Item)
{
    /// <summary>The fields that identify an object. A section depends only on those before it.</summary>
    private static readonly OrderedDictionary<string, string[]> Identities = new()
    {
        ["vhosts"] = ["name"],
        ["users"] = ["name"],
        ["permissions"] = ["vhost", "user"],
        ["topic_permissions"] = ["vhost", "user", "exchange"],
        ["policies"] = ["vhost", "name"],
        ["exchanges"] = ["vhost", "name"],
        ["queues"] = ["vhost", "name"],
        ["bindings"] = ["vhost", "source", "destination_type", "destination", "routing_key", "arguments"],
    };

    public string Key => KeyOf(Section, [.. Identities[Section].Select(name => Item[name])]);

    public int Rank => Identities.IndexOf(Section);

    /// <summary>Clients declare it, and an import does not change it.</summary>
    public bool IsTopology => Section is "exchanges" or "queues" or "bindings";

    /// <summary>The arguments of rabbitmqctl that delete it.</summary>
    public string[] Deletion => Section switch
    {
        "vhosts" => ["delete_vhost", "--", Text("name")],
        "users" => ["delete_user", "--", Text("name")],
        "permissions" => ["clear_permissions", Vhost, "--", Text("user")],
        "topic_permissions" => ["clear_topic_permissions", Vhost, "--", Text("user"), Text("exchange")],
        "policies" => ["clear_policy", Vhost, "--", Text("name")],
        "queues" => ["delete_queue", Vhost, "--", Text("name")],
        "exchanges" => ["eval", $"rabbit_exchange:delete({Resource(false, "name")}, false, <<\"quorate\">>)."],
        _ =>
        [
            "eval",
            $"""
            [rabbit_binding:remove(Binding, <<"quorate">>) || Binding <- rabbit_binding:list_for_source_and_destination(
                {Resource(false, "source")}, {Resource(Text("destination_type") == "queue", "destination")}),
                element(3, Binding) =:= {Binary("routing_key")}].
            """,
        ],
    };

    private string Vhost => $"--vhost={Text("vhost")}";

    /// <summary>The keys of the objects without which it cannot exist.</summary>
    private string[] Parents => Section switch
    {
        "vhosts" or "users" => [],
        "bindings" => [.. End("exchanges", "source"), .. End($"{Text("destination_type")}s", "destination")],
        _ => [KeyOf("vhosts", Item["vhost"]), .. MachineLayout.When(Item["user"] is not null, KeyOf("users", Item["user"]))],
    };

    /// <summary>The owner of an object that expires declares it again, and Quorate's users come from the cluster record.</summary>
    private bool IsCopied => (bool?)Item["durable"] != false && (bool?)Item["auto_delete"] != true
        && (Item["arguments"] as JsonObject)?["x-expires"] is null
        && !BrokerAccounts.IsGenerated(Text(Section == "users" ? "name" : "user"));

    private string Text(string name) => $"{Item[name]}";

    /// <summary>The objects of an export that other brokers need, by key.</summary>
    public static Dictionary<string, Definition> Of(JsonNode export) => WithParents(
        from section in Identities.Keys
        from item in export[section]?.AsArray().OfType<JsonNode>() ?? []
        let definition = new Definition(section, item)
        where definition.IsCopied
        select definition);

    /// <summary>A document for rabbitmqctl import_definitions.</summary>
    public static JsonObject Import(IEnumerable<Definition> definitions) => new(definitions.GroupBy(each => each.Section).Select(section =>
        KeyValuePair.Create<string, JsonNode?>(section.Key, new JsonArray([.. section.Select(each => each.Item.DeepClone())]))));

    /// <summary>Leaves out the objects that depend on a missing one. RabbitMQ would refuse a whole import for them.</summary>
    public static Dictionary<string, Definition> WithParents(IEnumerable<Definition> definitions)
    {
        Dictionary<string, Definition> kept = [];
        foreach (Definition each in definitions.OrderBy(each => each.Rank).Where(each => each.Parents.All(kept.ContainsKey)))
        {
            kept[each.Key] = each;
        }

        return kept;
    }

    public bool Equals(Definition? other) => Section == other?.Section && JsonNode.DeepEquals(Item, other.Item);

    public override int GetHashCode() => Rank;

    private static string KeyOf(string section, params JsonNode?[] values) =>
        $"{section} {string.Join(' ', values.Select(value => value?.ToJsonString()))}";

    /// <summary>An export omits the built-in exchanges.</summary>
    private string[] End(string section, string name) => section == "exchanges" && Text(name).StartsWith("amq.", StringComparison.Ordinal)
        ? [] : [KeyOf(section, Item["vhost"], Item[name])];

    private string Resource(bool isQueue, string name) =>
        $"rabbit_misc:r({Binary("vhost")}, {(isQueue ? "queue" : "exchange")}, {Binary(name)})";

    /// <summary>As numbers, so that a name cannot become code.</summary>
    private string Binary(string name) => $"<<{string.Join(',', Encoding.UTF8.GetBytes(Text(name)))}>>";
}
