using Quorate.Tests.Simulation.Engine;

namespace Quorate.Tests.Simulation.Repair;

/// <summary>One server's engines break, further faults hit the repair, and the three must become redundant without an operator.</summary>
internal sealed class RepairSchedule(World world)
{
    private const int FaultsWithin = 120_000;
    private const int FaultMax = 120_000;
    private const int RepairedWithin = 1_200_000;

    private readonly RepairCluster _cluster = new(world);

    public void Play()
    {
        Await(() => _cluster.IsRedundant, 30_000, "the cluster does not form");
        RepairedServer victim = world.Chance.OneOf(_cluster.Servers);
        _cluster.Disturbed.Add(victim);
        (string Name, Action<RepairedServer> Play)[] openings =
        [
            ("damaged database", DamageDatabase), ("damaged etcd member", server => server.IsEtcdDamaged = true),
            ("hung database", server => server.HangDatabase()), ("stop by hand", StopByHand), ("shutdown in turn", ShutDownInTurn),
        ];
        (string name, Action<RepairedServer> play) = world.Chance.OneOf(openings);
        world.Tell($"{victim.Name}: {name}");
        play(victim);
        for (int faults = world.Chance.Below(4); faults > 0; faults--)
        {
            world.After(world.Chance.Below(FaultsWithin), null, Inject);
        }

        world.RunUntil(world.Now + FaultsWithin + FaultMax);
        Await(() => _cluster.IsRedundant, RepairedWithin, "the engines are not repaired");
        _cluster.Engines.Commits.RequireAllCommits(_cluster.Engines.Primary!, "is the primary");
    }

    private static void DamageDatabase(RepairedServer server)
    {
        server.Database.IsDamaged = true;
        server.HangDatabase();
    }

    private void StopByHand(RepairedServer server)
    {
        server.StopDatabase();
        server.IsStoppedByHand = true;
        world.After(FaultMax, server.Database.Machine, () =>
        {
            server.IsStoppedByHand = false;
            server.StartDatabase();
        });
    }

    /// <summary>The primary is the last, and returns late. The victim's database may not survive.</summary>
    private void ShutDownInTurn(RepairedServer victim)
    {
        _cluster.Disturbed.UnionWith(_cluster.Servers);
        RepairedServer[] order = [.. _cluster.Servers.OrderBy(server => server.Database.IsPrimary)];
        foreach (RepairedServer server in order)
        {
            server.StopDatabase();
            world.RunUntil(world.Now + 5_000);
            PowerOff(server, server == order[^1] ? 2 * FaultMax : 20_000);
        }

        victim.Database.IsDamaged = world.Chance.PerThousand(500);
    }

    private void Inject()
    {
        RepairedServer server = world.Chance.OneOf(_cluster.Servers);
        int duration = world.Chance.Between(1_000, FaultMax);
        _cluster.Disturbed.UnionWith(_cluster.Servers);
        switch (world.Chance.Below(5))
        {
            case 0:
                PowerOff(server, duration);
                break;
            case 1:
                world.Tell($"{server.Name}: cut off for {duration} ms");
                _cluster.CutOff.Add(server);
                world.After(duration, null, () => _cluster.CutOff.Remove(server));
                break;
            case 2:
                world.Tell($"{server.Name}: little disk space for {duration} ms");
                server.IsDiskFull = true;
                world.After(duration, null, () => server.IsDiskFull = false);
                break;
            case 3:
                world.Tell($"{server.Name}: hung database");
                server.HangDatabase();
                break;
            default:
                world.Tell($"{server.Process} restarts");
                server.StartRepair();
                break;
        }
    }

    private void PowerOff(RepairedServer server, int duration)
    {
        if (!server.Database.Machine.IsDead)
        {
            world.Tell($"{server.Name}: off for {duration} ms");
            world.Kill(server.Database.Machine);
            world.After(duration, null, server.Boot);
        }
    }

    private void Await(Func<bool> isReached, int milliseconds, string violation)
    {
        if (!world.RunUntil(isReached, milliseconds))
        {
            world.Violate(violation);
        }
    }
}
