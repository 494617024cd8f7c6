using System.Globalization;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Quorum.Core;
using Quorate.Quorum.Service;
using Quorate.Scheduler.Service.Api;
using Quorate.Tests.Simulation.Clones;
using Quorate.Tests.Simulation.Edits;
using Quorate.Tests.Simulation.Engine;
using Quorate.Tests.Simulation.Failsafe;
using Quorate.Tests.Simulation.Leasing;
using Quorate.Tests.Simulation.Nodes;
using Quorate.Tests.Simulation.Placing;

namespace Quorate.Tests.Simulation.Scenarios;

/// <summary>Faults and commands. The hosts are n1 to n3, q1 to q3 (quorum), s1 and s2 (scheduler), database and broker.</summary>
internal sealed class ScenarioSteps(SimulatedCluster cluster)
{
    private readonly World _world = cluster.World;
    private readonly Operator _operator = new(cluster);
    private Action? _restore;
    private int _beats;
    private int _renewals;
    private int _requests;

    private Editor Editor => cluster.Editor ?? throw new InvalidOperationException("this step needs the option edits");

    public void Run(string[] step)
    {
        switch (step)
        {
            case ["power-off", var node]: MachineOf(node).SwitchOff("power loss"); break;
            case ["power-on", var node]: MachineOf(node).SwitchOn(); break;
            case ["lose-disk", var node]: MachineOf(node).LoseDisk(); break;
            case ["shutdown", var node]: MachineOf(node).Guard?.Terminate(); break;
            case ["start-guard", var node]: MachineOf(node).StartGuard(); break;
            case ["kill-guard", var node]: MachineOf(node).Guard?.Die(); break;
            case ["kill-executor", var node]: MachineOf(node).Executor?.Kill(); break;
            case ["pause-executor", var node]: _world.Pause(MachineOf(node).Executor!.Life); break; // A settled node has one.
            case ["pause", var host]: _world.Pause(LifeOf(host)); break;
            case ["resume", var host]: _world.Resume(LifeOf(host)); break;
            case ["kill", .. var hosts]: Array.ForEach(hosts, host => _world.Kill(LifeOf(host))); break;
            case ["beat", var host]:
                _world.After(0, LifeOf(host), cluster.QuorumReplicas.Single(replica => replica.Life == LifeOf(host)).Tick);
                break;
            case ["start-replicas"]: cluster.StartReplicas(); break;
            case ["start-replicas", var ttl]: cluster.StartReplicas(NumberOf(ttl)); break;
            case ["apply", "ttl", var ttl, "ride-through", var time]: new TermChanges(cluster).Apply(NumberOf(ttl), NumberOf(time)); break;
            case ["rename", var service, var next]: Editor.Rename(ServiceName.Parse(service), ServiceName.Parse(next)); break;
            case ["move", var resource, var service]: Editor.Move(resource, ServiceName.Parse(service)); break;
            case ["replace", var host]: cluster.Installations[HostOf(host)] = new($"{host}b"); Restart(HostOf(host)); break;
            case ["downgrade", var host]: cluster.Installations[HostOf(host)].IsOldVersion = true; Restart(HostOf(host)); break;
            case ["forget-leases", var host]: cluster.Installations[HostOf(host)].Leases = []; Restart(HostOf(host)); break;
            case ["hurry-wall-clock", var host]: cluster.HurryClock(HostOf(host), step: 400, times: 25); break;
            case ["cut", var host, .. var others]: Cut(Peers(others), [HostOf(host)]); Cut([HostOf(host)], Peers(others)); break;
            case ["deafen", var host, .. var others]: Cut(Peers(others), [HostOf(host)]); break;
            case ["mute", var host, .. var others]: Cut([HostOf(host)], Peers(others)); break;
            case ["repeat-messages-after", var seconds]: cluster.Bus.RepeatAfter = 1000 * NumberOf(seconds); break;
            case ["heal"]: cluster.Network.HealAll(); break;
            case ["connect", var host, .. var others]: Connect(HostOf(host), Peers(others)); break;
            case ["no-node-was-lost"]: CheckRows(); break;
            case ["runs", var service]: CheckRuns(ServiceName.Parse(service)); break;
            case ["crash", var service, var node]: MachineOf(node).Crash(ServiceName.Parse(service)); break;
            case ["promotions", var fault, var node]: MachineOf(node).CloneAgent.Promotions = FaultOf(fault); break;
            case ["demotions", var fault, var node]: MachineOf(node).CloneAgent.Demotions = FaultOf(fault); break;
            case ["replication", "lags" or "works", var node]: MachineOf(node).CloneAgent.Lags = step[1] == "lags"; break;
            case ["starts", "fail" or "work", var node]: MachineOf(node).FailsStarts = step[1] == "fail"; break;
            case ["starts", "slow", var node]: MachineOf(node).StartDelay = 2_000; break;
            case ["stops", "fail" or "work", var node]:
                cluster.KnownServices.ToList().ForEach(service => MachineOf(node).Hang(service, step[1] == "fail" ? int.MaxValue : 0));
                break;
            case ["fence-devices", "fail", var node]: cluster.Break(new(node), 0); cluster.Break(new(node), 1); break;
            case ["fence-devices", "slow"]: cluster.FenceResponseDelay = 1_500; break;
            case ["fence-devices", "work"]: cluster.RepairDevices(); break;
            case ["commits-take", var milliseconds]: cluster.Store.FlushTime = NumberOf(milliseconds); break;
            case ["all-commits-take", var milliseconds]: cluster.Store.CommitTime = cluster.Store.FlushTime = NumberOf(milliseconds); break;
            case ["crash-before-flush-of", var rows]: cluster.Store.DoomedPrefix = rows; break;
            case ["crashes-take", var milliseconds]: cluster.Store.CrashDelay = NumberOf(milliseconds); break;
            case ["planning-takes", var milliseconds]: _world.PlanningTime = NumberOf(milliseconds); break;
            case ["end-lock-session"]: cluster.Store.EndSessions(work => work.Locks.Contains(Placing.EvaluationLock.Name)); break;
            case ["back-up"]: var backup = cluster.Store.Keep(); _restore = () => cluster.Store.Restore(backup); break;
            case ["restore"]: _restore?.Invoke(); break;
            case ["database-is", "trusted" or "distrusted"]: CheckTrust(step[1] == "trusted"); break;
            case ["count-commits"]: cluster.Store.Committing += CountCommit; break;
            case ["commits"]: _world.Note($"the replicas have committed {_beats} beats and {_renewals} renewals"); break;
            case ["accept"]: _operator.AcceptArbiter(); break;
            case ["maintenance", "on" or "off"]: SwitchMaintenance(step[1] == "on"); break;
            case ["ack", var node]:
                Send(new AcknowledgeFence { RequestId = NextId(), Node = new(node), Incarnation = Stored(node) });
                break;
            case ["drain", var node]: Send(new DrainNode { RequestId = NextId(), Node = new(node) }); break;
            case ["undrain", var node]: Send(new UndrainNode { RequestId = NextId(), Node = new(node) }); break;
            case ["no-lease-was-lost"]: CheckLeases(); break;
            case ["status"]: _world.Note(string.Join(", ", cluster.Services.Select(StatusOf))); break;
            case [var command, var service, .. var node] when ServiceCommands.IsKnown(command):
                _operator.Send(ServiceName.Parse(service), command, node is [var name] ? new NodeName(name) : null);
                break;
            default: throw new ArgumentException($"unknown step: {string.Join(' ', step)}", nameof(step));
        }
    }

