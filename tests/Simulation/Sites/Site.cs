using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Machine.Core.Pair;
using Quorate.Model.Fencing;
using Quorate.Tests.Simulation.Engine;
using Quorate.Tests.Simulation.Failover;
using Quorate.Tests.Simulation.Pair;
using Quorate.Tests.Simulation.Upkeep;

namespace Quorate.Tests.Simulation.Sites;

/// <summary>An installed cluster: the processes of a <see cref="SimulatedCluster"/> and the engines, on machines that they share.</summary>
internal sealed class Site
{
    private const int ReviewInterval = 200;

    private readonly ActiveBroker? _broker;

    public Site(World world, SitePlan plan)
    {
        (World, Plan) = (world, plan);
        (int servers, int machines) = (Layout == Layout.Three ? 3 : 2, plan.ShutdownOrder.Length);
        ClusterSetup setup = new(
            RandomConfiguration.Installed(servers, plan.HasDevices, plan.HasDelay ? PeerFencing.DelayDefault : TimeSpan.Zero)
                with { Fencing = FencingSettings.Default with { RideThrough = plan.RideThrough } },
            IsSelfFencing: true, (int)DatabaseCluster.Timing.Ttl.TotalMilliseconds, machines);
        Cluster = new(world, setup, this);
        IDatabaseServers engines = Layout == Layout.Pair
            ? Pair = new(world, Cluster.Network)
            : Trio = new(world, Cluster.Network, hasWitness: Layout == Layout.Witness);
        Machines = [.. Enumerable.Range(0, machines).Select(index => new SiteMachine(this, index))];
        Servers = Machines[..servers];
        Database = new(Cluster, engines.Servers, () => Commits.IsLossAccepted);
        (Judge, Commands) = (new(this), new(Cluster));
        Cluster.Network.Topology = Passes;
        Trio?.Etcd.HasQuorum = () => Machines.Any(IsInMajority);
        _broker = plan.HasUpkeep ? new(this) : null;
        Machines.ToList().ForEach(machine => machine.Service = plan.HasUpkeep ? new(this, machine) : null);
        Machines.ToList().ForEach(machine => machine.StartQuorate());
        Review();
    }

    public World World { get; }

    public SitePlan Plan { get; }

    public Layout Layout => Plan.Layout;

    public SimulatedCluster Cluster { get; }

    /// <summary>The engines of two machines; otherwise null.</summary>
    public PairCluster? Pair { get; }

    /// <summary>The engines of three machines; otherwise null.</summary>
    public DatabaseCluster? Trio { get; }

    public ImmutableArray<SiteMachine> Machines { get; }

    /// <summary>All machines but the witness.</summary>
    public ImmutableArray<SiteMachine> Servers { get; }

    public ReplicatedStore Database { get; }

    public AvailabilityJudge Judge { get; }

    public CommitJudge Commits => Pair?.Judge ?? Trio!.Commits;

    /// <summary>The server that lacks the fewest acknowledged commits.</summary>
    public PostgresServer Furthest => Servers.Select(server => server.Postgres).MinBy(Commits.CountMissing)!;

    public Miswiring Wiring => field ??= new(this);

    public Operator Commands { get; }

    /// <summary>From this instant, the devices no longer fail at random.</summary>
    public long DevicesHealAt { get; set; } = long.MaxValue;

    /// <summary>The servers reach only the witness.</summary>
    public bool AreServersApart { get; set; }

    public bool IsRedundant =>
        Database.Primary is not null && (Pair?.IsRedundant ?? Trio?.Etcd.Keys.Synchronous.Length == Servers.Length - 1);

    public SiteMachine MachineOf(NodeName node) => Machines.Single(machine => machine.Name == node);

    public SiteMachine MachineOf(Host host) => Machines[host switch
    {
        Host.N1 or Host.Q1 or Host.S1 => 0,
        Host.N2 or Host.Q2 or Host.S2 => 1,
        Host.N3 or Host.Q3 or Host.S3 => 2,
        _ => throw new ArgumentOutOfRangeException(nameof(host), host, "it has no machine"),
    }];

    private bool AreLinked(SiteMachine one, SiteMachine other) =>
        one == other || (one.HasLink && other.HasLink && !(AreServersApart && one.Node is not null && other.Node is not null));

    private bool Passes(Host from, Host to) => (from, to) switch
    {
        (Host.Database or Host.Broker or Host.Etcd, _) => Passes(to, from),
        (Host.Operator, _) => Database.Primary is not null,
        (_, Host.Database) => Database.Primary is { } primary && Passes(from, primary.Host),
        (_, Host.Etcd) => IsInMajority(MachineOf(from)),
        (_, Host.Broker) when _broker is not null => MachineOf(from) is { IsUp: true, Node: not null } at && _broker.IsReachedFrom(at),
        (_, Host.Broker) => Layout == Layout.Three ? IsInMajority(MachineOf(from)) : ReachesActiveBroker(from),
        _ => AreLinked(MachineOf(from), MachineOf(to)),
    };

    private bool IsInMajority(SiteMachine machine) =>
        machine is { IsUp: true, HasLink: true } && Machines.Count(static each => each is { IsUp: true, HasLink: true }) >= 2;

    /// <summary>Two separated servers have a broker each. Only the one beside the database has work to do, and is simulated.</summary>
    private bool ReachesActiveBroker(Host host) =>
        MachineOf(host) is { IsUp: true, Node: not null } && (AreLinked(Servers[0], Servers[1]) || Passes(host, Host.Database));

    private void Review()
    {
        Database.Review();
        _broker?.Review(ReviewInterval);
        Judge.Observe();
        Wiring.Observe();
        foreach (SiteMachine server in Servers)
        {
            server.SuperviseNode();
        }

        World.After(ReviewInterval, null, Review);
    }
}
