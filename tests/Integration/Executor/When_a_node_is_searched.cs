using Quorate.Contracts;
using Quorate.Contracts.V1;

namespace Quorate.Tests.Integration.Executor;

[Trait("Rule", "S9")]
[Trait("Level", "2")]
public sealed class When_a_node_is_searched : IAsyncDisposable
{
    private const string Two = """<ocf agent="test:flag" name="first"/><ocf agent="test:flag" name="second"/>""";

    private static readonly ServiceName Web = new("service:web");

    private readonly ExecutingNode _node = new() { TtlMilliseconds = 3_000 };

    public When_a_node_is_searched()
    {
        _node.Agent("exits", """[ "$1" != monitor ] || exit "$OCF_RESKEY_name" """);
        _node.Agent("broken", "fi");
        _node.Agent("flag", $$"""
            flag="{{_node.Root}}/$OCF_RESKEY_name"
            case $1 in
            monitor) [ -e "$flag" ] && exit 0 || exit 7 ;;
            start) touch "$flag" ;;
            stop) rm -f "$flag" ;;
            esac
            echo "$1" >>"{{_node.Root}}/actions"
            """);
    }

    private string Marker => Path.Combine(_node.Root, "executor", "adopt");

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    [Theory]
    [InlineData(Two, "ocf:first", false, false)]
    [InlineData("""<ocf agent="test:flag" name="first"/><ocf agent="test:exits" name="0" __trust_stop="1"/>""", "ocf:first", true, false)]
    [InlineData("""<ocf agent="test:absent" name="x"/><ocf agent="test:exits" name="5"/>""", "", false, false)]
    [InlineData("""<ocf agent="test:exits" name="1"/>""", "", false, true)]
    [InlineData("""<ocf agent="test:broken" name="x"/>""", "", false, true)]
    public async Task It_reports_what_runs(string resources, string running, bool isComplete, bool hasProblem)
    {
        await _node.StartAsync();
        Run("first");
        SearchRequest search = new() { ConfigurationDigest = _node.Configure(resources), Services = [new() { Service = Web, Epoch = 7 }] };

        await _node.SendAsync(new InspectNode { Id = "search", Search = search });

        await _node.UntilAsync(() => _node.Inventories.Any(inventory => inventory.Findings is not null), "the node responds");
        CopyFinding finding = Assert.Single(_node.Inventories.SelectMany(inventory => inventory.Findings ?? []));
        Assert.Equal(running, string.Join(' ', finding.Running.Select(found => found.Resource)));
        Assert.Equal((7L, isComplete, hasProblem), (finding.Epoch, finding.IsComplete, finding.Problem is not null));
    }

    [Fact]
    public async Task An_adopted_copy_gets_no_start_action_and_stops_with_the_lease()
    {
        await _node.StartAsync();
        Run("first");
        Run("second");

        OperationEnded adopted = await AdoptAsync();
        bool hasRunAction = Exists("actions");
        await _node.DissolveAsync();

        Assert.Equal((OperationOutcome.Succeeded, false), (adopted.Outcome, hasRunAction));
        await _node.UntilAsync(() => !Exists("first") && !Exists("second"), "the guard has stopped the copy");
    }

    [Fact]
    public async Task A_copy_that_is_no_longer_complete_is_neither_adopted_nor_started()
    {
        await _node.StartAsync();
        Run("first");

        OperationEnded adopted = await AdoptAsync();

        Assert.Equal((OperationOutcome.Refused, false), (adopted.Outcome, Exists("actions")));
    }

    [Fact]
    public async Task After_a_join_with_adopt_it_reports_a_copy_and_stops_it_only_on_request()
    {
        await BootAsync(marker: "");
        await _node.UntilAsync(() => _node.Inventories.Any(inventory => inventory.Unmanaged?.Contains(Web) == true), "it is reported");
        (bool ran, bool? wasAdopting) = (Exists("first"), _node.Heartbeat?.IsAdopting);

        await _node.SendAsync(new StopCopies { Services = [Web] });

        await _node.UntilAsync(() => _node.Heartbeat is { IsAdopting: false }, "the adoption ends");
        Assert.Equal((true, true), (ran, wasAdopting));
        Assert.False(Exists("first") || File.Exists(Marker));
    }

    [Fact]
    public async Task A_later_boot_stops_strays_again()
    {
        await BootAsync(marker: "an earlier boot");

        await _node.UntilAsync(() => !Exists("first"), "the stray is stopped");
        Assert.False(File.Exists(Marker));
    }

    [Fact]
    public async Task It_reports_a_later_copy_and_its_end_by_itself_and_disregards_a_hook()
    {
        string digest = _node.ConfigureServices(
            $"""<service name="hook"><ocf agent="test:exits" name="0"/></service><service name="web">{Two}</service>""");
        (_node.StrayCheckIntervalSeconds, _node.Amend) = (1, answer => answer with { ConfigurationDigest = digest });
        IEnumerable<StraySurvey> surveys = _node.Inventories.Select(inventory => inventory.Survey).OfType<StraySurvey>();
        await _node.StartAsync();
        await _node.UntilAsync(() => surveys.Any(survey => survey.Absent.Contains(Web)), "the first search ends");

        Run("first");
        await _node.UntilAsync(() => surveys.Any(survey => survey.Found.Count > 0), "the copy is reported");
        File.Delete(Path.Combine(_node.Root, "first"));
        await _node.UntilAsync(() => surveys.Last().Absent.Contains(Web), "its end is reported");

        Assert.All(surveys.SelectMany(survey => survey.Found), copy => Assert.Equal("ocf:first", Assert.Single(copy.Resources).Resource));
        Assert.False(Exists("actions"));
    }

    private void Run(string name) => File.WriteAllText(Path.Combine(_node.Root, name), "");

    private bool Exists(string name) => File.Exists(Path.Combine(_node.Root, name));

    private async Task BootAsync(string marker)
    {
        Run("first");
        Directory.CreateDirectory(Path.Combine(_node.Root, "executor"));
        await File.WriteAllTextAsync(Marker, marker);
        _node.ConfigurationFile = Path.Combine(_node.Root, "cluster.conf");
        await File.WriteAllTextAsync(_node.ConfigurationFile, $"""
            <cluster name="test" config_version="1">
              <clusternodes><clusternode name="n1" nodeid="1"/></clusternodes><rm><service name="web">{Two}</service></rm>
            </cluster>
            """);
        await _node.StartAsync();
    }

    private async Task<OperationEnded> AdoptAsync()
    {
        await _node.SendOperationAsync(new OperateService
        {
            Service = Web,
            Epoch = 1,
            Attempt = 1,
            Action = NodeAction.Start,
            Adopts = true,
            Node = new NodeName("n1"),
            Incarnation = _node.View.Incarnation.GetValueOrDefault(),
            ConfigurationDigest = _node.Configure(Two),
            ConfigurationVersion = 1,
        });
        await _node.UntilAsync(() => !_node.Answers.IsEmpty, "the node responds");
        return _node.Answers.Single();
    }
}
