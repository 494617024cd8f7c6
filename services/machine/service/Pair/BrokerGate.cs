using Quorate.Machine.Core.Pair;
using Quorate.Machine.Core.Repair;
using Quorate.Machine.Service.Engines.Broker;

namespace Quorate.Machine.Service.Pair;

/// <summary>Lets clients reach this server's broker only while it is the active one. They find it by trying both servers.</summary>
internal sealed class BrokerGate(PairNames names, LocalMachine machine) : IAsyncDisposable
{
    private readonly Forwarder _port = new(new(machine.State.Address), Ports.Amqp, holds: false);
    private readonly BrokerProbe _probe = new(names.Self, machine);
    private volatile bool _works;
    private volatile bool _isEmpty;

    public bool IsActive => _port.IsOpen;

    /// <summary>Adds the facts about the broker to this server's report.</summary>
    public PairReport Complete(PairReport own, bool isLeaving) =>
        own with { BrokerWorks = _works && (IsActive || _isEmpty) && !isLeaving, IsBrokerActive = IsActive };

    public void Review(PairSituation now)
    {
        // After a start of this process, the peer gets the time to say that its broker is active.
        bool isKnown = now.Peer is not null || now.PeerAge >= now.Timing.HeartbeatInterval * 2;
        bool isActive = isKnown && PairRules.IsBrokerActive(Complete(now.Report, now.IsLeaving), now.RecentPeer, names.IsFirst);
        if (isActive != IsActive)
        {
            _port.Use(isActive ? new("127.0.0.1", Ports.AmqpLocal) : null);
            _isEmpty = false;
            machine.Host.Log(LogEvent.ActiveBroker, $"the broker on {names.Self} is {(isActive ? "now" : "no longer")} active");
        }
    }

    /// <summary>Tests the broker. An inactive one is emptied, so that a stranded command is not executed when it becomes active.</summary>
    public async Task TestAsync()
    {
        _works = await _probe.TestAsync(machine.Cancellation, countsConsumers: false) == BrokerState.Works;
        if (_works && !IsActive && !_isEmpty)
        {
            _isEmpty = await _probe.TryDiscardCommandsAsync(machine.Cancellation);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _port.DisposeAsync();
        await _probe.DisposeAsync();
    }
}
