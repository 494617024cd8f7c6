using System.Net.Sockets;
using Quorate.Machine.Core.Brokers;
using Quorate.Machine.Core.Repair;
using Quorate.Machine.Service.Engines.Broker;

namespace Quorate.Machine.Service.Brokers;

/// <summary>Tests the active broker while it is on another server.</summary>
internal sealed class ActiveBrokerWatch(TimeSpan silenceMax, LocalMachine machine) : IAsyncDisposable
{
    /// <summary>A broker that has just become active is busy with all clients' handshakes, and may be silent this much longer.</summary>
    private const int SettlingFactor = 3;

    /// <summary>An alarm follows missed heartbeats, so the first test after it waits only this part of the usual time.</summary>
    private const int HeadStart = 6;

    private static readonly TimeSpan SettlingTime = TimeSpan.FromSeconds(10);

    /// <summary>A change makes all clients reconnect, so on busy machines it would overload the next broker too.</summary>
    private static readonly TimeSpan SlownessMax = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan RetestPause = TimeSpan.FromMilliseconds(200);

    /// <summary>A firewall can keep the test's connection and refuse those of new clients, so the port is tried this often.</summary>
    public static readonly TimeSpan PortInterval = TimeSpan.FromSeconds(10);

    private (string Term, string Server, BrokerProbe Probe, Moment Since)? _watched;
    private Moment? _sinceWorked;
    private bool _hasWorked;
    private volatile string? _failedTerm;
    private volatile bool _isTestOutdated;
    private volatile bool _isPortClosed;

    /// <summary>Called when a test fails or is overdue.</summary>
    public Action? Failed { get; init; }

    public bool HasFailed(BrokerChoice choice) => _failedTerm == choice.Term;

    public async Task TestAsync(BrokerChoice? choice)
    {
        if (_watched?.Term != choice?.Term)
        {
            await DisposeAsync();
            _watched = choice?.Active is { } server && server != machine.Node
                ? (choice.Term, server, new(server, machine) { Stores = false }, machine.Mark()) : null;
            _sinceWorked = machine.Mark();
        }

        if (_watched is var (term, active, probe, since))
        {
            bool isWoken = _hasWorked && machine.Alarm.IsRaised && _sinceWorked?.Elapsed > silenceMax / 2;

            // Neither a calm pause nor a network outage, which a successful retest ends, counts against the broker.
            _sinceWorked = _isTestOutdated || _hasWorked ? machine.Mark() : _sinceWorked;
            _isTestOutdated = false;
            await (_isPortClosed ? probe.DisposeAsync() : ValueTask.CompletedTask);
            _isPortClosed = false;
            Task<BrokerState> test = probe.TestAsync(machine.Cancellation, countsConsumers: false);
            TimeSpan half = silenceMax * (since.Elapsed < SettlingTime ? SettlingFactor : 1) / 2;
            bool isEnded;
            do
            {
                await ((Task)test).WaitAsync(isWoken ? half / HeadStart : half, machine.Host.Time)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                (isEnded, isWoken) = (test.IsCompleted, false);
                bool isTolerated = Works(test) || await IsOnlySlowAsync(active, half) || Works(test) || _isTestOutdated;
                Note(isTolerated ? null : term, term);
            }
            while (!isEnded);

            _hasWorked = await test == BrokerState.Works;
            _sinceWorked = _hasWorked ? machine.Mark() : _sinceWorked;
        }
    }

    /// <summary>Runs beside the tests. If the port accepts no connection, the next test needs a new one.</summary>
    public async Task TestPortAsync(BrokerChoice? choice) =>
        _isPortClosed = choice?.Active is { } server && server != machine.Node && !await AcceptsWithinAsync(server, PortInterval / 2);

    /// <summary>Withdraws a failure if a new connection works. After a network outage, the old one is still waiting to resend.</summary>
    public async Task RetestAsync(BrokerChoice choice)
    {
        if (!HasFailed(choice) || choice.Active is not { } server)
        {
            return;
        }

        await using BrokerProbe probe = new(server, machine) { Stores = false };
        using CancellationTokenSource limit = new(silenceMax, machine.Host.Time);
        try
        {
            while (!await AcceptsConnectionAsync(server, limit.Token))
            {
                await Task.Delay(RetestPause, machine.Host.Time, limit.Token);
            }

            // Its machine is not lost, and all clients reconnect at once.
            limit.CancelAfter(silenceMax * SettlingFactor);
            while (await probe.TestAsync(limit.Token, countsConsumers: false) != BrokerState.Works)
            {
                await Task.Delay(RetestPause, machine.Host.Time, limit.Token);
            }

            (_isTestOutdated, _failedTerm) = (true, null);
        }
        catch (OperationCanceledException)
        {
            // The failure stands.
        }
    }

    public ValueTask DisposeAsync() => _watched?.Probe.DisposeAsync() ?? ValueTask.CompletedTask;

    private static bool Works(Task<BrokerState> test) => test is { IsCompletedSuccessfully: true, Result: BrokerState.Works };

    /// <summary>The kernel accepts connections for a starved broker, but not for one that has exited or whose machine is lost.</summary>
    private async Task<bool> IsOnlySlowAsync(string server, TimeSpan timeout) =>
        _sinceWorked?.Elapsed < SlownessMax && await AcceptsWithinAsync(server, timeout);

    private async Task<bool> AcceptsWithinAsync(string server, TimeSpan timeout)
    {
        using CancellationTokenSource limit = new(timeout, machine.Host.Time);
        try
        {
            return await AcceptsConnectionAsync(server, limit.Token);
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }

    private async Task<bool> AcceptsConnectionAsync(string server, CancellationToken cancellation)
    {
        try
        {
            using Socket socket = new ServerSockets(machine.State.Address).For(server);
            await socket.ConnectAsync(server, Ports.AmqpDirect, cancellation);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private void Note(string? failedTerm, string term)
    {
        _failedTerm = failedTerm;
        if (failedTerm == term)
        {
            Failed?.Invoke();
        }
    }
}
