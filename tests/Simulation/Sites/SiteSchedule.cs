using Quorate.Contracts;
using Quorate.Quorum.Core;
using Quorate.Scheduler.Service.Api;
using Quorate.Tests.Simulation.Engine;

namespace Quorate.Tests.Simulation.Sites;

/// <summary>One schedule of whole machines: the cluster forms, suffers the steps of its plan, and must become whole again.</summary>
internal sealed class SiteSchedule
{
    private const int FormedWithin = 40_000;
    private const int SettledWithin = 180_000;
    private const int RestoreInterval = 2_000;

    private readonly World _world;
    private readonly Site _site;
    private readonly SiteOperator _operator;

    public SiteSchedule(World world, SitePlan plan)
    {
        world.Tell($"plan: {plan}");
        (_world, _site) = (world, new(world, plan));
        _operator = new(_site);
    }

    public Site Site => _site;

    public void Play()
    {
        Settle(FormedWithin, "the cluster does not form");
        if (_site.Plan is { HasDevices: true, RideThrough.Ticks: > 0, AgentFault: null })
        {
            RestartSwitch();
        }

        foreach (SiteStep step in _site.Plan.Steps.TakeWhile(_ => _world.Violations.Count == 0))
        {
            Take(step, _site.Machines[step.Machine]);
            _world.RunUntil(static () => false, step.PauseMilliseconds);
            if (_site.Plan.Acknowledges && _world.Violations.Count == 0)
            {
                _operator.Acknowledge();
            }
        }

        _site.DevicesHealAt = _world.Now + (SettledWithin / 3);
        Settle(SettledWithin, "long after everything healed");
    }

    /// <summary>A server whose device is miswired is cut off. If that refutes the device, it is cut off again.</summary>
    public void PlayMiswired()
    {
        Settle(FormedWithin, "the cluster does not form");
        Chance chance = _world.Chance;
        SiteMachine victim = _site.Servers[chance.Below(_site.Servers.Length)];
        SiteMachine? outlet = chance.PerThousand(700) ? null : _site.Machines.Remove(victim)[chance.Below(_site.Machines.Length - 1)];
        _world.RunUntil(_world.Now + RestoreInterval);
        _site.Wiring.Connect(victim, outlet);

        // If the peer's device fails too, a server of a pair cannot fence in turn.
        _site.Servers.First(server => server != victim)
            .Set(Disturbance.DeviceOutage, begins: _site.Pair is not null && chance.PerThousand(400));
        CutOff(chance.Between(6_000, 45_000));
        _site.Wiring.IsDistrusted = _site.Wiring.IsAlerted;
        if (_site.Wiring.IsDistrusted)
        {
            CutOff(15_000);
        }

        void CutOff(int milliseconds)
        {
            SiteStep cut = new(chance.OneOf([Disturbance.CableCut, Disturbance.CableCut, Disturbance.CarrierLoss]), 0, Begins: true, 0);
            Take(cut, victim);
            _world.RunUntil(static () => false, milliseconds);
            Take(cut with { Begins = false }, victim);
            _site.DevicesHealAt = _world.Now;
            _world.RunUntil(static () => false, 2 * RestoreInterval);
            outlet?.SwitchOn();
            Settle(SettledWithin, "long after the cut");
            _world.RunUntil(static () => false, RestoreInterval);
        }
    }

    /// <summary>All links fail, and return one by one. That excuses no stop and no fence.</summary>
    private void RestartSwitch()
    {
        Chance chance = _world.Chance;
        _world.RunUntil(_world.Now + RestoreInterval);
        _world.Tell($"step: the switch restarts");
        _site.Judge.ExcusesNothing = true;
        _site.Machines.ToList().ForEach(machine => machine.Set(Disturbance.CarrierLoss, begins: true));
        _world.RunUntil(_world.Now + chance.OneOf([chance.Between(3_000, 8_000), chance.Between(8_000, 25_000)]));
        foreach (SiteMachine machine in _site.Plan.ShutdownOrder.Select(index => _site.Machines[index]))
        {
            _world.Tell($"step: the link of {machine.Name} returns");
            machine.Set(Disturbance.CarrierLoss, begins: false);
            _world.RunUntil(_world.Now + chance.OneOf([0, chance.Between(0, 10_000)]));
        }

        Settle(FormedWithin, "after the switch has restarted");
        _world.RunUntil(_world.Now + RestoreInterval);
        _site.Judge.ExcusesNothing = false;
    }

