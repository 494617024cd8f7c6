using System.Collections.Immutable;
using Quorate.Machine.Core.Layout;
using Quorate.Tests.Simulation.Engine;
using Quorate.Tests.Simulation.Failover;

namespace Quorate.Tests.Simulation.Repair;

/// <summary>A <see cref="DatabaseCluster"/> whose etcd has members, with the rules that a repair must keep.</summary>
internal sealed class RepairCluster
{
    /// <summary>From the check for a primary to the end of the slowest stop.</summary>
    private const int DecisionAgeMax = 25_000;

    private readonly Dictionary<RepairedServer, long> _hadEtcdAt = [];
    private readonly Dictionary<RepairedServer, long> _wasPrimaryAt = [];

    public RepairCluster(World world, bool watchesPrimary = false)
    {
        (World, WatchesPrimary) = (world, watchesPrimary);
        Engines = new(world, new Network(world), hasWitness: false);
        Servers = [.. Engines.Servers.Select((_, index) => new RepairedServer(this, index))];
        Members = new(Engines.Names.ToDictionary(name => name, _ => true), StringComparer.Ordinal);
        Record = new()
        {
            Name = "simulated", Authority = "", RmtabPassword = "", Servers = [.. Engines.Names], ServersWanted = Servers.Length,
            Secrets = new("", "", null, null), Members = [.. Engines.Names.Select(name => new Member(name, name, "", false))],
        };
        Engines.Etcd.HasQuorum = () => Servers.Any(EtcdWorks);
        Engines.Network.Topology = (from, to) => (ServerOf(from), ServerOf(to)) switch
        {
            ({ } one, { } other) => one == other || !(CutOff.Contains(one) || CutOff.Contains(other)),
            var (one, other) => (one ?? other) is { } client && EtcdWorks(client),
        };
        Servers.ToList().ForEach(server => server.StartRepair());
        Observe();
    }

    public World World { get; }

    public bool WatchesPrimary { get; }

    public bool IsMaintenance { get; set; }

    public int StopMillisecondsMax { get; set; } = 15_000;

    public DatabaseCluster Engines { get; }

    public ImmutableArray<RepairedServer> Servers { get; }

    public ClusterRecord Record { get; }

    /// <summary>The members of etcd, and whether each votes.</summary>
    public SortedDictionary<string, bool> Members { get; }

    public HashSet<RepairedServer> CutOff { get; } = [];

    /// <summary>The servers that a fault may have affected.</summary>
    public HashSet<RepairedServer> Disturbed { get; } = [];

    public bool IsRedundant => Servers.All(EtcdWorks) && Engines.Etcd.Keys.Synchronous.Length == 2
        && Engines.Primary is { } primary && Engines.Servers.Count(server => server.StreamsFrom(primary)) == 2;

    public bool Connects(RepairedServer one, RepairedServer other) =>
        one == other || !(other.Database.Machine.IsDead || CutOff.Contains(one) || CutOff.Contains(other));

    public bool EtcdWorks(RepairedServer server) =>
        Votes(server) && Servers.Count(other => Votes(other) && Connects(server, other)) > Members.Count(member => member.Value) / 2;

    public long MillisecondsWithoutEtcd(RepairedServer server) => World.Now - _hadEtcdAt.GetValueOrDefault(server);

    public void JudgeRepair(RepairedServer server, string unit, bool isStart)
    {
        if (!Disturbed.Contains(server) || (isStart && server.IsStoppedByHand && unit == EngineUnit.Database.Name))
        {
            World.Violate($"{unit} on {server.Name} is repaired, although it is healthy or an operator has stopped it");
        }
    }

    public void JudgeDiscardedDatabase(RepairedServer server)
    {
        Engines.Commits.RequireAllCommits(
            Engines.Servers.MaxBy(other => (other.HasData, other.LogTimeline, other.Log.Count))!,
                $"remains after the rebuild of {server.Name}");
        if (!_wasPrimaryAt.Any(seen => seen.Key != server && World.Now - seen.Value < DecisionAgeMax))
        {
            World.Violate($"{server.Name} discards its database while no other server is the primary");
        }
    }

    public void JudgeDiscardedMember(RepairedServer server)
    {
        if (Members.GetValueOrDefault(server.Name))
        {
            World.Violate($"{server.Name} discards the data of a member that still has a vote");
        }
    }

    private bool Votes(RepairedServer server) => server.EtcdResponds && Members.GetValueOrDefault(server.Name);

    private RepairedServer? ServerOf(Host host) => Servers
        .Where((server, index) => server.Database.Host == host || DatabaseCluster.ReplicaHosts[index] == host).FirstOrDefault();

    private void Observe()
    {
        Servers.Where(EtcdWorks).ToList().ForEach(server => _hadEtcdAt[server] = World.Now);
        Servers.Where(server => server.Database is { IsPrimary: true, IsRunning: true }).ToList()
            .ForEach(server => _wasPrimaryAt[server] = World.Now);
        World.After(500, null, Observe);
    }
}
