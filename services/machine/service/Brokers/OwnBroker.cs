using Quorate.Machine.Core.Repair;
using Quorate.Machine.Service.Engines.Broker;

namespace Quorate.Machine.Service.Brokers;

/// <summary>
/// Tests this server's independent broker. A standby is emptied, so that no stranded command runs when it becomes active.
/// </summary>
internal sealed class OwnBroker(LocalMachine machine) : IAsyncDisposable
{
    private readonly BrokerProbe _probe = new(machine.Node, machine);
    private volatile bool _works;
    private volatile bool _isEmpty;
    private volatile bool _isActive;
    private volatile int _failures;

    public bool IsActive
    {
        get => _isActive;
        set
        {
            bool isChanged = value != _isActive;
            (_isEmpty, _isActive) = (_isEmpty && !value && !_isActive, value);
            if (isChanged)
            {
                machine.Alarm.Raise();
            }
        }
    }

    /// <summary>It can serve clients.</summary>
    public bool IsReady => _works && (_isActive || _isEmpty);

    /// <summary>A single test can fail because of a slow disk.</summary>
    public bool KeepsFailing => _failures > 1;

    public async Task TestAsync()
    {
        _works = await _probe.TestAsync(machine.Cancellation, countsConsumers: false) == BrokerState.Works;
        _failures = _works ? 0 : _failures + 1;
        if (_works && !_isActive && !_isEmpty)
        {
            _isEmpty = await _probe.TryDiscardCommandsAsync(machine.Cancellation);
        }
    }

    public ValueTask DisposeAsync() => _probe.DisposeAsync();
}
