using System.Text.Json.Nodes;
using Quorate.Machine.Core.Brokers;

namespace Quorate.Tests.Unit.Setup;

public sealed class When_broker_definitions_are_copied
{
    /// <summary>A state is the version in the broker and that in the database: "-" for none, "x" for a recorded deletion.</summary>
    [Theory]
    [InlineData("users", true, "--", "1-", "store")]
    [InlineData("users", true, "11", "21", "store")]
    [InlineData("users", true, "11", "-1", "store")]
    [InlineData("users", false, "-x", "1x", "store")]
    [InlineData("users", false, "11", "12", "apply")]
    [InlineData("users", false, "11", "1x", "apply")]
    [InlineData("users", false, null, "-1", "apply")]
    [InlineData("users", false, null, "1x", "apply")]
    [InlineData("users", false, "11", "1-", "store")]
    [InlineData("users", false, "12", "12", "")]
    [InlineData("queues", false, "11", "-1", "store")]
    [InlineData("queues", false, "11", "1x", "store")]
    [InlineData("queues", false, null, "-1", "apply")]
    [InlineData("queues", true, "11", "-1", "apply")]
    [InlineData("queues", true, "11", "1x", "apply")]
    [InlineData("queues", true, "12", "12", "")]
    public void The_side_that_changed_wins(string section, bool isStandby, string? before, string now, string direction)
    {
        Definition Version(char version) => new(section, new JsonObject { ["version"] = $"{version}" });
        DefinitionCopies Copies(string state) => new(
            state[0] == '-' ? [] : new() { ["key"] = Version(state[0]) },
            state[1] == '-' ? [] : new() { ["key"] = state[1] == 'x' ? null : Version(state[1]) });

        (string[] toStore, string[] toApply) = Copies(now).Compare(before is null ? null : Copies(before), isStandby);

        Assert.Equal(direction, string.Concat(toStore.Select(_ => "store").Concat(toApply.Select(_ => "apply"))));
    }

    [Fact]
    public void Temporary_objects_their_bindings_and_generated_users_are_left_out()
    {
        JsonNode export = JsonNode.Parse("""
            {"vhosts": [{"name": "/"}], "users": [{"name": "executor.a"}, {"name": "mine"}],
             "permissions": [{"vhost": "/", "user": "executor.a"}, {"vhost": "/", "user": "mine"}],
             "queues": [{"vhost": "/", "name": "kept"}, {"vhost": "/", "name": "brief", "arguments": {"x-expires": 1}},
                        {"vhost": "/", "name": "brief2", "durable": false}, {"vhost": "/", "name": "brief3", "auto_delete": true}],
             "bindings": [{"vhost": "/", "source": "amq.topic", "destination_type": "queue", "destination": "kept"},
                          {"vhost": "/", "source": "amq.topic", "destination_type": "queue", "destination": "brief"}]}
            """)!;

        JsonObject import = Definition.Import(Definition.Of(export).Values);

        Assert.Equal([1, 1, 1, 1, 1], import.Select(section => section.Value!.AsArray().Count));
        Assert.DoesNotMatch("brief|executor", import.ToJsonString());
    }

    [Fact]
    public void A_name_does_not_become_Erlang_code() => Assert.DoesNotContain(
        "halt", new Definition("exchanges", new JsonObject { ["name"] = "\">>), halt(" }).Deletion[1], StringComparison.Ordinal);
}
