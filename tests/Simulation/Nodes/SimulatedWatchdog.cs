using Quorate.Executor.Guard.Watchdogs;
using Quorate.Tests.Simulation.Engine;

namespace Quorate.Tests.Simulation.Nodes;

/// <summary>A hardware watchdog: it counts on while its machine is paused or its guard is dead.</summary>
internal sealed class SimulatedWatchdog(NodeMachine machine) : IWatchdogDevice
{
    private World.Event? _reset;

    public TimeSpan Timeout { get; } = TimeSpan.FromSeconds(2);

    public bool Feed()
    {
        Life boot = machine.Life;
        Disarm();
        _reset = machine.Cluster.World.After((long)Timeout.TotalMilliseconds, null, () =>
        {
            if (!boot.IsDead)
            {
                machine.SwitchOff("its watchdog resets it");
                machine.Cluster.SwitchOnLater(machine);
            }
        });
        return true;
    }

    public void Disarm() => _reset?.Cancel();
}
