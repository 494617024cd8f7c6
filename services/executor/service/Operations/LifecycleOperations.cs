using System.Collections.Immutable;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Core.Operations;
using Quorate.Executor.Core.Trees;

namespace Quorate.Executor.Service.Operations;

/// <summary>Starts, stops, probes and convalesces one service as a whole.</summary>
internal sealed class LifecycleOperations(LocalService service, ActorContext context)
{
    /// <summary>Journals the tree and starts it. After a failure, the scheduler's next operation stops what has started.</summary>
    public async Task<OperationResult> StartAsync(OperateService order, CancellationToken cancellation)
    {
        TreeLookup lookup = await context.Trees.FindAsync(order, cancellation);
        if (lookup.Tree is not { } tree)
        {
            // A resource type that this version cannot run is a failure, because another attempt would not help.
            OperationOutcome outcome = lookup.NotRunnable is null ? OperationOutcome.Refused : OperationOutcome.Failed;
            return new OperationResult { Outcome = outcome, Resource = lookup.NotRunnable, Detail = lookup.Problem };
        }

        LocalTree local = LocalTree.Of(tree, order);
        Additions additions = Additions.AtStart(tree, order.RanWithout ?? []);
        if (await context.Journal.TryBeginAsync(order, local, cancellation) is { } refused)
        {
            return refused;
        }

        service.MarkStarted(local);

        // The agent's action at the target of a migration. Only the start after it decides the result.
        if (order.Peer is { } source && Migration.Arrive(tree, source, order.Node) is { } arrival
            && await context.Resources.RunAsync(service.Name, OnNode.Named(arrival, order.Node), cancellation)
                is { IsSuccess: false } failed)
        {
            context.Resources.ReportFailure(service.Name, arrival, failed);
        }

        OperationResult result = await context.Runner.StartAsync(service.Name, StartPlan.WithResources(tree), additions, cancellation);
        result = await context.Journal.FinishAsync(order, local, result, cancellation);
        if (result.Outcome == OperationOutcome.Succeeded)
        {
            context.LeftStopped(service.Name, [.. result.LeftStopped ?? []]);
            service.BeginChecks();
            service.Checks?.Unproven = additions.Dispensable;
            await context.Exports.RecoverLocksAsync(service.Name, cancellation);
        }

        return result;
    }

    /// <summary>Runs every stop action, after which every monitor must report that its resource does not run.</summary>
    public async Task<OperationResult> StopAsync(OperateService order, CancellationToken cancellation)
    {
        (LocalTree? local, string problem) = await FindTreeAsync(order, cancellation);
        if (local is null)
        {
            // An incarnation begins with everything stopped, and nothing starts before it is journaled, so the tree is not needed.
            // The guard never sees this epoch, so only our record keeps a late start out after a restart of the executor (rule S8).
            return service is { StartEpoch: 0, MayRun: false } && context.IsRecorded(service.Name)
                ? OperationResult.Succeeded(isRunning: false, $"the service was never started on this node; {problem}")
                : OperationResult.Refused(problem);
        }

        service.EndChecks();
        local = order.IsConfirmedStopped ? local with { Stop = [], Monitor = [] } : local;
        StopProgress progress = service.LastStop = new StopProgress(order, context.InventoryChanged);
        if (await context.Journal.TryBeginAsync(order, local, cancellation) is { } refused)
        {
            return refused;
        }

        OperationResult result = await context.Runner.StopAsync(service.Name, local, service.Release, progress, cancellation);
        result = await context.Journal.FinishAsync(order, local, result, cancellation, isStopProven: result.IsRunning == false);
        if (result is { Outcome: OperationOutcome.Succeeded, IsRunning: false })
        {
            service.MarkStopped();
        }
        else if (result.Outcome == OperationOutcome.Failed)
        {
            ImmutableArray<AgentInvocation> monitors = context.Mounts.OwnOf(service.Name, SelfFence.Monitors(local.Tree, local.Monitor));
            return result with { RequestsFencing = SelfFence.IsRequired(await ProbeAsync(monitors, cancellation)) };
        }

        return result;
    }

