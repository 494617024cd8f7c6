using Quorate.Contracts.V1;
using Quorate.Hosting.Timing;

namespace Quorate.Tests.Integration.Executor;

/// <summary>Source: docs/lease.md. As by <c>systemctl kill</c>: the guard ends with its executor, and the service that it stops is a slow one.</summary>
[Trait("Run", "long")]
public sealed class When_the_executor_alone_is_told_to_stop : IAsyncLifetime, IAsyncDisposable
{
    /// <summary>In milliseconds, more than the stop deadline and what leaving takes beyond it.</summary>
    private const int SlowStop = 8_000;

    private readonly ExecutingNode _node = new() { StopDeadline = TimeSpan.FromMilliseconds(500), TtlMilliseconds = 2_000 };

    public Task InitializeAsync() => _node.StartAsync();

    async Task IAsyncLifetime.DisposeAsync() => await DisposeAsync();

    public async ValueTask DisposeAsync() => await _node.DisposeAsync();

    [Fact]
    public async Task Its_heartbeats_go_on_until_a_slow_service_has_stopped()
    {
        string isDone = Path.Combine(_node.Root, "done");
        _node.Agent("slow", $"""case "$1" in stop) while ! [ -e "{isDone}" ]; do sleep 0.1; done ;; monitor) exit 7 ;; esac""");
        Assert.Equal(OperationOutcome.Succeeded, (await _node.OrderAsync(NodeAction.Start, 1, _node.Configure("<ocf agent=\"test:slow\" name=\"web\"/>"))).Outcome);

        Task<int> leaving = _node.LeaveAsync();
        long late = BootClock.Kernel.Now + SlowStop;
        await _node.UntilAsync(() => BootClock.Kernel.Now > late, "the stop is slow");
        long sequence = _node.Heartbeat!.Sequence;
        await _node.UntilAsync(() => _node.Heartbeat.Sequence > sequence, "heartbeats go on");
        await File.WriteAllTextAsync(isDone, "");

        Assert.Equal(0, await leaving);
        await _node.UntilAsync(() => _node.Heartbeat.Leaving, "it says goodbye");
    }
}
