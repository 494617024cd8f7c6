using System.Collections.Immutable;
using System.Text.Json;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Guarding;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;

namespace Quorate.Tests.Unit.Executor;

[Trait("Rule", "S9")]
public sealed class When_a_start_does_not_reach_a_resource
{
    private readonly JournalEntry _begun = JournalRules.AfterBegin(null, Begin(NodeAction.Start, 1, "a", "b"), []);

    [Fact]
    public void The_next_guard_trusts_the_list_only_after_the_start_has_ended()
    {
        JournalEntry failed = Finish(UnstartedResources.Without(_begun, "a"), OperationOutcome.Failed);

        Assert.Empty(UnstartedResources.Settled(Stored(_begun)));
        Assert.Equal(["b"], UnstartedResources.Settled(Stored(failed)));
        Assert.False(JournalRules.HaveSameRecovery(_begun, failed));
    }

    [Fact]
    public void A_change_lists_only_the_resources_that_it_adds()
    {
        JournalEntry running = Finish(_begun, OperationOutcome.Succeeded);

        JournalEntry changed = JournalRules.AfterBegin(running, Begin(NodeAction.Condstart, 2, "a", "b", "c"), []);

        Assert.Null(Stored(running).Unstarted);
        Assert.Equal(["c"], changed.Unstarted);
    }

    [Fact]
    public void A_guest_that_arrived_by_migration_is_not_listed()
    {
        JournalEntry expected = JournalRules.AfterBegin(null, Begin(NodeAction.Receive, 1, "a"), []);

        JournalEntry started = JournalRules.AfterBegin(expected, Begin(NodeAction.Start, 2, "a"), []);

        Assert.False(UnstartedResources.Contains(started, "a"));
    }

    [Fact]
    public void An_addition_that_was_left_stopped_stays_listed_through_later_changes()
    {
        ResourceNode tree = ClusterConfigurationReader.Read(
            """
            <cluster name="c" config_version="1"><clusternodes><clusternode name="n" nodeid="1"/></clusternodes>
            <rm><service name="web"><script name="a" file="/a"/><script name="b" file="/b"/></service></rm></cluster>
            """,
            ResourceTypeCatalog.BuiltIn).Configuration!.Services[0].Tree;
        JournalEntry running =
            Finish(JournalRules.AfterBegin(null, Begin(NodeAction.Start, 1, "script:a"), []), OperationOutcome.Succeeded);
        JournalEntry adding =
            JournalRules.AfterBegin(running, Begin(NodeAction.Condstart, 2, "script:a", "script:b") with { Tree = tree }, []);

        JournalEntry partial = Finish(adding, OperationOutcome.Succeeded, ["script:b"]);
        JournalEntry pruned = JournalRules.AfterBegin(partial, Begin(NodeAction.Condstop, 3, "script:b"), []);

        Assert.Equal(["script:b"], partial.Unstarted);
        Assert.Equal(["script:b"], Finish(pruned, OperationOutcome.Succeeded).Unstarted);
    }

    [Fact]
    public void An_adoption_lists_nothing_and_is_remembered()
    {
        JournalEntry adopting = JournalRules.AfterBegin(null, Begin(NodeAction.Start, 1, "a", "b") with { Adopts = true }, []);
        JournalEntry adopted = Finish(adopting, OperationOutcome.Succeeded);
        JournalEntry started = Finish(UnstartedResources.Without(_begun, "a"), OperationOutcome.Succeeded);

        JournalEntry stopping = JournalRules.AfterBegin(Stored(adopted), Begin(NodeAction.Stop, 2), []);

        Assert.Null(adopting.Unstarted);
        Assert.Equal((true, false), (stopping.IsAdopted, started.IsAdopted));
    }

    private static JournalEntry Stored(JournalEntry entry) =>
        JsonSerializer.Deserialize(JsonSerializer.Serialize(entry, GuardJson.Default.JournalEntry), GuardJson.Default.JournalEntry)!;

    private static JournalEntry Finish(JournalEntry entry, OperationOutcome outcome, string[]? left = null) => JournalRules.AfterFinish(
        entry,
        new()
        {
            Id = 1, Incarnation = new("i"), Service = entry.Service, Epoch = 1, Outcome = outcome, IsStopProven = false, LeftStopped = left,
        });

    private static GuardRequest.Begin Begin(NodeAction action, long epoch, params string[] resources) => new()
    {
        Id = 1,
        Incarnation = new("i"),
        Service = new("service:web"),
        Epoch = epoch,
        Action = action,
        ConfigurationDigest = "d",
        ConfigurationVersion = 1,
        Monitor = [.. resources.Select(resource => new AgentInvocation
        {
            Class = AgentClass.Ocf,
            Action = "monitor",
            Resource = resource,
            Environment = ImmutableSortedDictionary<string, string>.Empty,
            TimeoutMilliseconds = 1_000,
        })],
    };
}
