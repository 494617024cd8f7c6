using Quorate.Machine.Core;
using Quorate.Machine.Core.Layout;
using Quorate.Machine.Core.Returning;
using Quorate.Machine.Service.Engines.Database;
using Quorate.Machine.Service.Host;
using Quorate.Machine.Service.Repair;
using Quorate.Machine.Service.Returning;
using Quorate.Tests.Simulation.Engine;
using Quorate.Tests.Simulation.Failover;
using Quorate.Tests.Simulation.Repair;
using Quorate.Tests.Simulation.Sites;

namespace Quorate.Tests.Simulation.Upkeep;

/// <summary>The files and units of a whole machine, on which the shipped quorate-check and quorate-repair run.</summary>
internal sealed class MachineService
{
    private readonly Site _site;
    private readonly SiteMachine _machine;

    public MachineService(Site site, SiteMachine machine)
    {
        (_site, _machine, Broker) = (site, machine, new(site, machine));
        string[] servers = [.. site.Servers.Select(server => server.Name.Value)];
        Install(new()
        {
            Name = "simulated", Authority = "", RmtabPassword = "", Secrets = new("", "", null, null), Servers = servers,
            ServersWanted = ClusterRecord.ServersMax, IsPair = servers.Length == 2,
            Witness = site.Layout == Layout.Witness ? site.Machines[^1].Name.Value : null,
            Members = [.. site.Machines.Select(each => new Member(each.Name.Value, each.Name.Value, "", false))],
        });
        Kernel = site.World.NewProcess($"kernel {machine.Name}", machine.Postgres.Host);
        machine.Postgres.IsUncompared = () => Has(BootFiles.Uncompared) && !site.World.Breaks(Mutation.PromotedUncompared);
        machine.Postgres.IsUnconfirmed = () => Has(BootFiles.Unconfirmed) && Has(BootFiles.Uncompared);
        Files[BootFiles.Id] = "first";
    }

    public Dictionary<string, string> Files { get; set; } = [];

    /// <summary>Lives from the boot, while the engines and daemons wait for quorate-check.</summary>
    public Life Kernel { get; private set; }

    public Life? Repair { get; private set; }

    public SimulatedBroker Broker { get; }

    public bool IsStarved { get; set; }

    public ClusterRecord Record
    {
        get => MachineJson.Read<ClusterRecord>(Files[MachinePaths.RecordFile])!;
        set => Files[MachinePaths.RecordFile] = MachineJson.Write(value);
    }

    public Exclusion? Exclusion => Has(Exclusion.File) ? MachineJson.Read<Exclusion>(Files[Exclusion.File]) : null;

    /// <summary>Without a link to the network, its processes can still reach their own machine.</summary>
    public bool IsReachedFrom(SiteMachine other) => !Kernel.IsDead && (other == _machine || (other.HasLink && _machine.HasLink));

    public bool Has(string file) => Files.ContainsKey(file);

    public void Install(ClusterRecord record)
    {
        string name = _machine.Name.Value;
        Files = new MachineLayout(record, name).CertificateFiles.ToDictionary(file => file, _ => SimulatedCertificate.Text);
        Files[MachinePaths.StateFile] = MachineJson.Write(new MachineState(name, name) { IsComplete = true });
        Record = record;
    }

    /// <param name="startUnits">Not called for a restored server, whose own cluster is not simulated.</param>
    public void Boot(Action startUnits)
    {
        Files = Files.Where(file => !file.Key.StartsWith("/run/", StringComparison.Ordinal)).ToDictionary();
        Kernel = _site.World.NewProcess($"kernel {_machine.Name}", _machine.Postgres.Host);
        (Life process, LocalMachine local) = NewProcess("check");
        _site.World.Begin(process, () => new BootCheck(local).RunAsync(() => _site.World.After(0, Kernel, () =>
        {
            if (Exclusion is null)
            {
                (Record.Founding == 0 ? startUnits : StartRepair)();
            }
        })));
    }

    public void StartRepair()
    {
        (Repair, LocalMachine local) = NewProcess("repair");
        EngineWatch[] watches = Record.Founding == 0 ? [new(new DatabaseRepair(local), local), new(Broker.RepairOn(local), local)] : [];
        BelongingWatch belonging = new(local);
        Array.ForEach(watches, watch =>
            _site.World.Begin(Repair, () => Loops.RepeatAsync(watch.CheckAsync, RepairService.CheckInterval, local)));
        _site.World.Begin(Repair, () => Loops.RepeatAsync(() => belonging.CheckAsync(!_site.IsRedundant), BelongingWatch.Interval, local));
    }

    public (Life Process, LocalMachine Machine) NewProcess(string name)
    {
        Life process = _site.World.NewProcess($"{name} {_machine.Name}", _machine.Postgres.Host, Kernel);
        return (process, new(new SiteHost(_site, _machine, process), default));
    }

    public void SwitchUnit(string unit, bool isOn)
    {
        PostgresServer database = _machine.Postgres;
        if (Exclusion is not null)
        {
            _machine.Node?.SwitchOff("it stays out");
            _site.World.Kill(database.Machine);
            Repair?.Die();
        }
        else if (unit == EngineUnit.Broker.Name)
        {
            Broker.Switch(isOn);
        }
        else
        {
            _machine.Patroni?.Stop();
            database.IsStopped = !isOn;
            (isOn ? _machine.StartPatroni : (Action?)null)?.Invoke();
        }
    }
}
