using Quorate.Tests.Simulation.Engine;
using Quorate.Tests.Simulation.Failover;

namespace Quorate.Tests.Simulation.Repair;

/// <summary>A fault leaves every machine alive. The primary must move exactly if neither other server can use it.</summary>
internal sealed class PartialSchedule(World world)
{
    private const int ReplacedWithin = 30_000;
    private const int FaultTime = 60_000;
    private const int RepairedWithin = 600_000;

    private readonly RepairCluster _cluster = new(world, watchesPrimary: true) { StopMillisecondsMax = 2_000 };

    private PostgresServer Primary => _cluster.Engines.Primary!;

    private PostgresServer[] Standbys => [.. _cluster.Engines.Servers.Remove(Primary)];

    public void Play()
    {
        Await(() => _cluster.IsRedundant, ReplacedWithin, "the cluster does not form");
        world.RunUntil(world.Now + world.Chance.Between(1_000, 10_000));
        _cluster.Disturbed.UnionWith(_cluster.Servers);
        world.Chance.OneOf<Action>([ClosePort, ClosePort, ClosePortAmidFaults, CloseInMaintenance, BlockOnePath, SlowDown])();
        Heal();
        Await(() => _cluster.IsRedundant, RepairedWithin, "the engines are not repaired");
        _cluster.Engines.Commits.RequireAllCommits(Primary, "is the primary");
    }

    private void Close(PostgresServer server, params IEnumerable<PostgresServer> clients)
    {
        server.Refused.UnionWith(clients);
        server.KeepsConnections = world.Chance.PerThousand(400);
        world.Tell($"{server.Name} drops {(server.KeepsConnections ? "new" : "all")} connections to its port from {server.Refused.Count}");
    }

    private void Heal() => _cluster.Engines.Servers.ToList().ForEach(server => server.Refused.Clear());

    private void ClosePort()
    {
        PostgresServer first = Primary;
        Close(first, Standbys);
        Await(() => Primary != first && Primary.CanCommit(_cluster.Engines.Servers), ReplacedWithin, "an unusable primary stays");
        Heal();
        Await(() => _cluster.IsRedundant, RepairedWithin / 2, "the former primary does not return");
        Close(Primary, Standbys);
        RequireSamePrimary("twice in ten minutes");
    }

    /// <summary>The standbys are cut off at different times, so that only one has every commit. Only the commits are judged.</summary>
    private void ClosePortAmidFaults()
    {
        PostgresServer first = Primary;
        PostgresServer[] standbys = world.Chance.PerThousand(500) ? Standbys : [.. Standbys.Reverse()];
        Close(first, standbys[0]);
        world.RunUntil(world.Now + world.Chance.Between(0, 8_000));
        Close(first, standbys[1]);
        world.RunUntil(world.Now + world.Chance.Between(3_000, 16_000));
        RepairedServer victim = world.Chance.OneOf(_cluster.Servers);
        world.Chance.OneOf<Action>([Heal, victim.StartRepair, () => PowerCycle(victim), static () => { }])();
        world.RunUntil(world.Now + FaultTime);
    }

    private void PowerCycle(RepairedServer server)
    {
        world.Tell($"{server.Name} loses power");
        world.Kill(server.Database.Machine);
        world.After(world.Chance.Between(1_000, 30_000), null, server.Boot);
    }

    private void CloseInMaintenance()
    {
        _cluster.IsMaintenance = true;
        Close(Primary, Standbys);
        RequireSamePrimary("in maintenance");
    }

    private void BlockOnePath()
    {
        PostgresServer server = world.Chance.OneOf(_cluster.Engines.Servers);
        Close(server, world.Chance.OneOf(_cluster.Engines.Servers.Remove(server)));
        RequireSamePrimary("for a fault between two servers");
    }

    /// <summary>As beside dd: for seconds at a time, no login ends.</summary>
    private void SlowDown()
    {
        RepairedServer server = _cluster.Servers.Single(each => each.Database == Primary);
        world.Tell($"{server.Name} is slow");
        for (int at = 0; at < FaultTime - 10_000; at += world.Chance.Between(500, 8_000))
        {
            int login = world.Chance.OneOf([0, 1_500, 3_000, 6_000]);
            world.After(at, null, () => server.LoginMilliseconds = login);
        }

        RequireSamePrimary("because it is slow");
        server.LoginMilliseconds = 0;
    }

    private void RequireSamePrimary(string occasion)
    {
        PostgresServer first = Primary;
        if (world.RunUntil(() => Primary != first || first.IsStopped, FaultTime))
        {
            world.Violate($"the primary is given up {occasion}");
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
