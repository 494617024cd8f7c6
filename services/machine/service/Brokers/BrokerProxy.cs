using Quorate.Hosting.Timing;
using Quorate.Machine.Core.Brokers;
using Quorate.Machine.Core.Repair;
using Quorate.Machine.Service.Engines.Broker;
using Quorate.Machine.Service.Engines.Etcd;

namespace Quorate.Machine.Service.Brokers;

/// <summary>
/// quorate-amqp.service: passes this server's AMQP connections to the broker that etcd names, and replaces one that fails.
/// </summary>
/// <remarks>Without etcd, it keeps the broker that it knows.</remarks>
internal sealed class BrokerProxy : IAsyncDisposable
{
    private const int TestsPerSilence = 3;

    /// <summary>After so many failed reads from the local member of etcd, the others are asked too.</summary>
    private const int LocalAttempts = 3;

    private static readonly TimeSpan ReviewInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    /// <summary>Between two reads of etcd while there is no alarm. A change of a key raises one.</summary>
    private static readonly TimeSpan CalmInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan StatusInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RestartWaitMax = TimeSpan.FromMinutes(1);

    private readonly LocalMachine _machine;
    private readonly TimeSpan _silenceMax;
    private readonly Forwarder _port;
    private readonly OwnBroker _own;
    private readonly ActiveBrokerWatch _watch;
    private readonly ChangeSignal _failed = new();
    private volatile BrokerChoice? _choice;
    private (string Text, Moment At)? _written;
    private Moment? _sinceRead;
    private Moment? _sincePreviousLayout;
    private int _failedReads;

    private BrokerProxy(LocalMachine machine)
    {
        _machine = machine;
        _silenceMax = MachineFiles.Settings(machine.Cluster, machine.State, machine.Host.Read).BrokerSilenceMax;
        _port = new(new(machine.State.Address), Ports.Amqp, holds: false) { SuccessorWait = _silenceMax };

        // No command is discarded before etcd has said that another broker is active.
        _own = new(machine) { IsActive = true };
        _watch = new(_silenceMax, machine) { Failed = Wake };
    }

    public static async Task RunAsync(LocalMachine machine, Action onReady)
    {
        await using BrokerProxy proxy = new(machine);
        onReady();
        await await Task.WhenAny(
            machine.FollowAlarmAsync(),
            EtcdAlarm.RunAsync(() => new(machine.Node, machine) { Scope = BrokerChoice.Scope }, machine),
            Loops.RepeatAsync(proxy.TestOwnAsync, CheckInterval, machine, calmPause: BrokerProbe.CalmInterval),
            Loops.RepeatAsync(
                () => proxy._watch.TestAsync(proxy._choice), proxy._silenceMax / TestsPerSilence, machine,
                calmPause: BrokerProbe.CalmInterval),
            Loops.RepeatAsync(() => proxy._watch.TestPortAsync(proxy._choice), ActiveBrokerWatch.PortInterval, machine),
            Loops.RepeatAsync(proxy.ReviewAsync, ReviewInterval, machine));
    }

    public async ValueTask DisposeAsync()
    {
        await _port.DisposeAsync();
        await _own.DisposeAsync();
        await _watch.DisposeAsync();
    }

    private bool Complains(BrokerChoice choice) => choice.Active == _machine.Node ? _own.KeepsFailing : _watch.HasFailed(choice);

    private void Wake()
    {
        _machine.Alarm.Raise();
        _failed.Raise();
    }

    private async Task TestOwnAsync()
    {
        await _own.TestAsync();
        if (_own.KeepsFailing)
        {
            Wake();
        }
    }

    private async Task ReviewAsync()
    {
        string status = _choice?.Active ?? "";
        if (_written?.Text != status || _written?.At.Elapsed > StatusInterval)
        {
            _machine.Host.Write(new(MachinePaths.ActiveBrokerFile, status));
            _written = (status, _machine.Mark());
        }

        Task failed = _failed.Next;
        if (CheckInterval - _sinceRead?.Elapsed is { Ticks: > 0 } rest && _choice is { } known && !Complains(known))
        {
            await _machine.Alarm.PauseAsync(rest, known.Active is null ? rest : CalmInterval, _machine.Cancellation, failed);
        }

        // A request that etcd has forwarded to its lost leader gets no response, so the first attempts are short.
        string[] servers = _machine.Cluster.JoinedServers();
        (string member, TimeSpan timeout) =
            _failedReads < LocalAttempts ? (_machine.Node, _silenceMax / 2) : (servers[_failedReads % servers.Length], _silenceMax * 2);
        EtcdCluster etcd = new(member, _machine, timeout) { Scope = BrokerChoice.Scope };
        if (await etcd.TryReadAsync() is not { } keys)
        {
            _failedReads++;
            _machine.Alarm.Raise();
            return;
        }

        BrokerChoice choice = new(keys, servers);
        Follow(choice);

        // If etcd was unreachable too, the network may have failed rather than the broker.
        await (_failedReads < LocalAttempts ? Task.CompletedTask : _watch.RetestAsync(choice));
        (_failedReads, _sinceRead) = (0, _machine.Mark());
        if (choice.Decide(_machine.Node, Complains(choice), _own.IsReady) is { } change
            && (choice.Active is not null || !await AwaitsPreviousBrokerAsync(servers)))
        {
            _sinceRead = null;
            await etcd.TryChangeAsync(change);
        }
    }

    private void Follow(BrokerChoice choice)
    {
        _own.IsActive = choice.Active == _machine.Node;
        _port.Use(choice.Active is null ? null : new(choice.Active, Ports.AmqpDirect));
        if (choice.Active is not null && choice.Active != _choice?.Active)
        {
            _machine.Host.Log(LogEvent.ActiveBroker, $"the broker on {choice.Active} is active");
        }

        _choice = choice;
    }

    /// <summary>
    /// During a change of the layout, clients stay with the previous brokers. The last of those has the messages, and becomes active after
    /// its restart. What another broker accepted in between would remain there.
    /// </summary>
    private async Task<bool> AwaitsPreviousBrokerAsync(string[] servers)
    {
        bool isSeen = (await Task.WhenAll(servers.Select(HasPreviousLayoutAsync))).Contains(true);
        _sincePreviousLayout = isSeen ? _machine.Mark() : _sincePreviousLayout;
        return _sincePreviousLayout?.Elapsed < RestartWaitMax;
    }

    private async Task<bool> HasPreviousLayoutAsync(string server)
    {
        await using BrokerProbe front = new(server, _machine) { Stores = false, IsPublic = true };
        await using BrokerProbe direct = new(server, _machine) { Stores = false };
        return await front.TestAsync(_machine.Cancellation, countsConsumers: false) == BrokerState.Works
            && await direct.TestAsync(_machine.Cancellation, countsConsumers: false) == BrokerState.Down;
    }
}
