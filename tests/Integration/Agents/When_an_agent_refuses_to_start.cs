using Quorate.Contracts.V1;
using Quorate.Tests.Integration.Executor;

namespace Quorate.Tests.Integration.Agents;

[Trait("Rule", "S9")]
[Trait("Level", "2")]
public sealed class When_an_agent_refuses_to_start : IAsyncLifetime, IAsyncDisposable
{
    private const string Resources =
        "<ocf name='first' agent='test:good'/><ocf name='second' agent='test:bad'/><ocf name='third' agent='test:bad'/>";

    private readonly ExecutingNode _node = new() { TtlMilliseconds = 3_000 };

    private string Running => $"{_node.Root}/running";

    public Task InitializeAsync()
    {
        _node.Agent("good", $"case $1 in start) : >{Running} ;; stop) rm -f {Running} ;; *) [ -e {Running} ] || exit 7 ;; esac");
        return _node.StartAsync();
    }

    async Task IAsyncLifetime.DisposeAsync() => await DisposeAsync();

    public async ValueTask DisposeAsync() => await _node.DisposeAsync();

    [Theory]
    [InlineData(2, false)]
    [InlineData(5, false)]
    [InlineData(6, false)]
    [InlineData(5, true)]
    public async Task What_started_before_it_is_stopped_and_nothing_is_left(int code, bool losesLease)
    {
        _node.Agent("bad", $"exit {code}");
        StopScenario service = StopScenario.Of(_node, Resources);

        OperationEnded start = await service.RunAsync(NodeAction.Start);
        bool hadStarted = File.Exists(Running);
        await (losesLease ? service.LoseLeaseAsync() : service.SucceedAsync(NodeAction.Stop));

        Assert.Equal(("ocf:second", true, false), (start.Resource, hadStarted, File.Exists(Running)));
        await _node.UntilAsync(() => Directory.GetFiles($"{_node.Root}/state/journal").Length == 0, "the journal is empty");
    }

    [Theory]
    [InlineData("[ $1 = start ] && exit 1; exit 5")]
    [InlineData("[ $1 = start ] && exit 5; exit 1")]
    [InlineData("[ $1 = monitor ] && exit 6; exit 0")]
    public async Task A_resource_that_may_have_started_is_not_verified_stopped(string agent)
    {
        _node.Agent("bad", agent);
        StopScenario service = StopScenario.Of(_node, "<ocf name='a' agent='test:bad'><action name='stop' timeout='1'/></ocf>");

        await service.RunAsync(NodeAction.Start);
        OperationEnded stop = await service.RunAsync(NodeAction.Stop);

        Assert.Equal((OperationOutcome.Failed, "ocf:a"), (stop.Outcome, stop.Resource));
    }
}
