using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Placement;
using Quorate.Tests.Unit.Clones;

namespace Quorate.Tests.Unit.Scheduler;

public sealed class When_room_is_short
{
    private const string Guests = """
        <vm name='erp' uses='memory=24' priority='1'/><vm name='mail' uses='memory=20' priority='2'/>
        <vm name='trial' uses='memory=16' priority='3'/>
        """;

    [Fact]
    public void The_least_important_guest_stops_first_and_returns_with_the_room()
    {
        ClonedCluster cluster = With(Guests).Start().Lose("a");

        Assert.Equal(["stop vm:trial c", "start vm:erp c"], cluster.Operations);
        Assert.Contains("b: it needs more memory (16) than is free (12 of 32)", cluster.Cluster["vm:trial"].Reason);
        Assert.Equal(["start vm:trial a"], cluster.Return("a").Operations);
    }

    [Fact]
    public void A_failback_leaves_no_follower_without_room()
    {
        ClonedCluster cluster = With("""
            <failoverdomains><failoverdomain name='d'><failoverdomainnode name='a'/></failoverdomain>
              <failoverdomain name='only' restricted='1'><failoverdomainnode name='a'/></failoverdomain></failoverdomains>
            <service name='fixed' domain='only' uses='memory=20'/><service name='fs' domain='d' priority='1'/>
            <vm name='x' uses='memory=20' priority='1'/>
            <dependencies><dependency name='vm:x'><target name='service:fs' colocate='follow'/></dependency></dependencies>
            """).Start().Lose("a");

        Assert.Equal(["start service:fixed a"], cluster.Return("a").Operations);
    }

    [Fact]
    public void A_drain_makes_room_before_it_migrates()
    {
        ClonedCluster cluster = With(Guests.Replace("=16", "=12", StringComparison.Ordinal)).Start();
        cluster.Cluster.Drained.Add("a");

        Assert.DoesNotContain(cluster.Settle().Operations, operation => operation.StartsWith("stop", StringComparison.Ordinal));
        Assert.Equal(("c", "b", "b"), (cluster["vm:erp"], cluster["vm:mail"], cluster["vm:trial"]));
    }

    [Fact]
    public void An_equal_a_frozen_or_a_needed_service_never_gives_way()
    {
        ClonedCluster equal = With("<vm name='x' uses='memory=20'/><vm name='y' uses='memory=20'/><vm name='z' uses='memory=20'/>");
        ClonedCluster others = With(Guests + "<service name='app' depend='vm:mail' priority='1'/>").Start();
        others.Cluster.Command("vm:trial", CommandKind.Freeze);

        Assert.Empty(equal.Start().Lose("a").Operations);
        Assert.DoesNotContain(others.Lose("a").Operations, operation => operation.Contains("vm:", StringComparison.Ordinal));
    }

    [Fact]
    public void A_guest_that_cannot_start_evicts_only_once()
    {
        ClonedCluster cluster = With(Guests).Start();
        cluster.Failing.UnionWith(["start vm:erp b", "start vm:erp c"]);
        cluster.Lose("a").Cluster.Now += TimeSpan.FromHours(1);

        Assert.Empty(cluster.Settle().Operations);
        Assert.All(["vm:mail", "vm:trial"], name => Assert.NotNull(cluster[name]));
    }

    [Fact]
    public void A_relocation_to_a_full_node_stops_nothing()
    {
        ClonedCluster cluster = With(Guests).Start();

        Effect.Answer answer = cluster.Cluster.Command("vm:erp", CommandKind.Relocate, "c").Effects.OfType<Effect.Answer>().Single();

        Assert.Contains("c cannot take it: it needs more memory", string.Concat(answer.Reasons));
        Assert.Empty(cluster.Settle().Operations);
    }

    [Fact]
    public void An_edit_of_amounts_and_priorities_stops_nothing()
    {
        const string Script = "<script name='s' file='/s'/>";
        ClonedCluster cluster = With($"<service name='x' uses='memory=1'>{Script}</service><vm name='y'/>").Start();
        cluster.Cluster.InForce(3, $"<service name='x' uses='memory=99' priority='4'>{Script}</service><vm name='y' uses='memory=99'/>");

        Assert.All(cluster.Cluster.Changes.Values, change => Assert.Empty(change.Down));
        Assert.DoesNotContain(cluster.Settle().Operations, operation => operation.StartsWith("stop", StringComparison.Ordinal));
    }

    [Fact]
    public void A_guest_is_placed_again_when_the_search_has_reported_its_size()
    {
        Cluster cluster = With("<vm name='big' uses='libvirt'/>").Cluster;
        cluster.Searching.Add("a");
        Place();
        cluster.Attributes = cluster.Attributes!.With([new() { Name = "uses-big", Value = "cpu=2 memory=33" }], cluster.Membership);
        CopyFinding nothing = new() { Service = new("vm:big"), Epoch = cluster["vm:big"].PendingEpoch, Running = [] };

        Decision searched = cluster.Decide("vm:big", new ServiceEvent.CopySearched(new("a"), Cluster.Life("a"), nothing));

        Assert.Empty(searched.Effects.OfType<Effect.Operate>());
        Assert.Contains("a: it needs more memory (33)", Place().Reason);

        Decision Place() =>
            cluster.Keep("vm:big", Lifecycle.Apply(cluster.Situation("vm:big"), cluster.Plan(new PlacementEvent.Sweep()).Services[0]));
    }

    [Theory]
    [Trait("Message", "1070")]
    [InlineData("memory=4G", ConfigSeverity.Error)]
    [InlineData("memory=1 memory=2", ConfigSeverity.Error)]
    [InlineData("memory=99999999999999", ConfigSeverity.Error)]
    [InlineData("libvirt", ConfigSeverity.Error)]
    [InlineData("memory=9", ConfigSeverity.Warning)]
    [InlineData("memroy=1", ConfigSeverity.Warning)]
    public void A_wrong_amount_is_reported(string uses, ConfigSeverity severity) => Assert.Equal(severity, ClusterConfigurationReader.Read(
        "<cluster name='c' config_version='1'><clusternodes><clusternode name='a' nodeid='1' capacity='memory=8'/></clusternodes>"
        + $"<rm><service name='s' uses='{uses}'/></rm></cluster>", ResourceTypeCatalog.BuiltIn)
        .Diagnostics.Single(problem => problem.Code == ProblemCode.BadAmounts).Severity);

    internal static ClonedCluster With(string services)
    {
        ClonedCluster cluster = new("");
        cluster.Cluster.NodeAttributes = "capacity='memory=32 cpu=8'";
        cluster.Cluster.InForce(2, services);
        return cluster;
    }
}
