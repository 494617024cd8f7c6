using Quorate.Contracts;
using Quorate.Contracts.V1;

namespace Quorate.Tests.Integration.Executor;

/// <summary>
/// Source: docs/lease.md. A real guard gets SIGTERM while a service runs: others take it over first, and the node leaves after that.
/// </summary>
public sealed class When_a_node_is_told_to_stop : IAsyncLifetime, IAsyncDisposable
{
    private readonly ExecutingNode _node = new() { IsGuardParent = true };
    private string _digest = "";

    public async Task InitializeAsync()
    {
        await _node.StartAsync();
        _digest = _node.Configure($"<ocf agent=\"quorate:Witness\" name=\"web\" directory=\"{_node.Root}\"/>");
        Assert.Equal(OperationOutcome.Succeeded, (await _node.OrderAsync(NodeAction.Start, 1, _digest)).Outcome);
        _node.TellGuardToStop();
        await _node.UntilAsync(() => _node.Heartbeat is { HandingOver: true, Leaving: false }, "the node says that it hands over");
    }

    async Task IAsyncLifetime.DisposeAsync() => await DisposeAsync();

    public async ValueTask DisposeAsync() => await _node.DisposeAsync();

    [Fact]
    public async Task It_takes_orders_and_leaves_once_nothing_runs_there()
    {
        Assert.Equal(OperationOutcome.Succeeded, (await _node.OrderAsync(NodeAction.Stop, 2, _digest)).Outcome);

        await UntilLeftAsync();
        Assert.Contains(_node.Log, line => line.Contains("all its services have left", StringComparison.Ordinal));
        Assert.DoesNotContain(_node.Raised, raised => raised.Number is 67 or 69);
    }

    /// <summary>A scheduler that is away must not keep a machine from shutting down.</summary>
    [Fact]
    public async Task What_nobody_moves_is_stopped_as_it_leaves()
    {
        await UntilLeftAsync();

        Assert.Contains(_node.Log, line => line.Contains("the remaining 1 services were not relocated", StringComparison.Ordinal));
        Assert.Contains(_node.Witnessed, line => line.Contains("stop web", StringComparison.Ordinal));
        await _node.RaisedAsync(67);
    }

    [Fact]
    public async Task Told_again_it_does_not_wait()
    {
        _node.TellGuardToStop();

        await UntilLeftAsync();
        Assert.Contains(_node.Log, line => line.Contains("ends: shutdown requested", StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_executor_that_is_started_anew_goes_on_with_it()
    {
        await _node.KillExecutorAsync();
        await _node.UntilAsync(() => _node.Heartbeat is { HandingOver: true, HasHeldLease: true }, "the next executor says that it hands over");

        Assert.Equal(OperationOutcome.Succeeded, (await _node.OrderAsync(NodeAction.Stop, 2, _digest)).Outcome);

        await UntilLeftAsync();
        Assert.Contains(_node.Log, line => line.Contains("all its services have left", StringComparison.Ordinal));
    }

    private Task UntilLeftAsync() => _node.UntilAsync(() => _node.Heartbeat is { Leaving: true }, "the node says goodbye");
}
