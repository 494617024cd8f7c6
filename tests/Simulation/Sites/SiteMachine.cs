using Quorate.Contracts;
using Quorate.Hosting.Settings;
using Quorate.Machine.Core.Pair;
using Quorate.Machine.Service.Host;
using Quorate.Model.Configuration;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Fencing;
using Quorate.Quorum.Drivers;
using Quorate.Quorum.Service.Fencing;
using Quorate.Tests.Simulation.Engine;
using Quorate.Tests.Simulation.Failover;
using Quorate.Tests.Simulation.Leasing;
using Quorate.Tests.Simulation.Nodes;
using Quorate.Tests.Simulation.Pair;
using Quorate.Tests.Simulation.Upkeep;

namespace Quorate.Tests.Simulation.Sites;

internal enum Power
{
    On,

    /// <summary>Off, but it boots as soon as it can.</summary>
    Failed,
    ShutDown,
    Fenced,
}

/// <summary>One machine. Its node, replicas and engines share its power and its link.</summary>
internal sealed class SiteMachine
{
    private const int BootMin = 1_500;
    private const int BootMax = 6_000;
    private const int HandOverMax = 20_000;
    private const int LeaveMax = 15_000;
    private const int Poll = 100;

    private readonly Site _site;
    private readonly World _world;
    private readonly int _index;
    private readonly int[] _disturbances = new int[Enum.GetValues<Disturbance>().Length];
    private World.Event? _boot;

    public SiteMachine(Site site, int index)
    {
        (_site, _world, _index) = (site, site.World, index);
        Node = site.Cluster.Machines.ElementAtOrDefault(index);
        Pair = site.Pair?.Machines[index];
        Pair?.Whole = this;
        Postgres = Pair?.Database ?? site.Trio!.Machines[index]; // A site has one of the two.
        (Name, Daemons, Facts) = (new(Postgres.Name), Postgres.Machine, new(site, this));
    }

    public NodeName Name { get; }

    /// <summary>Null on the witness.</summary>
    public NodeMachine? Node { get; }

    public PairServer? Pair { get; }

    public PostgresServer Postgres { get; }

    /// <summary>Null without <see cref="SitePlan.HasUpkeep"/>.</summary>
    public MachineService? Service { get; set; }

    public Host QuorumHost => _site.Cluster.QuorumHosts[_index];

    public PatroniProcess? Patroni => Pair?.Patroni ?? _site.Trio?.Patronis[_index];

    /// <summary>It runs, but the others may hear nothing from it for a lease.</summary>
    public bool IsSilent { get; set; }

    public PowerDebtDisk PowerDebts { get; } = new();

    public PairFacts Facts { get; private set; }

    /// <summary>The quorum replica and the scheduler end with it.</summary>
    public Life Daemons { get; private set; }

    public Power Power { get; private set; }

    /// <summary>It has booted.</summary>
    public bool IsUp => !Postgres.Machine.IsDead;

    public bool IsStopping { get; private set; }

    public bool HasLink => !Has(Disturbance.CableCut) && !Has(Disturbance.CarrierLoss);

    public bool HasNetwork => !Has(Disturbance.CarrierLoss) && !Has(Disturbance.FailingHeuristics);

    public bool IsFit => HasNetwork && !Facts.IsDrained;

    public LeaseRow? Lease => _site.Cluster.Store.Peek<NodeLeases>(NodeLeases.KeyOf(Name))?.Current;

    public bool IsBeingFenced => Lease is { } lease
        && _site.Cluster.Store.Peek<FenceRow>(FenceTable.KeyOf(Name, lease.Incarnation))?.State is FenceState.Wanted or FenceState.Running;

    /// <summary>The settings that init gives its quorum replica.</summary>
    public QuorateOptions Options => new()
    {
        Replica = $"quorum-{Name}",
        Node = Name.Value,
        IsWitness = Node is null,
        PairFenceFile = Pair is null ? "" : "/simulated/fenced.json",
        FencePermitFile = _site.Layout == Layout.Three || Node is null ? "" : "/simulated/may-fence",
    };

    /// <summary>What quorate-pair tells the quorum replica. With a witness, that follows from etcd alone.</summary>
    public bool OutlivesPeer => _site.Trio is { } trio
        ? trio.Network.Connects(Postgres.Host, Host.Etcd) && new EtcdReading([], [], trio.Etcd.Keys).IsInSync(Name.Value)
        : Pair?.Loop is { } loop && PeerPowerRules.MayReplicaFence(loop.Current);

    public bool Has(Disturbance kind) => _disturbances[(int)kind] > 0;

    /// <summary>Two disturbances of one kind can overlap.</summary>
    public void Set(Disturbance kind, bool begins)
    {
        _disturbances[(int)kind] += begins ? 1 : -1;
        if (Power == Power.Failed)
        {
            SwitchOn();
        }
    }