    private static int NumberOf(string word) => int.Parse(word, CultureInfo.InvariantCulture);

    private static AgentFault FaultOf(string word) => Enum.Parse<AgentFault>(word, ignoreCase: true);

    private static Host HostOf(string name) => Enum.Parse<Host>(name, ignoreCase: true);

    /// <summary>The hosts after a word such as "from"; all hosts if there are none.</summary>
    private IEnumerable<Host> Peers(string[] words) => words is [_, .. var hosts] ? hosts.Select(HostOf) : cluster.Hosts;

    private void Restart(Host host)
    {
        _world.Kill(LifeOf($"{host}"));
        cluster.StartReplicas();
    }

    private void CheckLeases()
    {
        foreach (NodeMachine machine in cluster.Machines.Where(machine => machine.LeasedIncarnation?.Value != $"{machine.Name}-1"))
        {
            _world.Violate($"{machine.Name} has lost its lease");
        }
    }

    private void CountCommit(Transaction transaction, string key, object? before, object after) =>
        (_beats, _renewals) = (_beats + (after is StateRow ? 1 : 0), _renewals + (after is NodeLeases ? 1 : 0));

    private void CheckTrust(bool isExpected)
    {
        if (cluster.Arbiter.IsTrusted != isExpected)
        {
            _world.Violate(isExpected ? "a database that lost no acknowledged commit is distrusted" : "a loss of commits is not detected");
        }
    }

