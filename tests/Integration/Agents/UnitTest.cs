using Quorate.Contracts.V1;
using Quorate.Tests.Integration.Executor;

namespace Quorate.Tests.Integration.Agents;

/// <summary>A node with a real systemd.</summary>
public abstract class UnitTest : IAsyncLifetime, IAsyncDisposable
{
    protected const string Daemon = "[Service]\nExecStart=/bin/sleep 600";

    private protected UnitTest() => Systemd = new(Node);

    private protected ExecutingNode Node { get; } = new();

    private protected UserSystemd Systemd { get; }

    /// <summary>The service as the node has last reported it.</summary>
    private protected InventoryEntry? Reported => Node.Inventories.LastOrDefault()?.Services.SingleOrDefault();

    public Task InitializeAsync() => Task.CompletedTask;

    async Task IAsyncLifetime.DisposeAsync() => await DisposeAsync();

    public async ValueTask DisposeAsync()
    {
        await Systemd.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    private protected async Task<StopScenario> PrepareAsync(string resources)
    {
        await Task.WhenAll(Systemd.StartAsync(), Node.StartAsync());
        return StopScenario.Of(Node, resources);
    }

    /// <summary>
    /// Starts a service of one unit. Its periodic check is never due, so only a signal of systemd reveals a failure in time.
    /// </summary>
    private protected async Task<StopScenario> StartAsync(string unit)
    {
        StopScenario service =
            await PrepareAsync($"<systemd name='u' unit='{unit}'><action name='status' depth='*' interval='1h'/></systemd>");
        await service.SucceedAsync(NodeAction.Start);
        return service;
    }

    private protected async Task<ServiceStatusFailed> FailureAsync()
    {
        await Node.UntilAsync(() => !Node.Failures.IsEmpty, "the unit fails");
        return Node.Failures.First();
    }
}
