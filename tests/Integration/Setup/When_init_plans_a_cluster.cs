using System.CommandLine;
using Quorate.Cli.Setup;
using Quorate.Machine.Core.Layout;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;

namespace Quorate.Tests.Integration.Setup;

/// <summary>Options and cluster.conf edits. Nothing here changes the machine.</summary>
public sealed class When_init_plans_a_cluster : IDisposable
{
    private readonly string _file = Path.GetTempFileName();

    public void Dispose() => File.Delete(_file);

    [Theory]
    [InlineData("a,b,c,d", "--node d", "d,a,b")]
    [InlineData("a,b,c", "--node a --servers 1", "a")]
    [InlineData("a,b", "--node b", "b,a")]
    [InlineData("a,b", "--node b --servers 1", "b")]
    [InlineData("a,b", "--node a --database Host=db --broker amqps://u:p@mq/v", "a,b")]
    [InlineData("a,b", "--node a --database Host=localhost", "a")]
    public void This_machine_is_the_first_server(string nodes, string arguments, string servers) =>
        Assert.Equal(servers.Split(','), Plan(nodes, arguments).Servers);

    [Theory]
    [InlineData("--node z", "not among the nodes")]
    [InlineData("--node a --nodes a,z", "already defines the cluster")]
    [InlineData("--node a --database postgres://u:secret@db/q", "--database takes")]
    [InlineData("--node a --broker mq:5672", "--broker takes")]
    [InlineData("--node a --broker amqps://mq/", "either USER:PASSWORD")]
    [InlineData("--node a --management https://u:secret@mq", "need --broker")]
    [InlineData("--node a --broker amqps://u:secret@mq/ --broker-nodes b/c", "--broker-nodes takes")]
    [InlineData("--node a --database Host=localhost:5433;Password=secret", "local address")]
    [InlineData("--node a --database Host=/run/postgresql", "local address")]
    [InlineData("--node a --servers 1 --broker amqps://u:secret@127.0.0.1/", "local address")]
    public void Bad_options_are_refused_without_repeating_passwords(string arguments, string reason)
    {
        SetupException refusal = Assert.Throws<SetupException>(() => Plan("a,b,c", arguments));

        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("fence_ipmilan", "", "5", null)]
    [InlineData("fence_ipmilan", "delay='2'", null, "2")]
    [InlineData("fence_scsi", "", null, null)]
    public void The_first_node_gets_a_fence_delay_if_no_power_device_has_one(string agent, string option, string? first, string? second)
    {
        string text = $"""
            <cluster name="c" config_version="4"><cman two_node="1" expected_votes="1"/><clusternodes>
            <clusternode name="a" nodeid="1"><fence><method name="1"><device name="d" plug="a"/></method></fence></clusternode>
            <clusternode name="b" nodeid="2"><fence><method name="1"><device name="d" plug="b" {option}/></method></fence></clusternode>
            </clusternodes><fencedevices><fencedevice name="d" agent="{agent}"/></fencedevices><rm/></cluster>
            """;

        ClusterConfiguration edited =
            ClusterConfigurationReader.Read(NodeList.WithFenceDelay(text), ResourceTypeCatalog.BuiltIn).Configuration!;

        Assert.Equal([first, second], edited.Nodes.Select(node => node.FenceMethods[0].Devices[0].Options.GetValueOrDefault("delay")));
    }

    [Fact]
    public void Quorum_never_needs_a_node_that_is_still_joining()
    {
        List<string> versions = [NodeList.Create("test", ["a"])];

        foreach (string node in (string[])["b", "c"])
        {
            versions.Add(NodeList.Add(versions[^1], node));
            versions.Add(NodeList.GiveVote(versions[^1], node));
        }

        versions.Add(NodeList.Remove(versions[^1], "a"));

        Assert.Equal([1, 1, 1, 2, 2, 1], versions.Select(text => Read(text).Quorum.VotesNeeded));
        Assert.Equal((6, TimeSpan.FromSeconds(3)), (Read(versions[^1]).Version, Read(versions[^1]).Quorum.Token));
    }

    [Fact]
    public void A_third_node_is_refused_while_one_of_two_is_offline()
    {
        string pair = NodeList.Create("test", ["a", "b"]);
        NodeList.RequireRoomForNode(pair, ["a", "b"]);
        NodeList.RequireRoomForNode(NodeList.Remove(pair, "b"), ["a"]);
        NodeList.RequireRoomForNode(NodeList.Create("test", ["a", "b", "c"]), ["a", "c"]);

        SetupException refusal = Assert.Throws<SetupException>(() => NodeList.RequireRoomForNode(pair, ["a"]));

        Assert.EndsWith("quorate node remove b", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Removal_keeps_comments_and_never_empties_a_failover_domain()
    {
        string text = NodeList.Create("test", ["a", "b", "c"]).Replace("<rm>", """
            <rm><!-- ours --><failoverdomains><failoverdomain name="d" restricted="1">
            <failoverdomainnode name="b"/><failoverdomainnode name="c"/></failoverdomain></failoverdomains>
            """, StringComparison.Ordinal);

        string edited = NodeList.Remove(text, "c");

        Assert.Contains("<!-- ours -->", edited, StringComparison.Ordinal);
        Assert.DoesNotContain("\"c\"", edited, StringComparison.Ordinal);
        Assert.Throws<SetupException>(() => NodeList.Remove(edited, "b"));
    }

    [Theory]
    [InlineData("", false)]
    [InlineData("--replicated-queues", true)]
    [InlineData("--nodes a", true)]
    public void Only_an_init_with_options_must_match_the_one_that_it_resumes(string arguments, bool isCompared)
    {
        InitOptions options = new();
        Command command = new("init");
        options.All.ToList().ForEach(command.Options.Add);

        Assert.Equal(isCompared, options.Digest(command.Parse(arguments)) is not null);
    }

    private static ClusterConfiguration Read(string text) =>
        Assert.IsType<ClusterConfiguration>(ClusterConfigurationReader.Read(text, ResourceTypeCatalog.BuiltIn).Configuration);

    private ClusterRecord Plan(string nodes, string arguments)
    {
        File.WriteAllText(_file, NodeList.Create("test", nodes.Split(',')));
        InitOptions options = new();
        Command command = new("init");
        options.All.ToList().ForEach(command.Options.Add);
        return options.Plan(command.Parse(["--config", _file, .. arguments.Split(' ')])).Cluster;
    }
}