    private void CheckRows()
    {
        foreach (NodeMachine machine in cluster.Machines)
        {
            if (cluster.Store.Peek<NodeLeases>(NodeLeases.KeyOf(machine.Name))?.Current?.State is LeaseState.Lost or LeaseState.Fenced)
            {
                _world.Violate($"{machine.Name} is healthy, and is stored as lost");
            }
        }
    }

    private void CheckRuns(ServiceName service)
    {
        if (!cluster.Machines.Any(machine => machine.Running.ContainsKey(service)))
        {
            _world.Violate($"{service} does not run yet");
        }
    }

    private void Connect(Host host, IEnumerable<Host> others) => others.ToList().ForEach(other =>
    {
        cluster.Network.Cut(host, other, isCut: false);
        cluster.Network.Cut(other, host, isCut: false);
    });

    private NodeMachine MachineOf(string node) => cluster.MachineOf(new NodeName(node));

    private Life LifeOf(string host) => cluster.Machines.Select(machine => machine.Life)
        .Concat(cluster.QuorumReplicas.Select(replica => replica.Life)).Concat(cluster.Schedulers.Select(replica => replica.Life))
        .Single(life => life.Host == HostOf(host));

    private Incarnation Stored(string node) => cluster.Store.Peek<NodeLeases>(NodeLeases.KeyOf(new(node)))?.Current?.Incarnation ?? default;

    private string NextId() => $"step{++_requests}";

    private void Send(object command) => cluster.Bus.Publish(Host.Operator, new Envelope("quorum", command));

    private void Cut(IEnumerable<Host> senders, IEnumerable<Host> receivers) =>
        senders.ToList().ForEach(from => receivers.ToList().ForEach(to => cluster.Network.Cut(from, to, isCut: true)));

    /// <summary>Writes what the consumer of this command would.</summary>
    private void SwitchMaintenance(bool isOn)
    {
        Life life = new("operator", Host.Operator);
        _world.Begin(life, async () =>
        {
            using Transaction work = cluster.Store.Begin(life);
            StateRow row = await work.LockAsync<StateRow>(LeaseTable.StateKey) ?? StateRow.New;
            long change = row.State.MaintenanceChange + 1;
            work.Write(LeaseTable.StateKey, row with { State = row.State with { IsMaintenance = isOn, MaintenanceChange = change } });
            await work.CommitAsync();
        });
    }

    private string StatusOf(ServiceName service) => cluster.Store.Peek<ServiceRow>(ServiceRow.KeyOf(service))?.Record is { } record
        ? $"{service} {record.State} {record.Owner}".TrimEnd()
        : $"{service} is unknown";
}
