using System.Collections.Immutable;
using Quorate.Contracts.Catalogue;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Operations;
using Quorate.Executor.Core.Trees;
using Quorate.Hosting.Timing;
using Quorate.Model.Resources;

namespace Quorate.Executor.Service.Operations;

/// <remarks>What runs here of a service although nobody ordered it. Source: rgmanager.md 4.2, stop-before-start.</remarks>
internal sealed partial class ServiceActor
{
    private CopyFinder Copies => field ??= new(service, context);

    /// <summary>Probes for a copy that the cluster has not started. Takes its turn among the service's operations.</summary>
    /// <param name="tree">The service as it is configured.</param>
    /// <param name="stopsUnits">True to stop its reserved units first, unless the cluster has started it here.</param>
    public Task<CopyProbe> FindCopyAsync(ResourceNode tree, bool stopsUnits)
    {
        TaskCompletionSource<CopyProbe> found = new(TaskCreationOptions.RunContinuationsAsynchronously);
        bool isAdded = TryAdd(context.Looks, async cancellation =>
        {
            try
            {
                await (stopsUnits && !MayRun ? Copies.StopUnitsAsync(tree, cancellation) : Task.CompletedTask);
                found.TrySetResult(await Copies.ProbeAsync(tree, cancellation) with { IsJournaled = MayRun });
            }
            finally
            {
                found.TrySetResult(CopyProbe.Failed("the probe was interrupted"));
            }
        });
        return isAdded ? found.Task.RelayAsync() : Task.FromResult(CopyProbe.Failed("too many operations are queued for the service"));
    }

    /// <summary>
    /// Asks whether it runs here, and stops it then. Takes its turn among the service's orders; one that came before says what is to be, and nothing is asked.
    /// </summary>
    /// <param name="tree">The service as it is configured.</param>
    /// <returns>False while that cannot be said yet, because a unit is just starting: ask again.</returns>
    public Task<bool> StopStrayAsync(ResourceNode tree)
    {
        TaskCompletionSource<bool> known = new(TaskCreationOptions.RunContinuationsAsynchronously);
        bool isAdded = TryAdd(context.Looks, async cancellation =>
        {
            try
            {
                known.TrySetResult(_local is not null || await TryStopStrayAsync(tree, cancellation));
            }
            finally
            {
                known.TrySetResult(true);
            }
        });
        return isAdded ? known.Task.RelayAsync() : Task.FromResult(true);
    }

    /// <summary>The copy is probed again, because it may have moved or stopped since the search. Nothing is ever started here.</summary>
    private async Task<OperationResult> AdoptCopyAsync(OperateService order, CancellationToken cancellation)
    {
        TreeLookup lookup = await context.Trees.FindAsync(order, cancellation);
        CopyProbe probe = lookup.Tree is null ? CopyProbe.Failed(lookup.Problem) : await Copies.ProbeAsync(lookup.Tree, cancellation);
        if (lookup.Tree is not { } tree || !probe.IsComplete)
        {
            // After a restart of the executor the adoption may be journaled already, and only a stop undoes that.
            OperationOutcome outcome = _startEpoch == order.Epoch ? OperationOutcome.Failed : OperationOutcome.Refused;
            return new OperationResult { Outcome = outcome, Detail = probe.Problem ?? "it no longer runs there completely" };
        }

        LocalTree local = LocalTree.Of(tree, order);
        OperationResult result = await context.Runner.AdoptAsync(order, local, tree, () => TakeStarted(local), cancellation);
        if (result.Outcome == OperationOutcome.Succeeded)
        {
            BeginChecks();
        }

        return result;
    }

    private async Task<bool> TryStopStrayAsync(ResourceNode tree, CancellationToken cancellation)
    {
        ImmutableArray<AgentInvocation> monitors = Own(tree, ProbePlan.Of(tree));
        TreeProbe probe = await context.Runner.ProbeAsync(service, monitors, cancellation);
        if (probe.IsRunning != true && !probe.HasLeftover)
        {
            return probe.IsRunning == false || monitors.All(run => run.Class != AgentClass.Systemd);
        }

        context.Messages.Raise(CatalogueMessage.RanWithoutOrder, service, service, context.Node);
        if (await context.Runner.StopStrayAsync(service, Own(tree, StopPlan.Of(tree)), monitors, cancellation) is { } problem)
        {
            context.Logger.StrayNotStopped(service.Value, context.Node.Value, problem);
            await Copies.NoteSurvivorsAsync(tree, cancellation);
        }

        return true;
    }

    /// <summary>
    /// Without the file systems that many nodes may mount at once, and without what another service runs here by an order: neither says anything about this one.
    /// </summary>
    private ImmutableArray<AgentInvocation> Own(ResourceNode tree, ImmutableArray<AgentInvocation> runs) =>
    [
        .. runs.Where(run => !SharedFileSystem.Is(run) && !context.IsUsedByOthers(service, tree, run.Resource))
            .Select(run => OnNode.Named(run, context.Node)),
    ];
}
