using System.Globalization;
using Quorate.Contracts;
using Quorate.Contracts.V1;

namespace Quorate.Tests.Integration.Executor;

/// <summary>The journal, the processes and the checks of a service pass to its new name; no agent starts or stops anything.</summary>
[Trait("Level", "2")]
public sealed class When_a_running_service_is_renamed : IAsyncLifetime, IAsyncDisposable
{
    private static readonly ServiceName Shop = new("service:shop");

    private readonly ExecutingNode _node = new() { IsGuardParent = true };

    private string[] Done => File.ReadAllLines(PathOf("done"));

    private bool IsDaemonAlive =>
        $"/proc/{int.Parse(File.ReadAllText(PathOf("pid")), CultureInfo.InvariantCulture)}/cwd" is var link && Directory.Exists(link);

    public async Task InitializeAsync()
    {
        // Its stop leaves the daemon to the guard. With the file "keyed", it keeps its state under the resource's name.
        _node.Agent("daemon", $$"""
            cd {{_node.Root}}
            state=runs; [ ! -e keyed ] || state=runs.$OCF_RESKEY_name
            case $1 in
              start) echo "start $OCF_RESKEY_name" >>done; : >$state; setsid sleep 1000 </dev/null >/dev/null 2>&1 & echo $! >pid ;;
              stop) echo "stop $OCF_RESKEY_name" >>done; rm -f $state ;;
              status) [ -e $state ] || exit 3 ;;
            esac
            """);
        await _node.StartAsync();
    }

    async Task IAsyncLifetime.DisposeAsync() => await DisposeAsync();

    public async ValueTask DisposeAsync() => await _node.DisposeAsync();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_late_stop_of_the_old_name_stops_nothing_and_a_stop_of_the_new_name_stops_everything(bool isExecutorKilled)
    {
        await _node.OrderAsync(NodeAction.Start, 1, Configure("web", "web"));
        string after = Configure("shop", "shop");

        OperationEnded renamed = await RenameAsync(after);
        await (isExecutorKilled ? _node.KillExecutorAsync() : Task.CompletedTask);
        OperationEnded late = await _node.OrderAsync(NodeAction.Stop, 2, after);
        bool survived = IsDaemonAlive;
        OperationEnded stopped = await _node.OrderAsync(NodeAction.Stop, 4, after, service: Shop);

        Assert.True(renamed is { Outcome: OperationOutcome.Succeeded, IsRunning: true }, renamed.Detail);
        Assert.All([late, stopped], stop => Assert.True(stop is { Outcome: OperationOutcome.Succeeded, IsRunning: false }, stop.Detail));
        Assert.Equal((true, false), (survived, IsDaemonAlive));
        Assert.Equal(["start web", "stop shop"], Done);
        Assert.Empty(_node.Failures);
    }

    [Fact]
    public async Task The_new_name_is_checked_and_is_stopped_when_the_node_leaves()
    {
        await _node.OrderAsync(NodeAction.Start, 1, Configure("web", "web"));
        await RenameAsync(Configure("shop", "shop"));

        File.Delete(PathOf("runs"));
        await _node.UntilAsync(() => !_node.Failures.IsEmpty, "the failure is reported");
        await _node.LeaveAsync();

        Assert.All(_node.Failures, failure => Assert.Equal((Shop, 3L), (failure.Service, failure.Epoch)));
        Assert.Equal(["start web", "stop shop"], Done);
    }

    [Theory]
    [InlineData("keyed", 2, "not found running")]
    [InlineData("unused", 1, "another operation")]
    public async Task A_refusal_leaves_everything_with_the_old_name(string file, long belowEpoch, string reason)
    {
        await File.WriteAllTextAsync(PathOf(file), "");
        await _node.OrderAsync(NodeAction.Start, 1, Configure("web", "web"));
        string after = Configure("shop", "shop");

        OperationEnded refused = await RenameAsync(after, belowEpoch);
        await _node.OrderAsync(NodeAction.Stop, 2, after);

        Assert.Equal(OperationOutcome.Refused, refused.Outcome);
        Assert.Contains(reason, refused.Detail, StringComparison.Ordinal);
        Assert.Equal(["start web", "stop web"], Done);
        Assert.False(IsDaemonAlive);
    }

    [Fact]
    public async Task A_resource_is_renamed_by_a_condstart_alone()
    {
        await _node.OrderAsync(NodeAction.Start, 1, Configure("web", "web"));
        string after = Configure("web", "app");

        OperationEnded renamed = await _node.OrderAsync(NodeAction.Condstart, 2, after);
        await _node.OrderAsync(NodeAction.Stop, 3, after);

        Assert.True(renamed.Outcome == OperationOutcome.Succeeded, renamed.Detail);
        Assert.Equal(["start web", "stop app"], Done);
    }

    [Fact]
    public async Task What_the_old_name_runs_is_no_stray_copy_of_the_new_name()
    {
        await _node.OrderAsync(NodeAction.Start, 1, Configure("web", "web"));
        SearchRequest search = new() { ConfigurationDigest = Configure("shop", "shop"), Services = [new() { Service = Shop, Epoch = 1 }] };

        await _node.SendAsync(new SearchForCopies { Search = search });
        await _node.UntilAsync(() => _node.Inventories.Any(inventory => inventory.Findings is not null), "the search is answered");
        await _node.OrderAsync(NodeAction.Stop, 2, search.ConfigurationDigest);

        Assert.Empty(_node.Inventories.SelectMany(inventory => inventory.Findings ?? []).Single().Running);
    }

    private string PathOf(string name) => Path.Combine(_node.Root, name);

    private string Configure(string service, string resource) => _node.ConfigureServices($"""
        <service name="{service}">
          <script name="{resource}" file="{Directory.GetFiles(_node.Root, "daemon", SearchOption.AllDirectories).Single()}">
            <action name="status" depth="*" interval="1"/>
          </script>
        </service>
        """);

    private async Task<OperationEnded> RenameAsync(string digest, long belowEpoch = 2)
    {
        await _node.SendOperationAsync(new OperateService
        {
            Service = Shop,
            Epoch = 3,
            Attempt = 1,
            Action = NodeAction.Condstart,
            Node = new("n1"),
            Incarnation = _node.View.Incarnation!.Value,
            ConfigurationDigest = digest,
            ConfigurationVersion = 1,
            RenamedFrom = new("service:web"),
            RenamedBelowEpoch = belowEpoch,
        });
        await _node.UntilAsync(() => _node.Answers.Any(answer => answer.Service == Shop), "the rename is answered");
        return _node.Answers.First(answer => answer.Service == Shop);
    }
}
