using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Operations;
using Quorate.Executor.Core.Trees;
using Quorate.Hosting.Timing;
using Quorate.Model.Deltas;
using Quorate.Model.Holdings;
using Quorate.Model.Resources;

namespace Quorate.Executor.Service.Operations;

/// <summary>Applies a newer configuration to one service while it keeps running. Source: rgmanager.md 2.9.</summary>
internal sealed class ChangeOperations(LocalService service, ActorContext context)
{
    private const string StartAction = "start";
    private const string StopAction = "stop";
    private const string ReconfigureAction = "reconfig";

    /// <summary>Stops and verifies some resources, and only then removes them from the journal (rules S9 and S10).</summary>
    public async Task<OperationResult> CondstopAsync(OperateService order, CancellationToken cancellation)
    {
        if (service.Running is not { } local)
        {
            return OperationResult.NotRunningHere;
        }

        ChangeLookup change = await context.Trees.FindChangeAsync(order, local, context.WasLeftStopped(service.Name), cancellation);
        if (change.Delta is not { Kept: { } kept } delta)
        {
            return OperationResult.Refused(
                change.Delta is null ? change.Problem : "the service itself changed: it has to be stopped as a whole");
        }

        ImmutableHashSet<string> unproven = service.Checks?.Unproven ?? [], idle = service.Checks?.NotExpected ?? [];
        service.EndChecks();
        LocalTree left = local.With(kept, local.ConfigurationDigest, local.ConfigurationVersion, order.Node);
        OperationResult result = await StopResourcesAsync(order, [.. delta.Down.Select(step => step.Node)], left, cancellation);
        if (result.Outcome == OperationOutcome.Succeeded)
        {
            service.Journaled = left;
        }

        // After a failure the whole service will be stopped. The checks continue, so that nothing depends on the arrival of that stop.
        service.BeginChecks();
        service.Checks?.Unproven = unproven;

        // If only resources that were left stopped cannot be verified, stopping the healthy ones would gain nothing.
        bool isHarmless = !delta.Down.IsEmpty && delta.Down.All(step => idle.Contains(step.Node.Label));
        return result.Outcome == OperationOutcome.Failed && isHarmless ? OperationResult.Refused(result.Detail) : result;
    }

    /// <summary>Journals the new tree, and then starts or reconfigures some resources (rule S9).</summary>
    public async Task<OperationResult> CondstartAsync(OperateService order, CancellationToken cancellation)
    {
        if (service.Running is not { } local)
        {
            return OperationResult.NotRunningHere;
        }

        ChangeLookup change = await context.Trees.FindChangeAsync(order, local, context.WasLeftStopped(service.Name), cancellation);
        if (change is not { Delta: { } delta, Tree: { } tree, Additions: { } additions })
        {
            return OperationResult.Refused(change.Problem);
        }

        LocalTree wanted = local.With(tree, order.ConfigurationDigest, order.ConfigurationVersion, order.Node);
        bool isRename = !delta.Down.IsEmpty;
        if (isRename && await FindRenameObstacleAsync(service.Name, local, wanted, cancellation) is { } obstacle)
        {
            return OperationResult.Refused($"{delta.Down[0].Node.Label} has to be stopped first: {obstacle}");
        }

        ImmutableHashSet<string> unproven = service.Checks?.Unproven ?? [];
        service.EndChecks();
        OperationResult? result = await context.Journal.TryBeginAsync(order, wanted, cancellation);
        if (result is null)
        {
            service.Journaled = wanted;
            IEnumerable<(ResourceNode, AgentInvocation)> steps =
                from step in delta.Up let run = RunOf(step) where run is not null select (step.Node, run);
            result = await context.Runner.StartAsync(service.Name, isRename ? [] : steps, additions, cancellation);
            result = await context.Journal.FinishAsync(order, wanted, result, cancellation);
        }

        if (result.Outcome == OperationOutcome.Succeeded && !isRename)
        {
            context.LeftStopped(service.Name, [.. result.LeftStopped ?? []]);
            unproven = unproven.Union(additions.Dispensable);
        }

        service.BeginChecks();
        service.Checks?.Unproven = unproven;
        if (result.Outcome == OperationOutcome.Succeeded)
        {
            await context.Exports.RecoverReleasedLocksAsync(service.Name, cancellation);
        }

        return result;
    }

