using Quorate.Contracts;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Placement;

namespace Quorate.Tests.Unit.Scheduler;

/// <summary>The domain prefers n1, and an operator has moved web to n2.</summary>
public sealed class When_a_relocated_service_meets_an_edit
{
    private const string Rm = """
        <failoverdomains>
          <failoverdomain name="front" ordered="1">
            <failoverdomainnode name="n1" priority="2"/><failoverdomainnode name="n2" priority="4"/>
            <failoverdomainnode name="n3" priority="6"/>
          </failoverdomain>
          <failoverdomain name="back"><failoverdomainnode name="n3"/></failoverdomain>
        </failoverdomains>
        <service name="web" domain="front"><script name="x" file="/x"/></service>
        <service name="db" domain="back"><script name="y" file="/y"/></service>
        """;

    private static readonly PlacementEvent Changed = new PlacementEvent.ConfigurationChanged();
    private static readonly PlacementEvent Sweep = new PlacementEvent.Sweep();
    private static readonly string PrefersN3 = Edit("priority=\"6\"", "priority=\"1\"");

    public static TheoryData<string, string> UnrelatedEdits => new()
    {
        { "</failoverdomains>", "</failoverdomains><!-- a comment -->" },
        { "/y", "/z" },
        { "name=\"back\"", "name=\"back\" restricted=\"1\"" },
        { "</failoverdomains>", "</failoverdomains><service name=\"new\" depend=\"service:web\"/>" },
        { "priority=\"6\"", "priority=\"60\"" },
        { "ordered=\"1\"", "ordered=\"yes\" restricted=\"0\"" },
        { "ordered=\"1\"", "ordered=\"1\" failback_delay=\"1ms\"" },
    };

    [Theory]
    [MemberData(nameof(UnrelatedEdits))]
    public void An_edit_that_does_not_concern_it_does_nothing_to_it(string before, string after)
    {
        Cluster cluster = Relocated();
        ServiceRecord web = cluster["web"];

        cluster.InForce(2, Edit(before, after)).Settle(Changed);

        Assert.Same(web, cluster["web"]);
    }

    [Theory]
    [InlineData("/x", "/w")]
    [InlineData("front", "renamed")]
    [InlineData("name=\"web\"", "name=\"web\" recovery=\"relocate\"")]
    [InlineData("name=\"web\"", "name=\"web\" nfslock=\"1\"")]
    [InlineData("name=\"web\"", "name=\"web\" depend=\"service:db\"")]
    public void Any_other_edit_of_its_own_is_applied_where_it_runs(string before, string after)
    {
        Cluster cluster = Relocated();

        cluster.InForce(2, Edit(before, after)).Settle(Changed);

        Assert.Equal((ServiceState.Started, "n2"), (cluster["web"].State, cluster["web"].Owner?.Value));
        Assert.False(cluster.Changes.ContainsKey(cluster["web"].Name));
    }

    [Theory]
    [InlineData("priority=\"6\"", "priority=\"1\"", "n3")]
    [InlineData("domain=\"front\"", "domain=\"back\"", "n3")]
    [InlineData("ordered=\"1\"", "ordered=\"1\" restricted=\"1\"", "n1")]
    [InlineData("name=\"web\"", "name=\"web\" exclusive=\"1\"", "n1")]
    public void An_edit_of_its_placement_rules_moves_it(string before, string after, string node)
    {
        Cluster cluster = Relocated();

        cluster.InForce(2, Edit(before, after)).Settle(Changed);

        Assert.Equal(node, cluster["web"].Owner?.Value);
        Assert.Empty(cluster.Plan(Sweep).Services);
    }

    [Theory]
    [InlineData("freeze", false, "n3")]
    [InlineData("freeze", true, "n2")]
    [InlineData("maintenance", false, "n3")]
    [InlineData("maintenance", true, "n2")]
    [InlineData("lock", false, "n3")]
    [InlineData("lock", true, "n2")]
    public void After_a_pause_only_the_last_version_counts(string pause, bool isUndone, string node)
    {
        Cluster cluster = Relocated();
        Pause(cluster, pause, isOn: true);
        cluster.InForce(2, PrefersN3).Settle(Changed);
        cluster.InForce(3, isUndone ? Rm : $"{PrefersN3}<!-- a comment -->").Settle(Changed);
        Assert.Equal("n2", cluster["web"].Owner?.Value);

        Pause(cluster, pause, isOn: false);
        cluster.Settle(Sweep);

        Assert.Equal(node, cluster["web"].Owner?.Value);
    }

    [Fact]
    public void A_second_edit_during_the_move_decides_where_it_ends()
    {
        Cluster cluster = Relocated();
        cluster.InForce(2, PrefersN3).Place("web", Changed);

        cluster.InForce(3, Rm).Settle(Changed);

        Assert.Equal("n1", cluster["web"].Owner?.Value);
    }

    [Fact]
    public void A_relocation_after_the_edit_stands()
    {
        Cluster cluster = Relocated();
        cluster.IsMaintenance = true;
        cluster.InForce(2, PrefersN3).Settle(Changed);
        cluster.Command("web", CommandKind.Relocate, "n1");
        cluster.Settle(Sweep);

        cluster.IsMaintenance = false;
        cluster.Settle(Sweep);

        Assert.Equal("n1", cluster["web"].Owner?.Value);
    }

    [Fact]
    public void A_node_that_is_no_better_leaves_it_alone_when_it_joins()
    {
        Cluster cluster = Relocated();

        cluster.Node("n3", NodeState.Left).Settle(Cluster.Down("n3"));
        cluster.Node("n3", NodeState.Online, life: 2).Settle(Cluster.Up("n3"));

        Assert.Equal("n2", cluster["web"].Owner?.Value);
    }

    [Theory]
    [InlineData("/y", PlacementAction.LeaveAlone)]
    [InlineData("/x", PlacementAction.Start)]
    public void Only_an_edit_of_its_own_ends_its_back_off(string file, PlacementAction expected)
    {
        Cluster cluster = Relocated().With("web", record => record with
        {
            State = ServiceState.Stopped,
            Owner = null,
            OwnerIncarnation = null,
            StartFailures = 5,
            RetryAt = Cluster.Start.AddMinutes(1),
        });

        ServicePlan plan = cluster.InForce(2, Edit(file, "/z")).PlanOf("web", Changed);

        Assert.Equal(expected, plan.Action);
    }

    private static string Edit(string before, string after) => Rm.Replace(before, after, StringComparison.Ordinal);

    private static Cluster Relocated()
    {
        Cluster cluster = new Cluster("n1", "n2", "n3").InForce(1, Rm);
        cluster.Settle(new PlacementEvent.QuorumFormed());
        cluster.Command("web", CommandKind.Relocate, "n2");
        cluster.Settle(Sweep);
        Assert.Equal((ServiceState.Started, "n2"), (cluster["web"].State, cluster["web"].Owner?.Value));
        return cluster;
    }

    private static void Pause(Cluster cluster, string pause, bool isOn)
    {
        cluster.IsMaintenance = isOn && pause == "maintenance";
        cluster.IsLocked = isOn && pause == "lock";
        cluster.Command("web", isOn && pause == "freeze" ? CommandKind.Freeze : CommandKind.Unfreeze);
    }
}
