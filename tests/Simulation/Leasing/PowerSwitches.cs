using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Model.Fencing;
using Quorate.Quorum.Core.Fencing;
using Quorate.Quorum.Drivers;
using Quorate.Quorum.Service.Fencing;
using Quorate.Tests.Simulation.Engine;
using Quorate.Tests.Simulation.Nodes;

namespace Quorate.Tests.Simulation.Leasing;

/// <summary>The fence agents of one replica. Every device switches the power of its machine.</summary>
internal sealed class PowerSwitches(SimulatedCluster cluster, Life life) : IFenceAgents
{
    private const int RunMin = 50;
    private const int RunMax = 600;

    private readonly World _world = cluster.World;

    public static FenceAgentSettings Settings { get; } = new([], TimeSpan.FromMilliseconds(RunMax));

    public Task<ImmutableArray<FenceMethod>> MethodsOfAsync(ClusterNode node, CancellationToken cancellation) =>
        Task.FromResult(node.FenceMethods);

    public TimeSpan LimitOf(FenceDevice device, FenceAction action) => Settings.Timeout;

    public async Task<(FenceOutcome Outcome, string Detail)> RunAsync(
        NodeName node, FenceDevice device, FenceAction action, CancellationToken cancellation)
    {
        _world.Tell($"{life}: runs the fence agent of {device.Name}: {action}");
        if (action == FenceAction.Off && !HasDurableClaim(node) && !cluster.SuccessorJudge.WasSilentForMajority(node))
        {
            _world.Violate($"{life} switches {node} off without a claim on disk or the silence of a majority");
        }

        await _world.Delay(_world.Chance.Between(RunMin, RunMax), life);
        int method = cluster.Configuration.Nodes.Single(known => known.Name == node).FenceMethods
            .TakeWhile(known => !known.Devices.Contains(device)).Count();
        FenceOutcome outcome = cluster.IsBroken(node, method) ? FenceOutcome.Failed : Act(cluster.MachineOf(node), action);
        await _world.Delay(cluster.FenceResponseDelay, life);
        return (outcome, "");
    }

    private bool HasDurableClaim(NodeName node) => (cluster.Store.Peek<NodeLeases>(NodeLeases.KeyOf(node))?.Rows ?? []).Any(lease =>
        cluster.Store.Peek<FenceRow>(FenceTable.KeyOf(node, lease.Incarnation))?.Replica == life.ToString());

    private FenceOutcome Act(NodeMachine machine, FenceAction action)
    {
        bool lies = _world.Breaks(Mutation.FencingSkipped)
            || (_world.Breaks(Mutation.EndedBeforeStatus) && !HasDurableClaim(machine.Name));
        switch (action)
        {
            case FenceAction.Status:
                return machine.IsOn && !lies ? FenceOutcome.IsOn : FenceOutcome.IsOff;
            case FenceAction.Off when !lies:
                machine.SwitchOff("fenced");
                break;
            case FenceAction.On:
                machine.SwitchOn();
                break;
        }

        return FenceOutcome.Done;
    }
}