    public async Task<OperationResult> ProbeAsync(OperateService order, CancellationToken cancellation)
    {
        (LocalTree? local, string problem) = await FindTreeAsync(order, cancellation);
        if (local is null)
        {
            return OperationResult.Refused(problem);
        }

        ImmutableArray<AgentInvocation> monitors = context.Mounts.OwnOf(service.Name, local.Monitor);
        OperationResult result = (await ProbeAsync(monitors, cancellation)).ToResult();

        // A service without monitors runs if it was started here.
        return monitors.IsEmpty ? result with { IsRunning = service.MayRun } : result;
    }

    public async Task<OperationResult> ConvalesceAsync(CancellationToken cancellation) =>
        !service.MayRun || service.Checks is not { } checks ? OperationResult.NotRunningHere
        : await checks.ConvalesceAsync(cancellation) is { } failure
            ? new OperationResult { Outcome = OperationOutcome.Failed, IsRunning = true, Detail = failure }
        : OperationResult.Succeeded(isRunning: true, "all resources are running");

    /// <summary>Concludes a start or condstart that an earlier executor left unfinished. It succeeds only if the journal says so.</summary>
    public async Task<OperationResult> ConcludeStartAsync(OperateService order, JournalEntry? journal, CancellationToken cancellation)
    {
        LocalTree? local = service.Journaled;
        OperationResult probe = local is null
            ? new OperationResult { Outcome = OperationOutcome.Failed, IsRunning = false, Detail = "the operation had not begun" }
            : (await ProbeAsync(local.Monitor, cancellation)).ToResult();
        bool wasWhole = journal is { Outcome: OperationOutcome.Succeeded } && journal.Epoch == order.Epoch
            && probe is { Outcome: OperationOutcome.Succeeded, Resource: null } && (probe.IsRunning == true || local is { Monitor: [] });
        OperationResult result = wasWhole ? probe with { IsRunning = true } : Answers.OfInterrupted(probe);
        if (wasWhole)
        {
            service.BeginChecks();
        }

        context.Logger.OperationResumed(service.Name.Value, order.Epoch, result.Detail);
        return result;
    }

    /// <summary>Begins the checks of a service that is started already, and probes all resources that were not left stopped.</summary>
    public async Task SuperviseAsync(CancellationToken cancellation)
    {
        if (service.Journaled is not { } local)
        {
            return;
        }

        service.BeginChecks();
        ImmutableHashSet<string> notExpected = service.Checks?.NotExpected ?? [];
        TreeProbe probe = await ProbeAsync(local.Monitor.RemoveAll(run => notExpected.Contains(run.Resource)), cancellation);
        context.Logger.ServiceAdopted(service.Name.Value, service.StartEpoch, probe.Detail);
        if (!probe.IsWhole && probe.Resource is { } resource && service.Checks?.TryScheduleRepair(resource) != true)
        {
            context.Failed(service.Name, service.StartEpoch, resource, probe.ExitCode, probe.Detail);
        }
    }

    private Task<TreeProbe> ProbeAsync(ImmutableArray<AgentInvocation> monitors, CancellationToken cancellation) =>
        context.Resources.ProbeAsync(service.Name, monitors, cancellation);

    /// <summary>The journaled tree, or else that of the operation's configuration.</summary>
    private async Task<(LocalTree? Local, string Problem)> FindTreeAsync(OperateService order, CancellationToken cancellation)
    {
        if (service.Journaled is { } local)
        {
            return (local, "");
        }

        TreeLookup lookup = await context.Trees.FindAsync(order, cancellation);
        return (lookup.Tree is { } tree ? LocalTree.Of(tree, order) : null, lookup.Problem);
    }
}
