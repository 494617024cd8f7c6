using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Model.Clones;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core.Health;
using Quorate.Scheduler.Service.Api;
using Quorate.Tests.Simulation.Clones;
using Quorate.Tests.Simulation.Engine;
using Quorate.Tests.Simulation.Nodes;

namespace Quorate.Tests.Simulation.Honesty;

/// <summary>A daemon is broken on some nodes, an operator gives a command that waits, and later the daemon is repaired.</summary>
internal sealed class HonestySchedule
{
    private const int Ttl = 10_000;
    private const int RecoveryMax = 600_000;

    private readonly World _world;
    private readonly SimulatedCluster _cluster;
    private readonly Operator _operator;
    private readonly ClusterReport _report;
    private readonly HonestyJudge _judge;

    public HonestySchedule(World world)
    {
        var configuration = CloneConfiguration.WithDependents(world, RandomConfiguration.Of(world.Chance, hasDevices: false));
        (_world, _cluster) = (world, new(world, new(configuration, IsSelfFencing: true, Ttl, QuorumReplicas: 2)));
        (_operator, _report) = (new(_cluster), new(_cluster));
        _judge = new(_cluster, _report);
    }

    public void Play()
    {
        _cluster.Machines.ToList().ForEach(machine => machine.CloneAgent.ScoreMin = 100);
        _cluster.Start();
        Require(_world.RunUntil(AllWork, RecoveryMax), "the services never work");
        _judge.Watch();
        string command = _world.Chance.OneOf(["drain", "drill", "rolling restart"]);
        Command(command, hasFault: _world.Chance.PerThousand(800) && Break(command));
        _world.RunUntil(() => false, _judge.Broken().Length > 0 || _cluster.Machines[0].CloneAgent.Lags ? HonestyJudge.Grace + 10_000 : 0);
        foreach (NodeMachine machine in _cluster.Machines)
        {
            machine.Faults.Clear();
            machine.CloneAgent.Heal();
        }

        // Most operators do not wait until a delayed recovery is due.
        foreach (ServiceName service in _world.Chance.PerThousand(950) ? _judge.Broken() : [])
        {
            _operator.Send(service, ServiceCommands.Disable, null);
        }

        _judge.Begin();
        for (long end = _world.Now + RecoveryMax; _world.Violations.Count == 0 && (!AllWork() || _judge.HasOpenAlert);)
        {
            _operator.WantAllStarted();
            _world.RunUntil(_world.Now + 1_000);
            Require(_world.Now < end, "long after the repair, a service does not work or an alert is open");
        }
    }

    private bool AllWork() => _judge.Broken().Length == 0 && _report.Status().Services.All(MoveWatch.Works);

    /// <summary>Chooses a service that the command is likely to restart. False if no node has got a fault.</summary>
    private bool Break(string command)
    {
        ServiceDefinition victim = _world.Chance.OneOf([.. _cluster.Configuration.Services.Where(service => command switch
        {
            "drain" => service.InClone is null,
            "drill" => service is { InClone: null, Hosts.IsEmpty: true },
            _ => service is not { InClone: null, Hosts.IsEmpty: true },
        })]);
        DaemonFault fault = _world.Chance.OneOf([DaemonFault.Dies, DaemonFault.Dies, DaemonFault.Hangs, DaemonFault.Refuses]);
        foreach (NodeMachine machine in _cluster.Machines)
        {
            ServiceName service = victim.InClone is { } clone ? CloneMember.InstanceOf(clone.Name, machine.Name) : victim.Name;
            machine.CloneAgent.Lags = victim.InClone is { IsRole: true };
            machine.Faults[service] = !machine.CloneAgent.Lags && _world.Chance.PerThousand(700) ? fault : default;
            _world.Tell($"{machine.Name}: {service} gets the fault {machine.Faults[service]}");
        }

        return _cluster.Machines.Any(machine => machine.CloneAgent.Lags || machine.Faults.ContainsValue(fault));
    }

    private void Command(string name, bool hasFault)
    {
        WaitingCommands commands = new(_cluster, _operator, _report);
        ServiceView web = _report.Status().Services.First(service => service.Name.Name == "web");
        ServiceName clone = new($"clone:{_cluster.Configuration.Services.Select(one => one.InClone?.Name).Max(StringComparer.Ordinal)}");
        NodeName other = _world.Chance.OneOf([.. _cluster.Machines.Select(machine => machine.Name).Where(node => node != web.Owner)]);
        _judge.Drained = name == "drain" ? _world.Chance.OneOf([web.Owner, web.Owner, other]) : null;
        string? Run() => _judge.Drained is { } node ? commands.Drain(node)
            : name == "drill" ? commands.Drill(web.Name, other) : commands.RestartRolling(clone);
        for (int attempt = 1; attempt <= 2; attempt++)
        {
            string? failure = Run();
            ServiceName[] broken = _judge.Broken();
            _world.Tell($"{name} {(failure is null ? "succeeds" : "fails")}: {failure}");
            Require(failure is not null || broken.Length == 0, $"false success: after the {name}, {string.Join(", ", broken)} is down");
            Require(failure is null || hasFault, $"false failure of the {name}: {failure}");
            Require(broken.Count(service => service.Type == CloneMember.CloneType) <= 1, $"the {name} has broken several instances");
            if (failure is null || name == "drill")
            {
                break;
            }

            // An operator who reads a failure often just tries again.
            _world.RunUntil(_world.Now + _world.Chance.Between(0, 10_000));
        }
    }

    private void Require(bool isTrue, string violation)
    {
        if (!isTrue)
        {
            _world.Violate(violation);
        }
    }
}
