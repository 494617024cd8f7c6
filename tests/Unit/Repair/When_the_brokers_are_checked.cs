using System.Text.Json.Nodes;
using Quorate.Machine.Core.Repair;
using Quorate.Machine.Service.Engines.Broker;
using static Quorate.Machine.Core.Repair.BrokerState;

namespace Quorate.Tests.Unit.Repair;

public sealed class When_the_brokers_are_checked
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);
    private static readonly BrokerInspection.Queue Commands = new("scheduler.v1", IsMember: true, Runs: true, HasLeader: true);
    private static readonly BrokerInspection Whole = new(Members: 3, Running: 3, HasAlarm: false, [Commands]);

    [Fact]
    public void Brokers_that_wait_for_a_server_that_does_not_return_ask_for_a_new_formation()
    {
        BrokerSituation waiting = new(Down, [Down, Down]) { IsStarting = true };

        Assert.False(waiting.NeedsFormation(Minute / 4, formations: 0));
        Assert.True(waiting.NeedsFormation(Minute, formations: 0));
        Assert.False(waiting.NeedsFormation(Minute, formations: 2));
    }

    [Fact]
    public void A_broker_keeps_its_data_while_its_separation_is_unfinished()
    {
        BrokerSituation clustered = new(Works, []) { IsIndependent = true, Inspection = Whole };

        Assert.Equal(Remedy.None, (clustered with { AwaitsLayout = true }).Diagnose().First);
        Assert.Equal(Remedy.Rebuild, clustered.Diagnose().First);
    }

    [Fact]
    public void A_broker_that_starts_slowly_keeps_its_data()
    {
        BrokerSituation loading = new(Down, [Works, Works]) { IsStarting = true, IsLoading = true };

        Assert.Equal(Remedy.None, loading.Diagnose().First);
        Assert.False((loading with { Peers = [Down, Down] }).NeedsFormation(3 * Minute, formations: 0));
    }

    [Fact]
    public void A_working_peer_or_an_alarm_prevents_a_new_formation()
    {
        BrokerSituation[] situations = [new(Down, [Works, Down]), new(Blocked, [Down, Down]), new(Down, [Blocked, Blocked])];

        Assert.All(situations, situation => Assert.False(situation.NeedsFormation(60 * Minute, 0)));
    }

    [Fact]
    public void Only_a_shared_queue_without_a_leader_is_an_outage()
    {
        BrokerSituation With(string queue) =>
            new(Works, [Works, Works]) { Inspection = Whole with { Queues = [Commands with { Name = queue, HasLeader = false }] } };

        Assert.True(With("scheduler.v1").IsOutage);
        Assert.False(With("rmtab.alpha").IsOutage);
        Assert.False(With("operator.orders.v1").IsOutage);
    }

    [Fact]
    public void A_queue_with_parked_messages_or_of_a_user_is_never_discarded()
    {
        string[] names = ["executor.alpha.1f", "scheduler.v1", "scheduler.v1_dead", "rmtab.alpha_error", "observer.audit"];

        Assert.Equal(["executor.alpha.1f"], names.Where(name => (Commands with { Name = name }).IsTemporary));
    }

    [Fact]
    public void A_formation_needs_a_majority_and_prefers_the_newest_version()
    {
        BrokerFormation current = new(4, "b");

        Assert.Null(current.Next([("a", 3)], servers: 3));
        Assert.Null(current.Next([("a", 3)], servers: 2));
        Assert.Equal(new(5, "a"), current.Next([("a", 3)], servers: 1));
        Assert.Equal(new(5, "c"), current.Next([("a", 3), ("c", 4)], servers: 3));
        Assert.Equal(new(5, "c"), current.Next([("c", 3), ("b", 3), ("a", 3)], servers: 3));
    }

    [Fact]
    public void A_broker_without_data_rejoins_only_if_there_is_a_cluster()
    {
        Assert.Equal(Remedy.Rebuild, new BrokerSituation(Empty, [Works, Works]).Diagnose().First);
        Assert.Equal(Remedy.None, new BrokerSituation(Empty, [Down, Down]).Diagnose().First);
    }

    [Fact]
    public void A_broker_of_an_older_formation_is_replaced_even_if_it_works() =>
        Assert.Equal(Remedy.Rebuild, new BrokerSituation(Works, [Works, Works]) { IsSuperseded = true }.Diagnose().First);

    [Fact]
    public void Only_the_broker_with_the_alarm_is_restarted()
    {
        BrokerSituation blocked = new(Blocked, [Blocked, Blocked]) { Inspection = Whole };

        Assert.Equal(Remedy.None, blocked.Diagnose().First);
        Assert.Equal(Remedy.Restart, (blocked with { Inspection = Whole with { HasAlarm = true } }).Diagnose().First);
    }

    [Fact]
    public void A_full_disk_stops_a_broker_only_if_the_others_are_a_majority()
    {
        Assert.Equal(Remedy.Suspend, new BrokerSituation(Works, [Works, Works]) { FreeBytes = 0 }.Diagnose().First);
        Assert.Equal(Remedy.None, new BrokerSituation(Works, [Works, Down]) { FreeBytes = 0 }.Diagnose().First);
    }

    [Fact]
    public void A_broker_of_another_major_version_stays_stopped_until_the_others_have_it()
    {
        BrokerSituation upgraded = new(Down, [Works, Works]) { InstalledVersion = 4, ClusterVersion = 3 };

        Assert.Equal(Remedy.Suspend, upgraded.Diagnose().First);
        Assert.Equal(Remedy.None, (upgraded with { IsSuspended = true }).Diagnose().First);
        Assert.Equal(Remedy.Rebuild, (upgraded with { IsSuspended = true, IsSuperseded = true, ClusterVersion = 4 }).Diagnose().First);
    }

    [Fact]
    public void A_broker_that_accepts_messages_gives_no_redundancy_without_its_replicas_or_its_peers()
    {
        BrokerSituation working = new(Works, [Works, Works]) { Inspection = Whole };

        Assert.Null(working.Diagnose().Problem);
        Assert.NotNull((working with { Inspection = Whole with { Running = 1 } }).Diagnose().Problem);
        Assert.Equal(Remedy.Rebuild, (working with { Inspection = Whole with { Members = 1, Running = 1 } }).Diagnose().First);
        Assert.NotNull((working with { Inspection = Whole with { Queues = [Commands with { Runs = false }] } }).Diagnose().Problem);
    }

    [Fact]
    public void The_definitions_that_operators_added_are_kept_without_the_generated_users()
    {
        JsonNode export = JsonNode.Parse("""
            {"users": [{"name": "scheduler"}, {"name": "executor.gone"}, {"name": "robot"}], "queues": [{"name": "scheduler.v1"}],
             "permissions": [{"user": "executor.gone"}, {"user": "robot"}], "policies": [{"name": "limit"}]}
            """)!;

        JsonObject kept = OperatorDefinitions.Select(export)!;

        Assert.Equal(
            """{"vhosts":[],"users":[{"name":"robot"}],"permissions":[{"user":"robot"}],"topic_permissions":[],"""
            + "\"policies\":[{\"name\":\"limit\"}],\"parameters\":[]}",
            kept.ToJsonString());
        Assert.Null(OperatorDefinitions.Select(JsonNode.Parse("""{"users": [{"name": "guest"}]}""")!));
    }
}
