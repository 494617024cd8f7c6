using Quorate.Contracts;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Service.Api;
using Quorate.Tests.Simulation.Engine;
using Quorate.Tests.Simulation.Nodes;
using Quorate.Tests.Simulation.Placing;

namespace Quorate.Tests.Simulation.Successors;

/// <summary>Loses the owner of a service during commands, edits and outages, while its successor fails too.</summary>
internal sealed class TakeoverFaults(SimulatedCluster cluster, Faults faults, Operator @operator)
{
    private const int PreparedWithin = 40_000;
    private const int OutageMax = 12_000;

    /// <summary>The margin, two runs of a fence agent, the start agents, and half a second.</summary>
    private const int TakeoverBeyondTtl = 200 + 1_200 + 600 + 500;

    private static readonly string[] Commands =
        [ServiceCommands.Disable, ServiceCommands.Stop, ServiceCommands.Restart, ServiceCommands.Relocate, ServiceCommands.Freeze];

    private readonly World _world = cluster.World;

    /// <summary>With many other faults, few services keep a successor.</summary>
    private readonly int _othersPerThousand = cluster.World.Chance.OneOf([0, 100, 300, 1_000]);

    private long _quietUntil;

    private Chance Chance => _world.Chance;

    /// <summary>Waits for the successors. In one schedule of three, a machine then fails while every store and disk hangs.</summary>
    public void PlayCalmTakeover()
    {
        Await(() => cluster.Judge.Unsettled() is null && cluster.Machines.All(HasReplicaSet), PreparedWithin, "the cluster does not form");
        _world.RunUntil(static () => false, cluster.Ttl);
        if (!Chance.PerThousand(333) || AnyPrepared() is not { Owner: { } owner, Successor: { } successor } record
            || _world.Violations.Count > 0)
        {
            return;
        }

        int allowed = cluster.Ttl + TakeoverBeyondTtl + (int)cluster.Configuration.Fencing.PostFailDelay.TotalMilliseconds;
        int before = Chance.OneOf([0, Chance.Between(0, 3 * cluster.Ttl)]);
        StallEverything(before + allowed);
        _world.RunUntil(static () => false, before);
        cluster.MachineOf(owner).SwitchOff("power loss");
        Await(() => cluster.MachineOf(successor.Node).Running.ContainsKey(record.Name), allowed, $"{record.Name} is taken over late");
        cluster.SwitchOnLater(cluster.MachineOf(owner));
        Await(() => cluster.Judge.Unsettled() is null && cluster.Machines.All(HasReplicaSet), 3 * PreparedWithin, "after a takeover");
        _world.RunUntil(static () => false, 2 * cluster.Ttl);
    }

    /// <summary>Some successors fail while they take their starts.</summary>
    public void DisturbTakeoversUntil(long end) => cluster.SuccessorJudge.Taken += node =>
    {
        if (_world.Now < end && Chance.PerThousand(300))
        {
            NodeMachine successor = cluster.MachineOf(node);
            successor.DiskHangsUntil = _world.Now + cluster.Ttl;
            Maybe(1_000, cluster.Ttl / 4, () => Disturb(successor, cluster.Ttl, kinds: Chance.OneOf([2, 5])));
        }
    };

    public Action Beside(Action others) => () =>
    {
        if (Chance.PerThousand(_othersPerThousand))
        {
            others();
        }

        if (_world.Now >= _quietUntil && AnyPrepared() is { Owner: { } owner, Successor: { } successor } record)
        {
            _quietUntil = _world.Now + Chance.Between(0, OutageMax);
            Inject(record.Name, cluster.MachineOf(owner), cluster.MachineOf(successor.Node));
        }
    };

    private static bool HasReplicaSet(NodeMachine machine) => machine.LeasedIncarnation is { } leased && machine.Failsafe.Of == leased
        && machine.Failsafe.Promise is { IsConfirmed: true, Current.Ids.Length: 3 };

    private void Await(Func<bool> isReached, int milliseconds, string violation)
    {
        if (!_world.RunUntil(isReached, milliseconds))
        {
            _world.Violate($"{violation}: {cluster.Judge.Unsettled()}");
        }
    }

    private ServiceRecord? AnyPrepared() => cluster.Services.Select(name => cluster.Store.Peek<ServiceRow>(ServiceRow.KeyOf(name))?.Record)
        .Where(record => record is { Successor.IsPrepared: true }).ToList() is [_, ..] prepared ? Chance.OneOf(prepared) : null;

