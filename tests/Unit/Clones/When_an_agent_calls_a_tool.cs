using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Clones;
using Quorate.Executor.Core.Tools;
using Quorate.Scheduler.Core.Attributes;
using Quorate.Tests.Unit.Scheduler;

namespace Quorate.Tests.Unit.Clones;

public sealed class When_an_agent_calls_a_tool
{
    private readonly Cluster _cluster = new("a", "b");
    private readonly Dictionary<string, LocalAttributes> _nodes = new()
    {
        ["a"] = LocalAttributes.Empty(new("a"), Cluster.Life("a")),
        ["b"] = LocalAttributes.Empty(new("b"), Cluster.Life("b")),
    };

    private AttributeTable _table = AttributeTable.Empty;
    private long _now = 1;

    public When_an_agent_calls_a_tool() => Exchange();

    [Theory]
    [InlineData("crm_master -Q -l reboot -v -1", "crm_master -N a -q -G", "-1\n")]
    [InlineData("crm_attribute --promotion -v 10", "crm_attribute -N A -l reboot -n master-pg -G -q", "10\n")]
    [InlineData("crm_attribute -p other -v 10", "crm_attribute -N a -t status -n master-other",
        "scope=status  name=master-other value=10\n")]
    [InlineData("crm_master --lifetime forever --node b --quiet --update 990", "crm_master -l forever -N b --quiet --get-value", "990\n")]
    [InlineData("crm_attribute --type crm_config --name INFO -s set -v a -q", "crm_attribute --name=INFO --query -q", "a\n")]
    [InlineData("attrd_updater --private --lifetime reboot --name lsn --update 1#2", "attrd_updater -n lsn -QA",
        "name=\"lsn\" host=\"a\" value=\"1#2\"\n")]
    [InlineData("attrd_updater -n c -v <&>", "cibadmin -Q --xpath //node_state//nvpair[@name='c']",
        "<nvpair id=\"status-a-c\" name=\"c\" value=\"&lt;&amp;&gt;\"/>\n")]
    public void The_writer_reads_its_write_at_once_and_another_node_after_the_exchange(string write, string read, string output)
    {
        Assert.Equal(0, Run("a", write).ExitCode);
        Assert.Equal(output, Run("a", read).Output);
        Assert.Equal(ToolResult.NoSuchObject, Run("b", read).ExitCode);

        Exchange();

        Assert.Equal(output, Run("b", read).Output);
        Assert.Empty(_nodes["a"].Pending);
    }

    [Fact]
    public void A_value_until_reboot_ends_with_the_incarnation_and_a_lost_node_writes_nothing()
    {
        Run("a", "crm_attribute -l reboot -n x -v 1");
        Run("a", "crm_attribute -l forever -n y -v 1");
        Exchange();
        Run("a", "crm_attribute -l forever -n y -v 2");

        _cluster.Node("a", NodeState.Fenced);
        Exchange();

        Assert.Equal((null, "1"), (_nodes["b"].ValueOf(new("a"), "x"), _nodes["b"].ValueOf(new("a"), "y")));
    }