    private void Take(SiteStep step, SiteMachine machine)
    {
        _world.Tell($"step: {step.Kind} of {machine.Name} {(step.Begins ? "begins" : "ends")}");
        _site.Judge.Observe();
        machine.Set(step.Kind, step.Begins);
        switch (step.Kind, step.Begins)
        {
            case (Disturbance.PowerLoss, true): machine.SwitchOff(Power.Failed); break;
            case (Disturbance.FailedStop, _): FailStop(machine, step.Begins); break;
            case (Disturbance.Maintenance, true): _operator.BeginMaintenance(); break;
            case (Disturbance.Maintenance, false): _operator.EndMaintenance(); break;
            case (Disturbance.Drain, true): _site.Commands.Drain(machine.Name); break;
            case (Disturbance.Drain, false): _site.Commands.Undrain(machine.Name); break;
            case (Disturbance.Shutdown, true): machine.ShutDown(); break;
            case (Disturbance.ShutdownOfAll, true): _operator.RestartAllBut(machine); break;
            case (Disturbance.Shutdown or Disturbance.ShutdownOfAll, false) when machine.Power == Power.ShutDown: machine.SwitchOn(); break;
            case (Disturbance.Fence, _):
                _site.Judge.AllowFence(machine, _site.Plan.Forces);
                _site.Commands.Fence(machine.Name, machine.Lease?.Incarnation, _site.Plan.Forces);
                break;
        }
    }

    /// <summary>The operator restarts a service that cannot be stopped until the fault ends or the machine boots.</summary>
    private void FailStop(SiteMachine machine, bool begins)
    {
        if (!begins)
        {
            _site.Cluster.Services.ToList().ForEach(service => machine.Node?.Hang(service, 0));
        }
        else if (machine.Node is { Running.Count: > 0 } node)
        {
            ServiceName service = node.Running.Keys.First();
            _site.Judge.AllowFence(machine, isForced: false);
            node.Hang(service, int.MaxValue);
            _site.Judge.AllowStop(service);
            _site.Commands.Send(service, ServiceCommands.Restart, null);
        }
    }

    public void Settle(int milliseconds, string violation)
    {
        for (long deadline = _world.Now + milliseconds; _world.Violations.Count == 0 && Unsettled() is { } problem;)
        {
            if (_world.Now > deadline)
            {
                _world.Violate($"{_site.Layout}: {violation}: {problem}");
            }

            _operator.Restore();
            _world.RunUntil(() => Unsettled() is null, RestoreInterval);
        }
    }

    private string? Unsettled() =>
        _site.Machines.FirstOrDefault(machine => !machine.IsUp || machine.IsStopping) is { } down ? $"{down.Name} is down: {down.Power}"
        : _site.Servers.FirstOrDefault(server => server.Service is { Broker.Works: false } || server.Postgres.IsUncompared()) is { } unready
            ? $"the broker or the database of {unready.Name} is not ready"
        : !_site.IsRedundant ? $"the database is {(_site.Database.Primary is null ? "down" : "not redundant")}"
        : _site.Cluster.Arbiter is not { IsMaintenance: false, IsTrusted: true, IsQuorate: true } ? "the cluster is not in operation"
        : _site.Servers.FirstOrDefault(server => !IsOnline(server)) is { } offline ? $"{offline.Name} is not online"
        : _site.Judge.IsPowerOffPending || _site.Servers.Any(server => server.IsBeingFenced) ? "a fence has not ended"
        : _site.Wiring is { IsAlertDue: true, IsAlerted: false } ? "a service has run twice, and no alert names the device"
        : _site.Cluster.Judge.Unsettled();

    /// <summary>Failsafe protects a node only once its set of replicas is stored.</summary>
    private bool IsOnline(SiteMachine server) =>
        server.Lease is { State: LeaseState.Live } lease && server.Node?.LeasedIncarnation == lease.Incarnation
        && (_site.Layout == Layout.Pair || server.Node.Failsafe.Promise is { IsConfirmed: true, Current.Ids.Length: 3 });
}
