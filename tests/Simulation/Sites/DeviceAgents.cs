using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Model.Fencing;
using Quorate.Quorum.Core.Fencing;
using Quorate.Quorum.Drivers;
using Quorate.Quorum.Service.Fencing;
using Quorate.Tests.Simulation.Engine;

namespace Quorate.Tests.Simulation.Sites;

/// <summary>The fence agents of one process. A device is slow, fails at times, and carries out a command whose agent has ended.</summary>
internal sealed class DeviceAgents(Site site, SiteMachine own, Life process) : IFenceAgents
{
    /// <summary>Per thousand failures in which only the response is lost.</summary>
    private const int LostResponses = 250;

    /// <summary>A pair reads an operator's confirmation in its next step.</summary>
    private const int ConfirmationLagMax = 200;

    private readonly World _world = site.World;

    public static FenceAgentSettings Settings { get; } = new([], TimeSpan.FromSeconds(4));

    public Task<ImmutableArray<FenceMethod>> MethodsOfAsync(ClusterNode node, CancellationToken cancellation) =>
        Task.FromResult(node.FenceMethods);

    public TimeSpan LimitOf(FenceDevice device, FenceAction action) => Settings.Timeout;

    public async Task<(FenceOutcome Outcome, string Detail)> RunAsync(
        NodeName node, FenceDevice device, FenceAction action, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        (SiteMachine target, SitePlan plan, Chance chance) = (site.MachineOf(node), site.Plan, _world.Chance);
        if (target.Has(Disturbance.BrokenAgent) && plan.AgentFault is var (code, error))
        {
            _world.Tell($"{process}: the agent of {node} is broken, and does no {action}");
            site.Judge.CheckCommand(own, target, action, takesEffect: false);
            await _world.Delay(chance.Between(5, 100), process);
            string output = _world.Breaks(Mutation.ExitStatusIsProof) ? "Status: OFF" : "";
            return (FenceReply.OutcomeOf(action, action == FenceAction.Status ? 2 : code, output, error), error);
        }

        bool isReached = !target.Has(Disturbance.DeviceOutage) && (plan.HasDeviceNetwork || own.HasLink);
        bool fails = !isReached || (chance.PerThousand(plan.DeviceFailuresPerThousand) && _world.Now < site.DevicesHealAt);
        bool acts = !fails || (isReached && chance.PerThousand(LostResponses));
        int duration = chance.Between(acts && action != FenceAction.Status ? plan.DeviceMilliseconds / 2 : 20, plan.DeviceMilliseconds);
        int effectAt = chance.Between(duration / 2, duration);
        _world.Tell($"{process}: sends {action} to the device of {node}{(!acts ? " in vain" : fails ? ", whose response is lost" : "")}");
        site.Judge.CheckCommand(own, target, action, acts);

        TaskCompletionSource<FenceOutcome> response = new();
        long sentAt = _world.Now;
        _world.After(effectAt, null, () =>
        {
            FenceOutcome outcome = !acts ? FenceOutcome.Failed
                : target == site.Wiring.Victim ? site.Wiring.Act(action) : Act(target, action);
            if (action == FenceAction.Off && sentAt <= target.LeftAt + ConfirmationLagMax)
            {
                // The command was under way when the operator took over, so Quorate does not undo it.
                target.LeaveToOperator();
            }

            _world.After(duration - effectAt, process, () => response.TrySetResult(fails ? FenceOutcome.Failed : outcome));
        });
        using CancellationTokenRegistration kill = cancellation.Register(() => response.TrySetCanceled(cancellation));
        return (await response.Task, "");
    }

    private FenceOutcome Act(SiteMachine target, FenceAction action)
    {
        switch (action)
        {
            case FenceAction.Status:
                return target.Power == Power.On ? FenceOutcome.IsOn : FenceOutcome.IsOff;
            case FenceAction.Off:
                target.SwitchOff(Power.Fenced);
                site.Judge.CheckPowerOff(target);
                return FenceOutcome.Done;
            case FenceAction.On when site.Database.Primary is null && _world.Breaks(Mutation.PowerOnNeedsDatabase):
                return FenceOutcome.Done;
            case FenceAction.On:
                target.SwitchOn();
                return FenceOutcome.Done;
            default:
                throw new NotSupportedException($"a power device gets no {action}");
        }
    }
}
