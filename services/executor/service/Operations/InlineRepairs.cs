using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Executor.Core.Status;
using Quorate.Model.Resources;

namespace Quorate.Executor.Service.Operations;

/// <summary>Stops and starts parts of one running service, as <see cref="InlineRecovery"/> decides.</summary>
/// <param name="service">The service.</param>
/// <param name="context">Of its actor.</param>
/// <param name="tree">Its resources.</param>
/// <param name="started">Called for each subtree that was started.</param>
internal sealed class InlineRepairs(ServiceName service, ActorContext context, ResourceNode tree, Action<ResourceNode> started)
{
    /// <summary>A request check is never left out, although release 0.5.0 may have recorded that.</summary>
    public InlineRecovery Recovery { get; private set; } =
        InlineRecovery.Of(tree).LeavingOut(context.WasLeftStopped(service).RemoveAll(RequestCheck.IsLabel));

    /// <summary>The added resources that have not passed a check yet. One that fails is left stopped, and fails nothing else.</summary>
    public ImmutableHashSet<string> Unproven { get; set => field = value.Except(value.Where(RequestCheck.IsLabel)); } = [];

    /// <summary>Starts again what was left stopped, one subtree after the other; each that runs is checked from then on.</summary>
    /// <returns>What could not be started, and is left stopped with those after it; null when all runs.</returns>
    public async Task<string?> ConvalesceAsync(CancellationToken cancellation)
    {
        foreach ((ResourceNode subtree, InlineRecovery next) in Recovery.Convalesce())
        {
            if (await context.Runner.StartSubtreeAsync(service, subtree, cancellation) is { } failure)
            {
                await LeaveStoppedAsync(subtree, cancellation);
                return failure;
            }

            Recovery = next;
            Unproven = Unproven.Union(ResourceOrder.Start(subtree).Select(node => node.Label));
            context.LeftStopped(service, Recovery.LeftStopped);
            started(subtree);
            await context.Exports.RecoverReleasedLocksAsync(service, cancellation);
        }

        return null;
    }

    /// <returns>Why the whole service has failed; null where it has not.</returns>
    public async Task<string?> RepairAsync(int failed, InlineStep step, InlineRecovery next, CancellationToken cancellation)
    {
        if (step is InlineStep.Quiesce quiesce)
        {
            context.Logger.SubtreeLeftStopped(service.Value, quiesce.Subtree.Label);
            await LeaveStoppedAsync(quiesce.Subtree, cancellation);
            // Not before: an operation that comes in between leaves it as it was, and a later check finds it again.
            Recovery = next;
            context.LeftStopped(service, Recovery.LeftStopped);
            return null;
        }

        Recovery = next;
        switch (step)
        {
            case InlineStep.Tolerate tolerate:
                context.Logger.FailureTolerated(service.Value, tolerate.Count, tolerate.Max);
                return null;
            case InlineStep.Restart restart:
                context.Logger.SubtreeRestarted(service.Value, restart.Subtree.Label, restart.Count, restart.Max);
                string? failure = await RestartAsync(restart.Subtree, cancellation);
                // What is not critical fails nothing: it is left out then.
                return failure is not null && Recovery.NotStartedAgain(failed, restart.Subtree) is { } without
                    ? await RepairAsync(failed, new InlineStep.Quiesce(restart.Subtree), without, cancellation)
                    : failure;
            case InlineStep.Fail fail:
                return fail.Why;
            default:
                throw new InvariantViolation($"unknown inline step {step.GetType().Name}");
        }
    }

    /// <summary>What is not critical fails nothing, not even by its stop: the stop of the whole service has to prove it anyway.</summary>
    private async Task LeaveStoppedAsync(ResourceNode subtree, CancellationToken cancellation)
    {
        if (await context.Runner.StopSubtreeAsync(service, subtree, cancellation) is { } failure)
        {
            context.Logger.SubtreeNotStopped(service.Value, subtree.Label, failure);
        }
    }

    /// <returns>Why the restart failed; null if it succeeded.</returns>
    public async Task<string?> RestartAsync(ResourceNode subtree, CancellationToken cancellation)
    {
        string? failure = await context.Runner.StopSubtreeAsync(service, subtree, cancellation)
            ?? await context.Runner.StartSubtreeAsync(service, Recovery.Remaining(subtree), cancellation);
        if (failure is null)
        {
            started(subtree);
            await context.Exports.RecoverReleasedLocksAsync(service, cancellation);
            return null;
        }

        return $"inline recovery of {subtree.Label} failed: {failure}";
    }
}