    /// <summary>Each part happens at its own time around the loss, or not at all.</summary>
    private void Inject(ServiceName service, NodeMachine owner, NodeMachine successor)
    {
        int duration = Chance.Between(cluster.Ttl, OutageMax);
        if (Chance.PerThousand(120))
        {
            LoseWithLease(successor, OutageMax);
            _world.After(OutageMax / 2, null, () => Lose(owner, duration));
            return;
        }

        Maybe(850, cluster.Ttl / 4, () => Lose(owner, duration));
        Maybe(600, 2 * cluster.Ttl, () => @operator.Send(service, Chance.OneOf(Commands), null));
        Maybe(100, 2 * cluster.Ttl, @operator.Command);
        Maybe(400, 2 * cluster.Ttl, () => cluster.Editor?.Inject());
        Maybe(400, 2 * cluster.Ttl, () => StallEverything(duration));
        Maybe(300, cluster.Ttl, () => faults.Cut(successor.Host, Host.Broker, way: 0, duration));
        Maybe(400, 3 * cluster.Ttl, () => Disturb(successor, duration));
        Maybe(200, duration, () => Disturb(successor, duration));
    }

    private void Maybe(int perThousand, int within, Action act)
    {
        if (Chance.PerThousand(perThousand))
        {
            _world.After(Chance.Between(0, within), null, act);
        }
    }

    private void Lose(NodeMachine machine, int duration)
    {
        switch (Chance.Below(5))
        {
            case 0 or 1:
                machine.SwitchOff("power loss");
                _world.After(Chance.Between(100, OutageMax), null, machine.SwitchOn);
                break;
            case 2 or 3:
                _world.Tell($"{machine.Name}: cut off, and its stops hang, for {duration} ms");
                cluster.Hosts.ToList().ForEach(other => faults.Cut(machine.Host, other, way: 0, duration));
                faults.Hang(machine, duration);
                break;
            default:
                Host replica = Chance.OneOf(cluster.QuorumHosts);
                _world.Tell($"{machine.Name}: does not reach {replica} for {duration} ms");
                faults.Cut(machine.Host, replica, way: 0, duration);
                faults.Cut(machine.Host, Host.Broker, way: 0, duration);
                break;
        }
    }

    /// <summary>The first two kinds kill a process.</summary>
    private void Disturb(NodeMachine successor, int duration, int kinds = 5)
    {
        switch (Chance.Below(kinds), successor)
        {
            case (0, { Executor: { Life.IsDead: false } executor }):
                _world.Tell($"{executor.Life}: killed");
                executor.Kill();
                break;
            case (1, { IsOn: true, Guard: { Life.IsDead: false } guard }):
                guard.Die();
                successor.StartGuard();
                break;
            case (2, { Executor: { Life.IsDead: false } executor }):
                faults.Pause(executor.Life);
                break;
            case (3, _):
                LoseWithLease(successor, duration);
                break;
            default:
                Lose(successor, duration);
                break;
        }
    }

    /// <summary>It is lost, its lease is still extended, and it cannot be fenced.</summary>
    private void LoseWithLease(NodeMachine successor, int duration)
    {
        Host alone = Chance.OneOf(cluster.QuorumHosts);
        _world.Tell($"{alone} alone reaches the database, and not {successor.Name}, whose devices fail");
        cluster.Break(successor.Name, 0);
        cluster.Break(successor.Name, 1);
        _world.After(duration, null, cluster.RepairDevices);
        faults.Cut(successor.Host, alone, way: 0, duration);
        faults.Cut(successor.Host, Host.Broker, way: 0, duration);
        cluster.QuorumHosts.Remove(alone).ToList().ForEach(other => faults.Cut(other, Host.Database, way: 0, duration));
    }

    private void StallEverything(int duration)
    {
        _world.Tell($"the database, the broker and all disks hang for {duration} ms");
        cluster.Store.FrozenUntil = _world.Now + duration;
        cluster.Network.TakeDown(Host.Broker, true);
        _world.After(duration, null, () => cluster.Network.TakeDown(Host.Broker, false));
        cluster.Installations.Values.ToList().ForEach(replica => replica.DiskHangsUntil = _world.Now + duration);
        cluster.Machines.ToList().ForEach(machine => machine.DiskHangsUntil = _world.Now + duration);
    }
}
