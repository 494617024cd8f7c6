using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Core.Leases;
using Quorate.Executor.Core.Operations;
using Quorate.Executor.Guard.Containment;
using Quorate.Executor.Guard.Journal;
using Quorate.Tests.Simulation.Clones;
using Quorate.Tests.Simulation.Edits;
using Quorate.Tests.Simulation.Engine;

namespace Quorate.Tests.Simulation.Nodes;

/// <summary>A node: its power, its clock, its disk, and what truly runs on it, whatever anybody believes.</summary>
/// <remarks>
/// A machine may carry a second executor of the same name by mistake, with a guard and a disk of its own: that is another one of these,
/// which shares power, clock and network with the first.
/// </remarks>
internal sealed class NodeMachine
{
    private const int GuardStartsAfterMax = 200;
    private const int ShortLifeMax = 2_500;

    private static readonly int[] RatesPerMille = [0, -40, -40, -10, 10, 40];

    private readonly Dictionary<ServiceName, long> _hangsUntil = [];
    private readonly Dictionary<ServiceName, string> _resources = [];
    private readonly Dictionary<ServiceName, World.Event> _deaths = [];
    private readonly NodeMachine? _first;
    private Life _life;
    private Life? _startsIn;
    private long _bootedAt;
    private int _lives;

    public NodeMachine(SimulatedCluster cluster, int index)
    {
        Cluster = cluster;
        Host = (Host)index;
        Name = cluster.Configuration.Nodes[index].Name;
        // Clocks differ by up to 4 percent. The margin is there for this (rule S2), and covers ttl and stop deadline together.
        Rate = 1 + (cluster.World.Chance.OneOf(RatesPerMille) / 1000.0);
        _life = new Life(Name.Value, Host);
    }

    /// <summary>A second executor of that name on the same machine.</summary>
    public NodeMachine(NodeMachine first)
    {
        (Cluster, Host, Name, _first, _life) = (first.Cluster, first.Host, first.Name, first, first.Life);
        (first.Second, Rate) = (this, first.Rate);
    }

    public SimulatedCluster Cluster { get; }

    public NodeName Name { get; }

    public Host Host { get; }

    public Life Life => _first?.Life ?? _life;

    /// <summary>The second executor of this name; null where none is.</summary>
    public NodeMachine? Second { get; private set; }

    public GuardProcess? Guard { get; private set; }

    public string Boot => _first?.Boot ?? $"boot-{_bootedAt}";

    public bool IsOn => !Life.IsDead;

    /// <summary>True time, in milliseconds, at which it last lost its power.</summary>
    public long OffSince { get; private set; }

    /// <summary>What runs, and in which life of this node it was started.</summary>
    public SortedDictionary<ServiceName, Incarnation> Running { get; } = [];

    public MachineResources Resources => field ??= new(this);

    /// <summary>On disk: the guard's journal.</summary>
    public SortedDictionary<ServiceName, JournalEntry> Journal { get; } = [];

    /// <summary>Until the next boot: the journal of prepared starts.</summary>
    public SortedDictionary<ServiceName, JournalEntry> MemoryJournal { get; } = [];

    /// <summary>The last messages that prepared starts here, which the broker may deliver again to a later executor.</summary>
    public Queue<PrepareStarts> PastStarts { get; } = [];

    /// <summary>True time until which the guard's queued writes wait.</summary>
    public long DiskHangsUntil { get; set; }

    /// <summary>On disk: the operations the executor has taken, of one incarnation.</summary>
    public (Incarnation Of, SortedDictionary<ServiceName, TakenOperation> Taken) Operations { get; set; }

    /// <summary>On disk: the replica sets of one incarnation.</summary>
    public (Incarnation Of, FailsafePromise? Promise) Failsafe { get; set; }

    /// <summary>On disk.</summary>
    public IncarnationRecord? Record { get; set; }

    /// <summary>On disk.</summary>
    public (Life? Boot, StopPromise Promise) StopDeadline { get; set; }

    /// <summary>On disk.</summary>
    public OnLeaseLoss OnLeaseLoss { get; set; }

    public Incarnation Incarnation => Record?.Current ?? default;

    /// <summary>The incarnation that may begin services here now; null where none may.</summary>
    public Incarnation? LeasedIncarnation =>
        Guard is { Life.IsDead: false, State: { IsServing: true } state } && state.HasLease(Clock) ? state.Incarnation : null;

    /// <summary>The agents that run now, whichever guard started them.</summary>
    public List<(ContainedGroup Group, World.Event Agent)> Agents { get; } = [];

    /// <summary>The newest executor, whichever guard started it.</summary>
    public ExecutorProcess? Executor { get; set; }

    /// <summary>A second executor of the same name finds the device in use.</summary>
    public SimulatedWatchdog? Watchdog =>
        Cluster.World.HasChangingTerms && _first is null && Cluster.Configuration.FindNode(Name) is { HasFenceDevice: true }
            ? field ??= new(this) : null;

    public CloneAgent CloneAgent => field ??= new(this);

    /// <summary>On disk: the text of the attribute file.</summary>
    public string? Attributes { get; set; }

    /// <summary>What happens to a service after each further start here.</summary>
    public Dictionary<ServiceName, DaemonFault> Faults { get; } = [];

    /// <summary>The fault of each service's latest run.</summary>
    public Dictionary<ServiceName, DaemonFault> RunFaults { get; } = [];

    public bool FailsStarts { get; set; }

    /// <summary>Milliseconds that each start takes in addition.</summary>
    public int StartDelay { get; set; }

