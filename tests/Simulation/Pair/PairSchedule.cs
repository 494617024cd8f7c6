using Quorate.Machine.Core.Pair;
using Quorate.Tests.Simulation.Engine;

namespace Quorate.Tests.Simulation.Pair;

/// <summary>One schedule of a pair: it forms, suffers faults, heals, and must become redundant again (rule S17).</summary>
internal sealed class PairSchedule(World world)
{
    private const int FormedWithin = 30_000;
    private const int TakeoverMax = 8_000;
    private const int Rounds = 4;
    private const int FaultMax = 20_000;

    /// <summary>Shorter than Patroni's ttl, which Patroni itself assumes between an election and the promotion.</summary>
    private const int PatroniPauseMax = 9_000;
    private const int SettledWithin = 120_000;

    private readonly PairCluster _cluster = new(world, new Network(world));

    private Chance Chance => world.Chance;

    public void Play()
    {
        Await(() => _cluster.IsRedundant, FormedWithin, "the pair does not form");
        Action[] openings = [LoseOne, CutTheCable, BootTheStaleOne, PauseTheFencer, () => { }, () => { }];
        Chance.OneOf(openings)();
        _cluster.Network.Trouble = Chance.OneOf([0, 0, 30, 100]);
        for (int round = 0; round < Rounds && world.Violations.Count == 0; round++)
        {
            for (int faults = Chance.Between(1, 3); faults > 0; faults--)
            {
                world.After(Chance.Between(0, 8_000), null, Inject);
            }

            world.RunUntil(world.Now + Chance.Between(8_000, 30_000));
        }

        world.Tell($"no further faults begin");
        _cluster.Network.Trouble = 0;
        world.RunUntil(world.Now + (2 * FaultMax));
        _cluster.Machines.ToList().ForEach(machine => machine.Boot());
        long healedAt = world.Now;
        Await(() => _cluster.IsRedundant && _cluster.Judge.LastAcknowledgedAt > healedAt, SettledWithin, "the pair does not recover");
    }

    private void LoseOne()
    {
        PairServer victim = Chance.OneOf(_cluster.Machines);
        long lostAt = world.Now;
        victim.PowerOff("power loss");
        int delay = (int)victim.Peer.Fencing.Delay.GetValueOrDefault().TotalMilliseconds;

        // The model of Patroni has no watch, and loses up to one request timeout and one cycle.
        Await(() => _cluster.Judge.LastAcknowledgedAt > lostAt, TakeoverMax + delay + 2_600, "no commit after the loss of a server");
    }

    private void CutTheCable()
    {
        Cut(_cluster.Machines[0], isBothWays: true, 12_000, Links);
        world.RunUntil(world.Now + 7_000);
        if (!_cluster.Machines[0].IsRunning || _cluster.Machines[1].IsRunning)
        {
            world.Violate("the race does not end with only the first server running");
        }
    }

    private void BootTheStaleOne()
    {
        PairServer stale = Chance.OneOf(_cluster.Machines);
        long lostAt = world.Now;
        stale.PowerOff("power loss");
        Await(() => _cluster.Judge.LastAcknowledgedAt > lostAt, 30_000, "no commit after the loss of a server");
        stale.Peer.PowerOff("power loss");
        stale.Boot();
        world.RunUntil(world.Now + 15_000);
        stale.Peer.Boot();
    }

    /// <summary>The peer is switched on by hand, and is cut off when the fencer continues.</summary>
    private void PauseTheFencer()
    {
        PairServer fencer = Chance.OneOf(_cluster.Machines);
        void Interrupt()
        {
            fencer.Verified -= Interrupt;
            Pause(fencer.Process, 8_000);
            world.After(1, null, fencer.Peer.Boot);
            world.After(7_900, null, () => Cut(fencer, isBothWays: true, FaultMax, Links));
            world.After(7_900, null, () => LoseDevice(fencer, FaultMax));
        }

        fencer.Verified += Interrupt;
        fencer.Peer.PowerOff("power loss");
        world.RunUntil(world.Now + 35_000);
    }