    [Fact]
    public void The_pgsql_agent_sees_in_the_file_whether_a_write_is_stored()
    {
        const string NothingPending = "\"pending\":[]";

        Run("a", "crm_attribute -l forever -N b -n pg-data-status -v DISCONNECT");
        Assert.DoesNotContain(NothingPending, _nodes["a"].Format(), StringComparison.Ordinal);

        Exchange();
        Assert.Contains(NothingPending, _nodes["a"].Format(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_repeated_report_does_not_undo_a_later_write()
    {
        Run("a", "crm_master -l forever -N b -v 1");
        AttributeReport report = (_nodes["a"] = _nodes["a"].Release(_now)).Report(asks: false);
        Exchange();
        Run("b", "crm_master -l forever -v 2");
        Exchange();

        Assert.Same(_table, _table.Take(new("a"), Cluster.Life("a"), report.Writes, _cluster.Membership));
    }

    [Fact]
    public void A_node_that_lost_its_file_can_still_write()
    {
        Run("a", "attrd_updater -n x -v 1");
        Exchange();
        _nodes["a"] = LocalAttributes.Empty(new("a"), Cluster.Life("a"));

        Run("a", "attrd_updater -n x -v 2");
        Exchange();
        Exchange();

        Assert.Equal("2", _nodes["b"].ValueOf(new("a"), "x"));
    }

    [Fact]
    public void A_delayed_change_is_stored_only_if_it_lasts()
    {
        Run("a", "attrd_updater -n pingd -B 1 -d 5s");
        Exchange();
        long version = _table.Version;

        Run("a", "attrd_updater -n pingd -v 0 -d 5s");
        Exchange();
        Run("a", "attrd_updater -n pingd -v 1 -d 5s");
        Exchange(after: 6_000);
        Assert.Equal(version, _table.Version);

        Run("a", "attrd_updater -n pingd -v 0 -d 5s");
        Exchange(after: 6_000);
        Assert.Equal("0", _nodes["b"].ValueOf(new("a"), "pingd"));
    }

    [Fact]
    public void The_queries_show_the_primary_as_agents_search_for_it()
    {
        _nodes["a"] = _nodes["a"].WithState("pg", InstanceStates.Promoted);
        Exchange();

        Assert.Matches(
            "resource.*id=\"pg\".* role=\"Promoted\".* active=\"true\".* orphaned=\"false\".* failed=\"false\"",
            Run("b", "crm_mon -1 --output-as=xml").Output);
        Assert.Matches("<node name=\"a\" .* online=\"true\"", Run("b", "crm_mon -1X").Output);
        Assert.Equal("resource pg is running on: a Promoted\n", Run("b", "crm_resource --resource pg --locate").Output);
        Assert.Equal("true\n", Run("b", "crm_resource --resource pg --meta --get-parameter notify").Output);
        Assert.Equal("a b\n", Run("b", "crm_node --partition").Output);
    }

    [Theory]
    [InlineData("crm_resource -M -r pg -N a", "crm_resource -M -r -N")]
    [InlineData("stonith_admin --reboot=a", "stonith_admin --reboot")]
    [InlineData("crm_attribute -n", "crm_attribute -n")]
    public void An_unsupported_call_fails_and_is_recorded(string call, string recorded)
    {
        Assert.Equal(ToolResult.Usage, Run("a", call).ExitCode);
        Assert.Equal(recorded, _nodes["a"].ValueOf(new("a"), "#unsupported.pg"));
    }

    [Fact]
    public void An_agent_cannot_write_the_clusters_own_attributes() =>
        Assert.Equal(ToolResult.Usage, Run("a", "attrd_updater -n #state.pg -v promoted").ExitCode);

    [Fact]
    public void The_DRBD_handler_succeeds_for_one_node_once_its_claim_is_stored()
    {
        _nodes["a"] = DrbdFencing.Claim(_nodes["a"], "r0");
        Assert.Null(DrbdFencing.Verdict(_nodes["a"], "r0"));

        Exchange();
        Assert.Equal(DrbdFencing.PeerOutdated, DrbdFencing.Verdict(_nodes["a"], "r0"));
        Assert.Equal(DrbdFencing.Failed, DrbdFencing.Verdict(DrbdFencing.Claim(_nodes["b"], "r0"), "r0"));

        _nodes["b"] = DrbdFencing.Clear(_nodes["b"], "r0");
        Exchange();
        Assert.Null(_nodes["a"].ValueOf(new("a"), "drbd-up-to-date-r0"));
    }

    private ToolResult Run(string node, string line)
    {
        Dictionary<string, string> environment = new() { ["OCF_RESOURCE_INSTANCE"] = "pg", ["OCF_RESKEY_CRM_meta_notify"] = "true" };
        string[] words = line.Split(' ');
        ToolResult result = AgentTools.Run(new(words[0], [.. words[1..]], environment.GetValueOrDefault, _now), _nodes[node]);
        _nodes[node] = LocalAttributes.Parse(result.Next.Format())!;
        return result;
    }

    private void Exchange(long after = 0)
    {
        _now += after;
        foreach (string node in _nodes.Keys.ToList())
        {
            _nodes[node] = _nodes[node].Release(_now);
            _table = _table.Take(new(node), Cluster.Life(node), _nodes[node].Report(asks: false).Writes, _cluster.Membership);
        }

        _nodes.Keys.ToList().ForEach(node => _nodes[node] = _nodes[node].Take(_table.Snapshot(_cluster.Membership)));
    }
}
