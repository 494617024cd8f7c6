using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Configuration;
using Quorate.Quorum.Core;
using Quorate.Quorum.Service;
using Quorate.Tests.Simulation.Clones;
using Quorate.Tests.Simulation.Edits;
using Quorate.Tests.Simulation.Engine;
using Quorate.Tests.Simulation.Failsafe;
using Quorate.Tests.Simulation.Leasing;
using Quorate.Tests.Simulation.Nodes;
using Quorate.Tests.Simulation.Placing;
using Quorate.Tests.Simulation.Sites;
using Quorate.Tests.Simulation.Successors;

namespace Quorate.Tests.Simulation;

/// <summary>Three nodes, two replicas of quorum and of the scheduler, a database, a broker and an operator; who of them is there now.</summary>
internal sealed class SimulatedCluster
{
    /// <summary>The promise of every node, in milliseconds after its lease.</summary>
    public const long StopDeadline = 1_000;

    /// <summary>The address of what every node hears.</summary>
    public const string EveryNode = "executors";

    public static readonly DateTimeOffset Epoch = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private const int OutboxPause = 20;
    private const int OutboxBatch = 10;

    private readonly Dictionary<Host, long> _skews = [];
    private readonly SortedSet<(NodeName, int)> _brokenDevices = [];
    private readonly SortedSet<ServiceName> _knownServices = [];
    private readonly QuorumReplica?[] _quorum;
    private readonly SchedulerReplica?[] _schedulers;

    public SimulatedCluster(World world, ClusterSetup? setup = null, Site? site = null)
    {
        (World, Site) = (world, site);
        (Configuration, IsSelfFencing, Ttl, int replicas) = setup ?? ClusterSetup.Draw(world);
        QuorumHosts = replicas == 3 ? [Host.Q1, Host.Q2, Host.Q3] : [Host.Q1, Host.Q2];
        _quorum = new QuorumReplica?[QuorumHosts.Length];
        SchedulerHosts = site?.Layout == Layout.Three ? [Host.S1, Host.S2, Host.S3] : [Host.S1, Host.S2];
        _schedulers = new SchedulerReplica?[SchedulerHosts.Length];
        Installations = QuorumHosts.ToDictionary(host => host, host => new ReplicaInstallation($"{host}"));
        Network = new Network(world);
        Bus = new Bus(world, Network);
        Store = new Store(world, Network);
        if (world.HasEdits)
        {
            Store.Plant(ConfigurationRow.Key, new ConfigurationRow([Configuration]));
            (Editor, EditJudge) = (new Editor(this), new EditJudge(this));
        }

        Register(Configuration);
        Judge = new Judge(this);
        FailsafeJudge = new FailsafeJudge(this);
        CloneJudge = new CloneJudge(this);
        SuccessorJudge = new SuccessorJudge(this);
        Store.Committing += (_, _, before, after) => CloneJudge.OnCommitting(before, after);
        Machines = [.. Configuration.Nodes.Select((_, index) => new NodeMachine(this, index))];
        foreach (ServiceName service in Services)
        {
            Store.Plant(ServiceRow.KeyOf(service), new ServiceRow(Scheduler.Core.ServiceRecord.New(service, Epoch), 1));
        }
    }

    public World World { get; }

    /// <summary>The machines that the processes share; null where each process fails alone.</summary>
    public Site? Site { get; }

    /// <summary>Every version, by digest.</summary>
    public Dictionary<string, ClusterConfiguration> Configurations { get; } = [];

    /// <summary>The newest version of <c>cluster.conf</c>; with edits, the one that is active in the database.</summary>
    public ClusterConfiguration Configuration
    {
        get => (World.HasEdits ? Store.Peek<ConfigurationRow>(ConfigurationRow.Key)?.Active : null) ?? field;
        private set;
    }

    /// <summary>The database position that each host of quorum has on disk.</summary>
    public Dictionary<Host, ArbiterSight> SavedPositions { get; } = [];

    /// <summary>As the database has it.</summary>
    public ArbiterState Arbiter => Store.Peek<StateRow>(LeaseTable.StateKey)?.State ?? ArbiterState.New;