    /// <summary>Takes over the resources of the service's old name. That name's actor does the work, between its own operations.</summary>
    public async Task<OperationResult> RenameAsync(OperateService order, ServiceName oldName, CancellationToken cancellation)
    {
        TreeLookup lookup = await context.Trees.FindAsync(order, cancellation);
        if (lookup.Tree is not { } tree)
        {
            return OperationResult.Refused(lookup.Problem);
        }

        if (service.MayRun || context.Actors.GetValueOrDefault(oldName) is not { Service.MayRun: true } old)
        {
            return OperationResult.Refused(service.MayRun ? "it may run here already" : $"{oldName} does not run here");
        }

        LocalTree wanted = LocalTree.Of(tree, order) with { StartEpoch = order.Epoch };
        TaskCompletionSource<Task<OperationResult?>> turn = new(TaskCreationOptions.RunContinuationsAsynchronously);
        bool isQueued = old.TryAdd(context.Stops, ended =>
        {
            Task<OperationResult?> renaming = TryTakeOverAsync(order, old.Service, wanted, ended);
            turn.SetResult(renaming);
            return renaming;
        });
        OperationResult? refused =
            isQueued ? await await turn.Task.RelayAsync().WaitAsync(cancellation) : OperationResult.Refused($"{oldName} is busy");
        if (refused is not null)
        {
            return refused;
        }

        service.BeginChecks();
        return OperationResult.Succeeded(isRunning: true, $"renamed from {oldName}");
    }

    /// <summary>Returns a refusal, or null. Afterwards the old name has no resources, and a stop of it runs no agent.</summary>
    private async Task<OperationResult?> TryTakeOverAsync(
        OperateService order, LocalService old, LocalTree wanted, CancellationToken cancellation)
    {
        if (old.Running is not { } local)
        {
            return OperationResult.Refused($"{old.Name} does not run here");
        }

        OperationResult? refused = await FindRenameObstacleAsync(old.Name, local, wanted, cancellation) is { } obstacle
            ? OperationResult.Refused(obstacle)
            : await context.Journal.TryBeginAsync(order, wanted, cancellation, isRename: true);
        if (refused is null)
        {
            // The new name first, so that a shared file system is never without a user.
            service.MarkStarted(wanted);
            old.EndChecks();
            old.Journaled = local with { Tree = null, Stop = [], Monitor = [], MountPoints = [] };
            old.MarkStopped();
        }

        return refused;
    }

    /// <summary>Why the resources cannot keep running under the names of another tree; null if every monitor finds them by those.</summary>
    private async Task<string?> FindRenameObstacleAsync(
        ServiceName owner, LocalTree running, LocalTree wanted, CancellationToken cancellation)
    {
        if (running.Tree is not { } before || wanted.Tree is not { } after || !Renaming.IsPure(before, after))
        {
            return "more than names changed";
        }

        return Renaming.Obstacle(before, after)
            ?? (await context.Resources.ProbeAsync(owner, wanted.Monitor, cancellation) is { IsWhole: false } probe
                ? $"{probe.Resource} is not found running under the new names"
                : null);
    }

    private async Task<OperationResult> StopResourcesAsync(
        OperateService order, ResourceNode[] down, LocalTree kept, CancellationToken cancellation)
    {
        // This includes a clusterfs, which a stop of the whole service may leave mounted: it may have another device from now on.
        ImmutableArray<AgentInvocation> stops = OnNode.Named(
            down.Where(node => Listed.Has(node, StopAction)).Select(node => InvocationOf.Action(node, StopAction)), order.Node);
        ImmutableArray<AgentInvocation> monitors = OnNode.Named(down.Select(node => InvocationOf.Monitor(node)), order.Node);
        OperationResult stopped = await context.Runner.StopAndVerifyAsync(service.Name, stops, monitors, cancellation, service.Release);
        if (stopped.IsRunning != false)
        {
            return stopped;
        }

        OperationResult done =
            OperationResult.Succeeded(isRunning: true, $"{down.Length} resources are verified stopped; the others keep running");
        return await context.Journal.TryBeginAsync(order, kept, cancellation)
            ?? await context.Journal.FinishAsync(order, kept, done, cancellation);
    }

    /// <summary>Only agents of rgmanager have <c>reconfig</c>. Any other is started again, which must not harm its resource.</summary>
    /// <remarks>A script is left alone: only Quorate reads what can change in it, and a start could launch a second daemon.</remarks>
    private static AgentInvocation? RunOf(ResourceOperation step)
    {
        ResourceNode node = step.Node;
        bool isReconfigured = step.Kind == OperationKind.Reconfigure && AgentCall.For(node) is { Class: AgentClass.Rgmanager }
            && node.Actions.Any(action => action.Name == ReconfigureAction);
        return isReconfigured ? InvocationOf.Action(node, ReconfigureAction)
            : step.Kind == OperationKind.Reconfigure && AgentCall.For(node) is { Class: AgentClass.Lsb } ? null
            : Listed.Has(node, StartAction) ? InvocationOf.Action(node, StartAction)
            : null;
    }
}