    private void Inject()
    {
        PairServer machine = Chance.OneOf(_cluster.Machines);
        int duration = Chance.Between(200, FaultMax);
        switch (Chance.Below(13))
        {
            case 0 or 1: PowerOff(machine, duration); break;
            case 2: _cluster.Machines.ToList().ForEach(each => PowerOff(each, Chance.Between(200, FaultMax))); break;
            case 3: Cut(machine, Chance.PerThousand(700), duration, Links); break;
            case 4: Cut(machine, isBothWays: true, duration, [Chance.OneOf(Links)]); break;
            case 5: LoseDevice(machine, duration); break;
            case 6:
                LoseDevice(machine, duration);
                Cut(machine, isBothWays: true, Chance.Between(200, FaultMax), Links);
                break;
            case 7: Pause(machine.Process, duration); break;
            case 8: Pause(machine.Patroni?.Life, Math.Min(duration, PatroniPauseMax)); break;
            case 9 when machine.IsRunning && !machine.Process.IsDead:
                world.Tell($"{machine.Process} crashes");
                world.Kill(machine.Process);
                world.After(1_000, machine.Database.Machine, machine.StartProcess);
                break;
            case 10 when _cluster.IsRedundant && _cluster.Machines.All(each => each.Member.Serving is { Voters.Count: 2 }):
                world.Tell($"{machine.Name} loses the data of etcd");
                machine.Member.Group = null;
                break;
            case 11 when !machine.Peer.IsRunning: machine.Confirmation = Acknowledge(machine); break;
            default: Reboot(machine, duration); break;
        }
    }

    private static Func<PairServer, Host>[] Links =>
        [machine => machine.Database.Host, machine => machine.ReportHost, machine => machine.EtcdHost];

    /// <summary>An operator's statement holds only if it is used while the peer is still off.</summary>
    private PeerConfirmation Acknowledge(PairServer machine)
    {
        Withdraw();
        return PeerConfirmation.PoweredOff;

        void Withdraw() => world.After(1, null, () =>
        {
            machine.Confirmation = machine.Peer.IsRunning ? PeerConfirmation.None : machine.Confirmation;
            (machine.Confirmation == PeerConfirmation.None ? null : (Action)Withdraw)?.Invoke();
        });
    }

    private void Reboot(PairServer machine, int duration)
    {
        world.Tell($"{machine.Name} shuts down");
        (Life boot, long began) = (machine.Database.Machine, world.Now);
        Finish();

        void Finish() => world.After(100, boot, () =>
        {
            machine.Loop?.Leave();
            (machine.Loop is { HasLeft: true } || world.Now - began > 15_000 ? () => PowerOff(machine, duration / 4) : (Action)Finish)();
        });
    }

    private void PowerOff(PairServer machine, int duration)
    {
        machine.PowerOff($"for {duration} ms");
        world.After(duration, null, machine.Boot);
    }

    private void LoseDevice(PairServer machine, int duration)
    {
        world.Tell($"{machine.Name}: no fence device for {duration} ms");
        machine.ReachesDevice = false;
        world.After(duration, null, () => machine.ReachesDevice = true);
    }

    private void Pause(Life? life, int duration)
    {
        if (life is { IsPaused: false })
        {
            world.Tell($"{life}: stands still for {duration} ms");
            world.Pause(life);
            world.After(duration, null, () => world.Resume(life));
        }
    }

    private void Cut(PairServer machine, bool isBothWays, int duration, Func<PairServer, Host>[] links)
    {
        world.Tell($"{machine.Name}: {string.Join(", ", links.Select(link => link(machine)))} cut for {duration} ms");
        Set(isCut: true);
        world.After(duration, null, () => Set(isCut: false));

        void Set(bool isCut) => Array.ForEach(links, link =>
        {
            _cluster.Network.Cut(link(machine), link(machine.Peer), isCut);
            _cluster.Network.Cut(link(machine.Peer), link(machine), isCut && isBothWays);
        });
    }

    private void Await(Func<bool> isReached, int milliseconds, string violation)
    {
        for (long deadline = world.Now + milliseconds; world.Violations.Count == 0 && !isReached(); world.RunUntil(world.Now + 100))
        {
            if (world.Now > deadline)
            {
                world.Violate(violation);
            }
        }
    }
}
