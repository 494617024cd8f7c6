using Quorate.Tests.Simulation.Engine;

namespace Quorate.Tests.Simulation.Failover;

/// <summary>One schedule of the database servers: they form a cluster, suffer faults, heal, and must commit again.</summary>
/// <remarks>Pauses are shorter than Patroni's ttl, which Patroni itself assumes between an election and the promotion.</remarks>
internal sealed class FailoverSchedule(World world, bool hasWitness)
{
    private const int FormedAt = 5_000;
    private const int TakeoverMax = 5_500;
    private const int Rounds = 4;
    private const int FaultMax = 9_000;
    private const int SettledWithin = 40_000;

    private readonly DatabaseCluster _cluster = new(world, new Network(world), hasWitness);

    private Chance Chance => world.Chance;

    public void Play()
    {
        world.RunUntil(FormedAt);
        if (Chance.PerThousand(200))
        {
            PowerOff(_cluster.Servers[0], TakeoverMax);
            world.RunUntil(FormedAt + TakeoverMax - 1);
            Require(_cluster.Commits.LastAcknowledgedAt > FormedAt + 1, $"no commit within {TakeoverMax} ms after the primary's loss");
        }
        else if (Chance.PerThousand(300))
        {
            DivideDuringACycle();
        }

        Disturb(Chance.OneOf([0, 0, 30, 150]), Chance.OneOf([0, 50, 250]));
        for (int round = 0; round < Rounds && world.Violations.Count == 0; round++)
        {
            for (int faults = Chance.Between(1, 3); faults > 0; faults--)
            {
                world.After(Chance.Between(0, 3_000), null, Inject);
            }

            world.RunUntil(world.Now + Chance.Between(4_000, 16_000));
        }

        world.Tell($"no further faults begin");
        Disturb(0, 0);
        long healedAt = world.Now + FaultMax;
        while (world.Violations.Count == 0 && _cluster.Commits.LastAcknowledgedAt < healedAt && world.Now < healedAt + SettledWithin)
        {
            world.RunUntil(world.Now + 500);
        }

        Require(world.Violations.Count > 0 || _cluster.Commits.LastAcknowledgedAt >= healedAt, "no commit long after everything healed");
    }

    private void Disturb(int messagesPerThousand, int stallsPerThousand)
    {
        _cluster.Network.Trouble = messagesPerThousand;
        Array.ForEach(_cluster.Patronis, patroni => patroni?.Stalls = stallsPerThousand);
    }

    private void Inject()
    {
        PostgresServer primary = _cluster.Primary ?? _cluster.Servers[0];
        PostgresServer standby = Chance.OneOf([.. _cluster.Servers.Where(server => server != primary)]);
        PostgresServer third = hasWitness ? Chance.OneOf([standby, _cluster.Machines[2]]) : standby;
        int duration = Chance.Between(200, FaultMax);
        switch (Chance.Below(13))
        {
            case 0: PowerOff(Chance.OneOf([primary, primary, third]), Chance.OneOf([duration, 3 * duration])); break;
            case 1: Pause(_cluster.Patronis[Chance.Below(3)]?.Life, duration); break;
            case 2: Cut(primary.Host, [.. Enum.GetValues<Host>().Where(host => host != primary.Host)], duration); break;
            case 3: Cut(primary.Host, DatabaseCluster.ReplicaHosts, duration); break;
            case 4: Cut(primary.Host, [Chance.OneOf(DatabaseCluster.ReplicaHosts)], duration); break;
            case 5: Cut(primary.Host, [standby.Host], duration); break;
            case 6: Cut(Chance.OneOf(_cluster.Servers).Host, [Host.Etcd], duration); break;
            case 7: _cluster.Etcd.ElectsUntil = world.Now + Chance.Between(500, 2_000); break;
            case 8: Cut(Chance.OneOf(DatabaseCluster.ReplicaHosts), [.. _cluster.Servers.Select(server => server.Host)], duration); break;
            case 9:
                // Two replicas miss a failover, and still wait for the former primary.
                _cluster.Servers.ToList().ForEach(server => Cut(server.Host, [Host.Q1, Host.Q2], 3 * FaultMax));
                PowerOff(primary, duration);
                break;
            default: Divide(primary, standby, duration); break;
        }
    }

    /// <summary>The primary keeps etcd and one standby, so it can still commit while the other standby is elected.</summary>
    private void Divide(PostgresServer primary, PostgresServer standby, int duration)
    {
        Cut(standby.Host, [.. _cluster.Servers.Where(other => other != standby).Select(other => other.Host)], FaultMax);
        world.After(Chance.Between(500, 3_000), null, () => Cut(primary.Host, DatabaseCluster.ReplicaHosts, duration));
    }

    /// <summary>Holds the leader's Patroni in the middle of the cycle in which it would drop the standby.</summary>
    private void DivideDuringACycle()
    {
        PostgresServer primary = _cluster.Servers[0];
        Divide(primary, _cluster.Servers[1], FaultMax);
        _cluster.Patronis[0]?.Stalls = 700;
        world.RunUntil(world.Now + FaultMax);
    }

    private void PowerOff(PostgresServer server, int duration)
    {
        if (!server.Machine.IsDead)
        {
            world.Tell($"{server.Name}: power off for {duration} ms");
            world.Kill(server.Machine);
            _cluster.Etcd.ElectsUntil = world.Now + Chance.Between(0, 1_000);
            world.After(duration, null, () => _cluster.Boot(_cluster.Machines.IndexOf(server)));
        }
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

    private void Cut(Host host, IReadOnlyList<Host> others, int duration)
    {
        world.Tell($"{host}: cut off from {string.Join(", ", others)} for {duration} ms");
        Set(isCut: true);
        world.After(duration, null, () => Set(isCut: false));

        void Set(bool isCut) => others.ToList().ForEach(other => _cluster.Network.Cut(host, other, isCut));
    }

    private void Require(bool isTrue, string violation)
    {
        if (!isTrue)
        {
            world.Violate(violation);
        }
    }
}
