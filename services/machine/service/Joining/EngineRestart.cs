using Quorate.Machine.Core.Layout;
using Quorate.Machine.Service.Engines;
using Quorate.Machine.Service.Engines.Broker;

namespace Quorate.Machine.Service.Joining;

/// <summary>Restarts the engines on this server whose programs or settings have changed, one at a time.</summary>
internal sealed class EngineRestart(SetupSteps steps, LocalMachine machine)
{
    private static readonly TimeSpan PeersWait = TimeSpan.FromSeconds(90);

    /// <summary>Restarts every engine, and fails if one cannot be restarted safely.</summary>
    public bool IsRequired { get; init; }

    public async Task RunAsync()
    {
        using IDisposable? held = steps.IsDryRun ? null : await machine.Store.LockAsync(EngineUnit.Lock);
        if (machine.Cluster.IsServer(machine.Node))
        {
            // This also ends a repair in progress. The new process begins none while the lock is held.
            string[] units = [MachineLayout.RepairUnit, MachineLayout.PairUnit, MachineLayout.ProxyUnit];
            await steps.RunAsync("restart the repair service", () => machine.Units.RestartIfRunningAsync(units));
        }

        foreach (IEngine engine in IEngine.Of(machine))
        {
            if (IsRequired || await engine.Unit.IsOutdatedAsync(machine))
            {
                await steps.RunAsync($"restart {engine.Unit.Title}, which was updated", () => RestartAsync(engine));
            }
        }
    }

    private async Task RestartAsync(IEngine instance)
    {
        await using IEngineRepair engine = instance.CreateRepair();

        // A broker of a new major version works only when most servers have it; quorate-repair then forms the cluster again.
        bool isNeeded = await engine.WorksAsync(machine.Node) && !(engine is BrokerRepair broker && broker.ChangesVersion());
        if (isNeeded && await FindMissingPeerAsync(engine) is { } peer)
        {
            if (IsRequired)
            {
                throw new SetupException($"{engine.Unit.Title} does not work on {peer}; see quorate doctor");
            }

            machine.Host.Log(
                LogEvent.Progress, $"Action required: {engine.Unit.Title} was not restarted, because it does not work on {peer}. "
                + "Repeat this command when quorate doctor reports no lost redundancy.");
            return;
        }

        await (isNeeded ? instance.HandOverAsync() : Task.CompletedTask);

        await engine.Unit.StopAsync(machine);
        await AccountChanges.SeparateAsync(engine.Unit, machine);
        await engine.Unit.StartAsync(machine);
        if (isNeeded || IsRequired)
        {
            await Retry.UntilAsync(engine.Unit.Title, () => engine.WorksAsync(machine.Node), machine);
        }
    }

    private async Task<string?> FindMissingPeerAsync(IEngineRepair engine)
    {
        foreach (string peer in machine.Layout.PeersOf(engine.Unit))
        {
            try
            {
                await Retry.UntilAsync($"{engine.Unit.Title} on {peer}", () => engine.WorksAsync(peer), machine, PeersWait);
            }
            catch (SetupException)
            {
                return peer;
            }
        }

        return null;
    }
}