    /// <summary>The speed of the clock relative to true time.</summary>
    public double Rate { get; set; }

    /// <summary>Milliseconds of CLOCK_BOOTTIME.</summary>
    public long Clock => _first?.Clock ?? (long)((Cluster.World.Now - _bootedAt) * Rate) + 1;

    /// <summary>True milliseconds until this machine's clock shows that instant.</summary>
    public long Until(long instant) => _first?.Until(instant) ?? Math.Max(0, (long)Math.Ceiling((instant - Clock) / Rate));

    public void SwitchOn()
    {
        if (IsOn && Guard is not null)
        {
            return;
        }

        _life = new Life(Name.Value, Host);
        _bootedAt = Cluster.World.Now;
        Cluster.World.Note($"{Name}: power on");
        StartGuard();
    }

    public void SwitchOff(string why)
    {
        if (_first is not null)
        {
            _first.SwitchOff(why);
        }
        else if (IsOn)
        {
            Cluster.World.Note($"{Name}: power off ({why})");
            Running.Clear();
            Resources.Running.Clear();
            MemoryJournal.Clear();
            Second?.MemoryJournal.Clear();
            Second?.Running.Clear();
            Second?.Resources.Running.Clear();
            Cluster.Judge.Look();
            _hangsUntil.Clear();
            Cluster.World.Kill(Life);
            OffSince = Cluster.World.Now;
        }
    }

    /// <summary>A new guard, unless one is about to start anyway.</summary>
    public void StartGuard()
    {
        if (_startsIn == Life)
        {
            return;
        }

        _startsIn = Life;
        Cluster.World.After(Cluster.World.Chance.Between(20, GuardStartsAfterMax), Life, () =>
        {
            _startsIn = null;
            Guard = new GuardProcess(this);
        });
    }

    /// <summary>Stops of this service have no effect for a while.</summary>
    public void Hang(ServiceName service, int milliseconds) => _hangsUntil[service] = Cluster.World.Now + milliseconds;

    public bool Hangs(ServiceName service) => _first?.Hangs(service) ?? _hangsUntil.GetValueOrDefault(service) > Cluster.World.Now;

    /// <summary>A resource of a service runs from now on.</summary>
    public void Run(ServiceName service, Incarnation incarnation, string resource)
    {
        if (!Running.ContainsKey(service))
        {
            Cluster.World.Note($"{Name}: {service} runs");
            Cluster.CloneJudge.Begins(this, service, incarnation);
            _deaths.GetValueOrDefault(service)?.Cancel();
            if ((RunFaults[service] = Faults.GetValueOrDefault(service)) == DaemonFault.Dies)
            {
                _deaths[service] = Cluster.World.After(Cluster.World.Chance.Between(1, ShortLifeMax), Life, () => Crash(service));
            }
        }

        (Running[service], _resources[service]) = (incarnation, resource);
        Cluster.Judge.Look();
    }

    public bool Runs(ServiceName service, string resource) =>
        Resources.Tracks(service) ? Resources.Runs(resource) : Running.ContainsKey(service) && _resources[service] == resource;

    public bool StartFails() => FailsStarts || Cluster.StartFails();

    /// <summary>Moves a running guest. The model assumes that this fails unless the target still expects the guest.</summary>
    public bool Migrate(ServiceName guest, NodeName node)
    {
        NodeMachine? target = Cluster.AllMachines.FirstOrDefault(other => other.Name == node && other.LeasedIncarnation is not null
            && other.Journal.GetValueOrDefault(guest) is { Action: NodeAction.Receive, IsStopProven: false });
        if (target is not { Life.IsPaused: false } || !Running.ContainsKey(guest) || Hangs(guest)
            || !Cluster.Network.Connects(Host, target.Host))
        {
            return false;
        }

        End(guest, $"migrated to {node}");
        target.Run(guest, target.Incarnation, _resources[guest]);
        return true;
    }

    /// <summary>Moves a guest without the cluster. At the target it belongs to no incarnation, so no guard stops it.</summary>
    public void MigrateByHand(ServiceName guest, NodeMachine target)
    {
        End(guest, $"moved by hand to {target.Name}");
        target.Run(guest, new Incarnation("no incarnation"), _resources[guest]);
    }

    public void End(ServiceName service, string how)
    {
        if (Running.Remove(service))
        {
            Cluster.World.Note($"{Name}: {service} {how}");
            Cluster.Site?.Judge.CheckStop(Cluster.Site.MachineOf(Host), service);
        }
    }

    /// <summary>A resource dies by itself. An instance takes its promoted role along.</summary>
    public void Crash(ServiceName service)
    {
        if (Resources.Tracks(service))
        {
            Resources.Crash(service);
            return;
        }

        foreach (ServiceName dead in CloneAgent.EndingWith(service).Where(Running.ContainsKey))
        {
            Cluster.CloneJudge.Crashes(this, dead);
            End(dead, "crashed");
        }
    }

    /// <summary>What a person finds who looks: false when that life of the node runs nothing and can begin nothing.</summary>
    public bool MayLive(Incarnation incarnation) =>
        IsOn && (Running.ContainsValue(incarnation) || (Incarnation == incarnation && Guard is { Life.IsDead: false }));

    /// <summary>The state directory is gone: nobody here knows any earlier life.</summary>
    public void LoseDisk()
    {
        Journal.Clear();
        (Record, Operations, StopDeadline, OnLeaseLoss, Attributes) = (null, default, default, default, null);
    }

    public Incarnation NewIncarnation() => new($"{Name}{(_first is null ? "" : "b")}-{++_lives}");
}
