using System.Collections.Immutable;
using Quorate.Contracts.Catalogue;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Operations;
using Quorate.Executor.Core.Trees;
using Quorate.Model.Resources;

namespace Quorate.Executor.Service.Operations;

/// <remarks>What runs here of a service although nobody ordered it. Source: rgmanager.md 4.2, stop-before-start.</remarks>
internal sealed partial class ServiceActor
{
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
        return isAdded ? known.Task : Task.FromResult(true);
    }

    private async Task<bool> TryStopStrayAsync(ResourceNode tree, CancellationToken cancellation)
    {
        ImmutableArray<AgentInvocation> monitors = Own(ProbePlan.Of(tree));
        TreeProbe probe = await context.Runner.ProbeAsync(service, monitors, cancellation);
        if (probe.IsRunning != true && !probe.HasLeftover)
        {
            return probe.IsRunning == false || monitors.All(run => run.Class != AgentClass.Systemd);
        }

        context.Messages.Raise(CatalogueMessage.RanWithoutOrder, service, service, context.Node);
        if (await context.Runner.StopStrayAsync(service, Own(StopPlan.Of(tree)), monitors, cancellation) is { } problem)
        {
            context.Logger.StrayNotStopped(service.Value, context.Node.Value, problem);
        }

        return true;
    }

    /// <summary>
    /// Without the file systems that many nodes may mount at once, and without what another service runs here by an order: neither says anything about this one.
    /// </summary>
    private ImmutableArray<AgentInvocation> Own(ImmutableArray<AgentInvocation> runs) =>
        [.. runs.Where(run => !SharedFileSystem.Is(run) && !context.IsUsedByOthers(service, run.Resource)).Select(run => OnNode.Named(run, context.Node))];
}