    /// <summary>True when both replicas saw the arbiter go on from there, in the same era: should the database go back to it, they notice.</summary>
    public bool Remembers(ArbiterState before) =>
        SavedPositions.Count == QuorumHosts.Length
        && SavedPositions.Values.All(memory => memory.Era == before.Era && memory.Sequence > before.Sequence);

    public Network Network { get; }

    public Bus Bus { get; }

    public Store Store { get; }

    public Judge Judge { get; }

    public FailsafeJudge FailsafeJudge { get; }

    public CloneJudge CloneJudge { get; }

    public SuccessorJudge SuccessorJudge { get; }

    /// <summary>Null without edits.</summary>
    public Editor? Editor { get; }

    /// <summary>Null without edits.</summary>
    public EditJudge? EditJudge { get; }

    public ImmutableArray<Host> QuorumHosts { get; }

    public ImmutableArray<Host> SchedulerHosts { get; }

    public IEnumerable<Host> Hosts => Enum.GetValues<Host>().Where(host => host < Host.Q3 || QuorumHosts.Contains(host));

    public Dictionary<Host, ReplicaInstallation> Installations { get; }

    /// <summary>The lease length that replicas start with, in milliseconds.</summary>
    public int Ttl { get; private set; }

    public ImmutableArray<NodeMachine> Machines { get; }

    /// <summary>Second executors of a name among them.</summary>
    public IEnumerable<NodeMachine> AllMachines =>
        Machines.SelectMany(machine => machine.Second is { } second ? new[] { machine, second } : [machine]);

    /// <summary>True when guards destroy what they cannot stop.</summary>
    public bool IsSelfFencing { get; }

    /// <summary>True when that is all there is, so that time fences (rule S7); else only devices and the operator do.</summary>
    public bool TimeFences => IsSelfFencing && !Configuration.Nodes.Any(node => node.HasFenceDevice);

    /// <summary>Milliseconds between a fence device's action and its response.</summary>
    public int FenceResponseDelay { get; set; }

    /// <summary>Per thousand starts that fail.</summary>
    public int StartFailures { get; set; }

    /// <summary>The exit code of a request check on a machine; null if it times out.</summary>
    public Func<NodeMachine, string, int?> Request { get; init; } = static (_, _) => 0;

    public IEnumerable<ServiceName> Services => Configuration.Services.Select(service => service.Name);

    /// <summary>The services of every version, in name order.</summary>
    public IEnumerable<ServiceName> KnownServices => _knownServices;

    public IEnumerable<QuorumReplica> QuorumReplicas => _quorum.OfType<QuorumReplica>();

    public IEnumerable<SchedulerReplica> Schedulers => _schedulers.OfType<SchedulerReplica>();

    public void Start()
    {
        StartReplicas();

        foreach (NodeMachine machine in Machines)
        {
            World.After(World.Chance.Between(0, 500), null, machine.SwitchOn);
        }
    }

    /// <summary>Starts every replica that is not running.</summary>
    public void StartReplicas(int? ttl = null)
    {
        for (int index = 0; index < _quorum.Length; index++)
        {
            StartQuorum(index, ttl);
            StartScheduler(index % _schedulers.Length);
        }
    }

    /// <summary>A new process of that replica, with its settings of today.</summary>
    public void StartQuorum(int index, int? ttl = null)
    {
        if (_quorum[index] is { Life.IsDead: false })
        {
            return;
        }

        _quorum[index] = new QuorumReplica(this, QuorumHosts[index], QuorumTiming.For(TimeSpan.FromMilliseconds(ttl ?? Ttl)));
        _quorum[index]!.Start(); // Set in the line before.
    }

    public void StartScheduler(int index)
    {
        if (_schedulers[index] is { Life.IsDead: false })
        {
            return;
        }

        _schedulers[index] = new SchedulerReplica(this, SchedulerHosts[index]);
        _schedulers[index]!.Start(); // Set in the line before.
    }

    /// <summary>Lets nodes fetch a version. It need not become active.</summary>
    public void Register(ClusterConfiguration version)
    {
        Configurations[version.Digest] = version;
        _knownServices.UnionWith(version.Services.Select(service => service.Name));
    }

