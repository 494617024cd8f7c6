using Quorate.Machine.Core.Brokers;
using Quorate.Machine.Core.Repair;
using Quorate.Machine.Service.Engines.Broker;

namespace Quorate.Machine.Service.Brokers;

/// <summary>Tests the active broker while it is on another server.</summary>
internal sealed class ActiveBrokerWatch(TimeSpan silenceMax, LocalMachine machine) : IAsyncDisposable
{
    /// <summary>A broker that has just become active is busy with all clients' handshakes, and may be silent this much longer.</summary>
    private const int SettlingFactor = 3;

    private static readonly TimeSpan SettlingTime = TimeSpan.FromSeconds(10);

    private (string Term, BrokerProbe Probe, Moment Since)? _watched;
    private volatile string? _failedTerm;

    public bool HasFailed(BrokerChoice choice) => _failedTerm == choice.Term;

    public async Task TestAsync(BrokerChoice? choice)
    {
        if (_watched?.Term != choice?.Term)
        {
            await DisposeAsync();
            _watched = choice?.Active is { } server && server != machine.Node
                ? (choice.Term, new(server, machine) { Stores = false }, machine.Mark()) : null;
        }

        if (_watched is var (term, probe, since))
        {
            Task<BrokerState> test = probe.TestAsync(machine.Cancellation, countsConsumers: false);
            await ((Task)test).WaitAsync(silenceMax * (since.Elapsed < SettlingTime ? SettlingFactor : 1), machine.Host.Time)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _failedTerm = test.IsCompleted ? _failedTerm : term;
            _failedTerm = await test == BrokerState.Works ? null : term;
        }
    }

    public ValueTask DisposeAsync() => _watched?.Probe.DisposeAsync() ?? ValueTask.CompletedTask;
}
