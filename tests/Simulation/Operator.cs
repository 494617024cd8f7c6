using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Quorum.Core;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Service.Api;
using Quorate.Tests.Simulation.Engine;
using Quorate.Tests.Simulation.Leasing;
using Quorate.Tests.Simulation.Nodes;
using Quorate.Tests.Simulation.Placing;

namespace Quorate.Tests.Simulation;

/// <summary>A person: gives commands, and says of a machine that is off that it runs nothing, having looked.</summary>
internal sealed class Operator(SimulatedCluster cluster)
{
    private readonly World _world = cluster.World;
    private const long StaysOffFor = 60_000;
    private const int AcceptancesMax = 20;
    private const int LongestHurry = 12_000;
    private static readonly string[] Commands =
    [
        ServiceCommands.Enable, ServiceCommands.Disable, ServiceCommands.Stop, ServiceCommands.Restart, ServiceCommands.Relocate,
        ServiceCommands.Relocate, ServiceCommands.Freeze,
    ];

    private int _requests;

    /// <summary>A random command about a service, or a drain.</summary>
    public void Command()
    {
        if (_world.Chance.PerThousand(120))
        {
            Drain();
            return;
        }
        ServiceName service = _world.Chance.OneOf([.. cluster.Services]);
        bool isFrozen = cluster.Store.Peek<ServiceRow>(ServiceRow.KeyOf(service)) is { Record.IsFrozen: true };
        string kind = isFrozen && _world.Chance.PerThousand(500) ? ServiceCommands.Unfreeze
            : RandomConfiguration.IsGuest(service) && _world.Chance.PerThousand(500) ? ServiceCommands.Migrate
            : _world.Chance.OneOf(Commands);
        bool hasTarget = kind == ServiceCommands.Migrate
            || (kind is ServiceCommands.Enable or ServiceCommands.Relocate && _world.Chance.PerThousand(600));
        Send(service, kind, hasTarget ? _world.Chance.OneOf(cluster.Machines).Name : null);
    }

    /// <summary>Drains a node for a few seconds.</summary>
    private void Drain()
    {
        NodeName node = _world.Chance.OneOf(cluster.Machines).Name;
        Drain(node);
        _world.After(_world.Chance.Between(500, 8_000), null, () => Undrain(node));
    }

    /// <summary>Acknowledges a lost node that runs nothing in that life. The word takes its time, and may come late and twice.</summary>
    public void Acknowledge()
    {
        foreach (NodeName node in cluster.Configuration.Nodes.Select(node => node.Name))
        {
            if (cluster.Store.Peek<NodeLeases>(NodeLeases.KeyOf(node))?.Current is not { State: LeaseState.Lost } row
                || cluster.AllMachines.Any(machine => machine.Name == node && machine.MayLive(row.Incarnation)))
            {
                continue;
            }

            _world.Tell($"operator: {row.Incarnation} is gone, I looked");
            AcknowledgeFence word = new() { RequestId = $"ack{++_requests}", Node = node, Incarnation = row.Incarnation };
            cluster.Bus.Publish(Host.Operator, new Envelope("quorum", word));
            // Who hears nothing says it again.
            for (int again = _world.Chance.Below(6); again > 0; again--)
            {
                Envelope repeated = new("quorum", word with { RequestId = $"ack{++_requests}" });
                _world.After(_world.Chance.Between(500, 12_000), null, () => cluster.Bus.Publish(Host.Operator, repeated));
            }
        }
    }

    /// <summary>
    /// Powers on by hand what stays off for long: a database that went back has forgotten which devices wait to be switched on.
    /// </summary>
    public void SwitchOn()
    {
        foreach (NodeMachine machine in cluster.Machines.Where(machine => !machine.IsOn && _world.Now - machine.OffSince > StaysOffFor))
        {
            machine.SwitchOn();
        }
    }

    /// <summary>Has a node cut off that seems to do no good; with or without a look at which life it is in.</summary>
    public void Fence()
    {
        NodeName node = _world.Chance.OneOf(cluster.Machines).Name;
        Incarnation? meant = _world.Chance.PerThousand(500) ? cluster.Store.Peek<NodeLeases>(NodeLeases.KeyOf(node))?.Current?.Incarnation : null;
        Fence(node, meant);
    }