    /// <summary>A new version, with other resources in each service. Whoever is started from now on has it.</summary>
    public void ChangeConfiguration()
    {
        int version = Configuration.Version + 1;
        Configuration = RandomConfiguration.AsVersion(Configuration, version);
        Configurations[Configuration.Digest] = Configuration;
        World.Tell($"version {version} of the configuration");
    }

    /// <summary>A new version with the same services.</summary>
    public void ChangeTerms(int ttl, int rideThrough)
    {
        ClusterConfiguration next = RandomConfiguration.AsVersion(Configuration, Configuration.Version + 1);
        (Configuration, Ttl) = (TermChanges.With(next with { Services = Configuration.Services }, ttl, rideThrough), ttl);
        Configurations[Configuration.Digest] = Configuration;
        World.Tell($"version {Configuration.Version} has a lease of {ttl} ms and a ride-through of {rideThrough} ms");
    }

    public NodeMachine MachineOf(NodeName node) => Machines.Single(machine => machine.Name == node);

    /// <summary>Where a replica of quorum or of the scheduler hears how far the arbiter was seen to count.</summary>
    public static string SeenQueueOf(Host host) => $"arbiter/{host}";

    /// <summary>The queues that receive a message which quorum publishes.</summary>
    public IEnumerable<string> SubscribersOf(object message) => message switch
    {
        MembershipChanged => ["scheduler"],
        QuorumDissolved => [EveryNode],
        ArbiterSeen => QuorumHosts.Concat(SchedulerHosts)
            .Where(host => Site is null || Network.Connects(host, Host.Broker)).Select(SeenQueueOf),
        _ => [],
    };

    public string QueueOf(NodeName node, Incarnation incarnation) =>
        World.Breaks(Mutation.IncarnationUnchecked) ? $"executor/{node}" : $"executor/{node}/{incarnation}";

    public DateTimeOffset WallOf(Host host) => Epoch.AddMilliseconds(World.Now + SkewOf(host));

    public long SkewOf(Host host) => _skews.GetValueOrDefault(host);

    public void StepClock(Host host, long skew) => _skews[host] = skew;

    public void HurryClock(Host host, int step, int times)
    {
        World.Tell($"{host}: its wall clock is set forward by {step} ms, {times} times");
        for (; times > 0; times--)
        {
            World.After(times * 150, null, () => StepClock(host, SkewOf(host) + step));
        }
    }

    public bool StartFails() => World.Chance.PerThousand(StartFailures);

    public bool IsBroken(NodeName node, int method) => _brokenDevices.Contains((node, method));

    public void Break(NodeName node, int method) => _brokenDevices.Add((node, method));

    public void RepairDevices() => _brokenDevices.Clear();

    public void SwitchOnLater(NodeMachine machine) => World.After(World.Chance.Between(300, 5_000), null, machine.SwitchOn);

    /// <summary>Sends what was committed, in order; whoever dies in between leaves it to be sent again.</summary>
    public async Task SendOutboxAsync(Life sender)
    {
        while (true)
        {
            await Store.WaitForOutboxAsync(sender);
            await World.Delay(World.Chance.Between(1, OutboxPause), sender);
            if (Store.Outbox.Count == 0 || !Network.Connects(sender.Host, Host.Broker))
            {
                continue;
            }

            using Transaction work = Store.Begin(sender);
            try
            {
                if (await work.TryLockAsync("outbox"))
                {
                    await SendBatchAsync(work, sender);
                }
            }
            catch (StoreGoneException)
            {
                // The rows are still there.
            }
        }
    }

    private async Task SendBatchAsync(Transaction work, Life sender)
    {
        foreach (Envelope envelope in Store.Outbox.Take(OutboxBatch).ToList())
        {
            if (!Publish(sender.Host, envelope))
            {
                return;
            }

            await World.Delay(1, sender);
            if (!work.IsOpen)
            {
                return;
            }

            Store.Sent(envelope);
        }
    }

    private bool Publish(Host from, Envelope envelope) => envelope.Queue == EveryNode
        ? Bus.NodeQueues.All(queue => Bus.Publish(from, new Envelope(queue, envelope.Message)))
        : Bus.Publish(from, envelope);
}
