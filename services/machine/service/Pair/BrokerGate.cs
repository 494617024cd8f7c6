using Quorate.Machine.Core.Pair;
using Quorate.Machine.Service.Brokers;

namespace Quorate.Machine.Service.Pair;

/// <summary>Lets clients reach this server's broker only while it is the active one. They find it by trying both servers.</summary>
internal sealed class BrokerGate(PairNames names, LocalMachine machine) : IAsyncDisposable
{
    private readonly Forwarder _port = new(new(machine.State.Address), Ports.Amqp, holds: false);
    private readonly OwnBroker _own = new(machine);

    public bool IsActive => _port.IsOpen;

    /// <summary>Adds the facts about the broker to this server's report.</summary>
    public PairReport Complete(PairReport own, bool isLeaving) =>
        own with { BrokerWorks = _own.IsReady && !isLeaving, IsBrokerActive = IsActive };

    public void Review(PairSituation now)
    {
        // After a start of this process, the peer gets the time to say that its broker is active.
        bool isKnown = now.Peer is not null || now.PeerAge >= now.Timing.HeartbeatInterval * 2;
        bool isActive = isKnown && PairRules.IsBrokerActive(Complete(now.Report, now.IsLeaving), now.RecentPeer, names.IsFirst);
        if (isActive != IsActive)
        {
            _port.Use(isActive ? new("127.0.0.1", Ports.AmqpDirect) : null);
            _own.IsActive = isActive;
            machine.Host.Log(LogEvent.ActiveBroker, $"the broker on {names.Self} is {(isActive ? "now" : "no longer")} active");
        }
    }

    public Task TestAsync() => _own.TestAsync();

    public async ValueTask DisposeAsync()
    {
        await _port.DisposeAsync();
        await _own.DisposeAsync();
    }
}