    public void Fence(NodeName node, Incarnation? meant, bool isForced = false)
    {
        _world.Tell($"operator: fence {node} {meant}{(isForced ? " --force" : "")}");
        FenceNode order = new()
        {
            RequestId = $"fence{++_requests}", Node = node, Incarnation = meant, Reason = "an operator asked for it", IsForced = isForced,
        };
        cluster.Bus.Publish(Host.Operator, new Envelope("quorum", order));
    }

    /// <summary>
    /// Wants a database that went back accepted, whatever still runs: whether it is too early, quorum has to know (rule S14). What a person has to
    /// look after, as the command says, is a node that no time ends and that the database does not know at all.
    /// </summary>
    public void AcceptArbiter()
    {
        if (cluster.Arbiter is { IsTrusted: false, Era: var era } && !cluster.AllMachines.Any(RunsUnknown))
        {
            cluster.Bus.Publish(Host.Operator, new Envelope("quorum", new AcceptArbiter { RequestId = $"accept{++_requests}", Era = era }));
        }
    }

    /// <summary>Wants a database that has just gone back accepted, and says so again and again.</summary>
    public void HurryToAccept()
    {
        for (int times = 0; times < AcceptancesMax; times++)
        {
            _world.After(_world.Chance.Between(0, LongestHurry), null, AcceptArbiter);
        }
    }

    private bool RunsUnknown(NodeMachine machine) => !cluster.TimeFences
        && machine.Running.Values.Any(life => cluster.Store.Peek<NodeLeases>(NodeLeases.KeyOf(machine.Name))?.Find(life) is null);

    /// <summary>Wants every service to run: takes failed ones out of their state and enables what is off.</summary>
    public void WantAllStarted()
    {
        cluster.Arbiter.Drained.ToList().ForEach(Undrain);
        foreach (ServiceName service in cluster.Services)
        {
            bool isAsked = cluster.Judge.Commands().Any(command => command.Service == service && command.Answers == 0);
            if (isAsked || cluster.Store.Peek<ServiceRow>(ServiceRow.KeyOf(service)) is not { Record: var record })
            {
                continue;
            }

            if (record.IsFrozen)
            {
                Send(service, ServiceCommands.Unfreeze, null);
            }
            else if (record.State == ServiceState.Failed || IsHeldElsewhere(record))
            {
                Send(service, ServiceCommands.Disable, null);
            }
            else if (record is { State: ServiceState.Disabled, Journey: null } or { AwaitsTransition: true })
            {
                Send(service, ServiceCommands.Enable, null);
            }
        }
    }

    /// <summary>Its host or an edit may keep it off the node of its hold. Only another stop frees it, as the refusal says.</summary>
    private bool IsHeldElsewhere(ServiceRecord record) => record is { State: ServiceState.Disabled, Hold: not null, Journey: null }
        && (_world.HasEdits || cluster.Configuration.FindService(record.Name) is { Hosts.IsEmpty: false });

    public void Drain(NodeName node) =>
        cluster.Bus.Publish(Host.Operator, new Envelope("quorum", new DrainNode { RequestId = $"drain{++_requests}", Node = node }));

    public void Undrain(NodeName node) =>
        cluster.Bus.Publish(Host.Operator, new Envelope("quorum", new UndrainNode { RequestId = $"undrain{++_requests}", Node = node }));

    /// <summary>The row of the last command; null until it has a result.</summary>
    public CommandRow? LastResult => cluster.Store.Peek<CommandRow>(CommandRow.KeyOf($"r{_requests}")) is { Answers: > 0 } row ? row : null;

    public void Send(ServiceName service, string kind, NodeName? node)
    {
        List<SchedulerReplica> ready = [.. cluster.Schedulers.Where(replica => !replica.Life.IsDead && !replica.Life.IsPaused)];
        if (ready.Count == 0)
        {
            return;
        }

        SchedulerReplica replica = _world.Chance.OneOf(ready);
        IServiceCommand command = ServiceCommands.Message(kind, $"r{++_requests}", service, node);
        _world.Begin(replica.Life, async () =>
        {
            try
            {
                await replica.AcceptAsync(command);
            }
            catch (StoreGoneException)
            {
                // Not accepted, as far as the operator knows.
            }
        });
    }
}
