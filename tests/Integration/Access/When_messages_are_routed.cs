using System.Text.RegularExpressions;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting.Access;

namespace Quorate.Tests.Integration.Access;

/// <summary>The table from which permissions follow, against the contracts: a message that is forgotten there is one that no user may send.</summary>
public sealed class When_messages_are_routed
{
    public static TheoryData<string> Messages => [.. BusTraffic.Messages().Select(type => type.Name)];

    [Theory]
    [MemberData(nameof(Messages))]
    public void Every_message_of_the_contracts_has_a_sender_and_a_receiver(string message)
    {
        BusRoute? route = BusTraffic.Routes.SingleOrDefault(known => known.Message == message);

        Assert.True(route is not null, $"say in BusTraffic who sends {message} and who receives it");
        Assert.NotEmpty(route.Senders);
        Assert.NotEmpty(route.Receivers);
    }

    [Fact]
    public void Parts_of_messages_are_no_messages() =>
        Assert.DoesNotContain(
            BusTraffic.Messages().Select(type => type.Name), name => name is nameof(MemberNode) or nameof(NodePromise) or nameof(ArbiterPoint) or nameof(InventoryEntry));

    [Fact]
    public void Every_command_is_an_operators_and_no_observers()
    {
        BusRoute[] commands = [.. BusTraffic.Messages().Where(typeof(ICommand).IsAssignableFrom).Select(BusTraffic.RouteOf).OfType<BusRoute>()];

        Assert.Contains(commands, route => route.Message == nameof(EnableService));
        Assert.All(commands, route =>
        {
            Assert.Contains(BusParty.Operator, route.Senders);
            Assert.DoesNotContain(BusParty.Observer, route.Senders);
            Assert.DoesNotContain(BusParty.Executor, route.Senders);
        });
    }

    [Fact]
    public void An_observer_says_nothing_but_questions() =>
        Assert.All(BusTraffic.Routes.Where(route => route.Senders.Contains(BusParty.Observer)), route => Assert.True(IsQuestion(route.Message), route.Message));

    private static bool IsQuestion(string name) => BusTraffic.Messages().Any(type => type.Name == name && typeof(IQuery).IsAssignableFrom(type));

    /// <summary>Source: a cluster.conf holds the passwords of fence devices.</summary>
    [Fact]
    public void Only_programs_hear_configurations() =>
        Assert.DoesNotContain(BusTraffic.Routes.Single(route => route.Message == nameof(ConfigurationPublished)).Receivers, party => party is BusParty.Operator or BusParty.Observer);

    [Fact]
    public void Without_nodes_one_user_is_every_executor() =>
        Assert.Contains(BusPermissions.Of("", []), grant => grant.User == "executor");

    [Fact]
    public void A_node_is_not_taken_for_one_whose_name_begins_like_its_own()
    {
        string read = BusPermissions.Of(BusParty.Executor, "", new NodeName("n1")).Read;

        Assert.Matches(read, "executor.n1.0123");
        Assert.DoesNotMatch(read, "executor.n1.b.0123");
        Assert.DoesNotMatch(read, "executor.n10.0123");
    }

    /// <summary>It shows operators what is parked, and one place that it may not look into would keep all others from being shown.</summary>
    [Theory]
    [InlineData("quorum.v1_error")]
    [InlineData("executor.n1.0123_skipped")]
    [InlineData("rmtab.n1_error")]
    public void The_scheduler_reads_what_is_parked_of_every_program(string queue) =>
        Assert.Matches(BusPermissions.Of(BusParty.Scheduler, "", null).Read, queue);

    [Fact]
    public void An_executor_asks_the_rmtab_service_of_its_own_node_alone()
    {
        string written = BusPermissions.Of(BusParty.Executor, "", new NodeName("n1")).Write;

        Assert.Matches(written, "rmtab.n1");
        Assert.DoesNotMatch(written, "rmtab.n2");
        Assert.DoesNotMatch(written, "rmtab.n10");
    }

    [Theory]
    [MemberData(nameof(Messages))]
    public void A_node_sends_only_the_messages_of_nodes_and_only_in_its_own_name(string name)
    {
        Type type = BusTraffic.Messages().Single(each => each.Name == name);
        object message = NodeMessages.Of(type, "N2.b");
        bool isFromNodes = BusTraffic.RouteOf(type)?.IsFromNodes == true;

        Assert.Equal(isFromNodes, NodeLogins.FindRefusal("executor.n2.b", message) is null);
        Assert.Equal(isFromNodes, NodeLogins.FindRefusal("quorate-0123abcd.executor.n2.b", message) is null);
        Assert.NotNull(NodeLogins.FindRefusal("executor.n2", message));
        Assert.NotNull(NodeLogins.FindRefusal("quorate-0123abcd.executor.n1", message));
        Assert.Null(NodeLogins.FindRefusal("executor", message));
    }

    [Fact]
    public void A_node_raises_no_message_of_the_cluster_and_reports_no_action_of_another_node()
    {
        MessageRaised raised = (MessageRaised)NodeMessages.Of(typeof(MessageRaised), "n1");
        AgentRun run = (AgentRun)NodeMessages.Of(typeof(AgentRun), "n2");

        Assert.All(
            new object[]
            {
                raised with { Node = null }, raised with { Component = "quorum" }, raised with { Run = run },
                (NodeInventory)NodeMessages.Of(typeof(NodeInventory), "n1") with { Runs = [run] },
                (NodeInspected)NodeMessages.Of(typeof(NodeInspected), "n1") with { Runs = [run] },
            },
            message => Assert.NotNull(NodeLogins.FindRefusal("executor.n1", message)));
    }

    [Theory]
    [InlineData(BusParty.Executor, "NodeHeartbeat ConfigurationPublished OperateService probe.publish MassTransit:ReceiveFault rmtab.n1")]
    [InlineData(BusParty.Rmtab, "RmtabChanged rmtab.changes.0123 probe.publish executor.n1.0123")]
    public void During_an_upgrade_a_process_of_the_last_release_may_still_declare_its_exchanges(BusParty party, string exchanges)
    {
        BusGrant grant = BusPermissions.Of(party, "", party == BusParty.Executor ? new NodeName("n1") : null, isUpgrading: true);

        Assert.All(exchanges.Split(' '), exchange => Assert.Matches(grant.Configure, exchange));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Each_daemon_can_tell_from_its_permissions_whether_the_upgrade_has_ended(bool isUpgrading) => Assert.All(
        BusPermissions.Of("", [new("upgrade")], isUpgrading).Union(BusPermissions.Of("", [], isUpgrading))
            .Where(grant => !ApiRole.OfPeople.Contains(grant.User)),
        grant => Assert.Equal(isUpgrading, Regex.IsMatch(BusPermissions.UpgradeMark, grant.Configure)));
}
