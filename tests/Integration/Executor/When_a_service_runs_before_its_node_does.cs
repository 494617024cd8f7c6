using System.Security.Cryptography;
using System.Text;

namespace Quorate.Tests.Integration.Executor;

/// <summary>Source: rgmanager.md 4.2, stop-before-start. A machine that boots may have started what its cluster manages.</summary>
[Trait("Rule", "S9")]
[Trait("Level", "2")]
public sealed class When_a_service_runs_before_its_node_does : IAsyncDisposable
{
    private const string Configuration = """
        <cluster name="test" config_version="3">
          <clusternodes><clusternode name="n1" nodeid="1"/></clusternodes>
          <rm>
            <service name="web"><ocf agent="test:flag" name="web"/></service>
            <service name="mail"><ocf agent="test:flag" name="mail"/></service>
          </rm>
        </cluster>
        """;

    private readonly ExecutingNode _node = new();

    private string Flag => Path.Combine(_node.Root, "web");

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    /// <summary>The node has heard of the configuration before, or it is the first that it has.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Message", "1381")]
    public async Task It_is_stopped_before_the_cluster_hears_of_the_node(bool isKnown)
    {
        bool ranAtFirst = true;
        _node.FirstHeartbeat = () => ranAtFirst = File.Exists(Flag);

        await BootAsync("""sleep 0.5; rm -f "$flag" """, isKnown);

        Assert.False(ranAtFirst);
        Assert.Equal(
            "#1381: service:web was found running on n1 outside cluster control; stopping it there", await _node.RaisedAsync(1381));
        // What does not run is asked, and left alone.
        Assert.Equal(["monitor mail"], (await File.ReadAllLinesAsync(Path.Combine(_node.Root, "log"))).Where(line => line.EndsWith("mail", StringComparison.Ordinal)));
    }

    /// <summary>It keeps the node out no longer than that takes to see, and a person is asked.</summary>
    [Fact]
    public async Task One_that_does_not_stop_is_named()
    {
        await BootAsync("exit 0", isKnown: true);

        await _node.UntilAsync(() => _node.Logs.Logged(1349).Count > 0, "it is said that it does not stop");
        Assert.Contains(
            "service:web is running on n1 outside cluster control and could not be stopped",
            Assert.Single(_node.Logs.Logged(1349)), StringComparison.Ordinal);
    }

    /// <summary>Starts the node while "web" runs.</summary>
    private async Task BootAsync(string stop, bool isKnown)
    {
        _node.Agent("flag", $$"""
            flag="{{_node.Root}}/$OCF_RESKEY_name"
            echo "$1 $OCF_RESKEY_name" >>"{{_node.Root}}/log"
            case $1 in
            start) touch "$flag" ;;
            stop) {{stop}} ;;
            monitor) [ -e "$flag" ] || exit 7 ;;
            esac
            """);
        await File.WriteAllTextAsync(Flag, "");
        string known = Path.Combine(_node.Root, "executor", "configurations", $"{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Configuration)))}.conf");
        Directory.CreateDirectory(Path.GetDirectoryName(known)!);
        _node.ConfigurationFile = Path.Combine(_node.Root, "cluster.conf");
        await File.WriteAllTextAsync(isKnown ? known : _node.ConfigurationFile, Configuration);
        await _node.StartAsync();
    }
}