    public IFenceAgents AgentsOf(Life process) => new DeviceAgents(_site, this, process);

    public void SwitchOn()
    {
        if (Power != Power.On)
        {
            Power = Has(Disturbance.PowerLoss) || Has(Disturbance.Broken) ? Power.Failed : Power.On;
            _boot = Power == Power.On ? _world.After(_world.Chance.Between(BootMin, BootMax), null, Boot) : null;
        }
    }

    public void SwitchOff(Power cause)
    {
        if (Power == Power.On)
        {
            _world.Tell($"{Name} is off: {cause}");
            (Power, IsStopping) = (cause, false);
            _boot?.Cancel();
            Node?.SwitchOff($"{cause}");
            _world.Kill(Postgres.Machine);
            Service?.Kernel.Die();
        }
    }

    /// <summary>Quorate does not switch on a machine that an operator has confirmed to be off.</summary>
    public void LeaveToOperator() => (Power, LeftAt) = (Power == Power.Fenced ? Power.ShutDown : Power, _site.World.Now);

    /// <summary>When an operator last confirmed that.</summary>
    public long? LeftAt { get; private set; }

    /// <summary>The guard's escalation.</summary>
    public void Reset()
    {
        Node?.Running.Keys.ToList().ForEach(service => _site.Judge.CheckStop(this, service));
        SwitchOff(Power.Failed);
        SwitchOn();
    }

    /// <summary>Stops the units in systemd's order.</summary>
    public void ShutDown()
    {
        if (IsUp && !IsStopping)
        {
            IsStopping = true;
            _world.Tell($"{Name} shuts down");
            _world.Begin(Postgres.Machine, StopUnitsAsync);
        }
    }

    public void StartQuorate()
    {
        Facts = new(_site, this);
        Facts.Watch();
        StartReplicas();
        Node?.SwitchOn();
        if (Node is not null)
        {
            Service?.Broker.Switch(isOn: true);
            Service?.StartRepair();
        }
    }

    public void StartPatroni() =>
        (_site.Trio is { } trio ? (trio.Patronis[_index] = new(trio, Postgres)).Start : (Action)Pair!.StartPatroni)();

    public void StartReplicas()
    {
        Daemons = new($"daemons of {Name}", Postgres.Host, Postgres.Machine);
        _site.Cluster.StartQuorum(_index);
        if (Node is not null)
        {
            _site.Cluster.StartScheduler(_index);
        }
    }

    /// <summary>Ends the replicas, and the services that a database which is given up may have started.</summary>
    public async Task DiscardAsync(bool mayHaveContinued)
    {
        _world.Kill(Daemons);
        _site.Cluster.SavedPositions.Remove(QuorumHost);
        if (mayHaveContinued && Node is { Guard: { } guard })
        {
            Node.Running.Keys.ToList().ForEach(_site.Judge.AllowStop);
            guard.Terminate();
            await WaitAsync(() => guard.Life.IsDead, HandOverMax);
        }
    }

    /// <summary>Restarts a guard that has exited, and gives the executor the result of its heuristics.</summary>
    public void SuperviseNode()
    {
        if (IsUp && !IsStopping && Node is { Guard.Life.IsDead: true })
        {
            Node.StartGuard();
        }

        if (Has(Disturbance.FailingHeuristics))
        {
            Node?.Executor?.Health.Report(new() { Check = TieBreaker.FailedCheck, Reason = "the score is too low", MovesServices = true });
        }
        else if (Node?.Executor?.Health is { Problems: not null } health)
        {
            health.Clear(TieBreaker.FailedCheck);
        }
    }

    private void Boot() => (Service is null ? StartUnits : (Action)(() => Service.Boot(StartUnits)))();

    private void StartUnits()
    {
        Pair?.Boot();
        _site.Trio?.Boot(_index);
        StartQuorate();
    }

    private async Task StopUnitsAsync()
    {
        // A second signal stands for the guard's limit of four minutes.
        for (int signals = 0; signals < 2; signals++)
        {
            Node?.Guard?.Terminate();
            await WaitAsync(() => Node is not { Guard.Life.IsDead: false }, HandOverMax);
        }

        _world.Kill(Daemons);
        Service?.Repair?.Die();
        Patroni?.Stop();
        await _world.Delay(_world.Chance.Between(Poll, 2_000), Postgres.Machine);
        Pair?.Loop?.Leave();
        await WaitAsync(() => Pair is not { Loop.HasLeft: false }, LeaveMax);
        SwitchOff(Power.ShutDown);
    }

    private async Task WaitAsync(Func<bool> isDone, int milliseconds)
    {
        for (long deadline = _world.Now + milliseconds; !isDone() && _world.Now < deadline;)
        {
            await _world.Delay(Poll, Postgres.Machine);
        }
    }
}
