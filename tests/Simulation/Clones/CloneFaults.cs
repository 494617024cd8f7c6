using Quorate.Contracts;
using Quorate.Model.Clones;
using Quorate.Scheduler.Service.Api;
using Quorate.Tests.Simulation.Engine;
using Quorate.Tests.Simulation.Nodes;

namespace Quorate.Tests.Simulation.Clones;

/// <summary>Mixes switchovers and the faults of a promotable clone into the <paramref name="other"/> faults.</summary>
internal sealed class CloneFaults(SimulatedCluster cluster, Operator @operator, Action other)
{
    private const int FaultMax = 8_000;

    private static readonly AgentFault[] Kinds = [AgentFault.Fail, AgentFault.Hang, AgentFault.Linger, AgentFault.Lie];

    private readonly World _world = cluster.World;

    /// <summary>Per thousand faults. With few others the cluster keeps working, so that promotions meet the clone's faults.</summary>
    private readonly int _others = cluster.World.Chance.OneOf([100, 300, 700]);

    public void Inject()
    {
        if (_world.Chance.PerThousand(_others))
        {
            other();
            return;
        }

        NodeMachine machine = _world.Chance.OneOf(cluster.Machines);
        ServiceName role = CloneMember.RoleOf(CloneConfiguration.Promotable);
        switch (_world.Chance.Below(8))
        {
            case 0: machine.CloneAgent.Promotions = _world.Chance.OneOf(Kinds); HealLater(machine); break;
            case 1: machine.CloneAgent.Demotions = _world.Chance.OneOf(Kinds); HealLater(machine); break;
            case 2: machine.CloneAgent.Lags = true; HealLater(machine); break;
            case 3: machine.Crash(CloneMember.InstanceOf(CloneConfiguration.Promotable, machine.Name)); break;
            case 4: @operator.Command(); break;
            case 5: @operator.Send(role, ServiceCommands.Relocate, null); break;
            default: @operator.Send(role, ServiceCommands.Relocate, machine.Name); break;
        }
    }

    private void HealLater(NodeMachine machine) => _world.After(_world.Chance.Between(500, FaultMax), null, machine.CloneAgent.Heal);
}
