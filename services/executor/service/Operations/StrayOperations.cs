using System.Collections.Immutable;
using Quorate.Contracts.Catalogue;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Operations;
using Quorate.Executor.Core.Trees;
using Quorate.Model.Resources;

namespace Quorate.Executor.Service.Operations;

/// <summary>Finds, adopts or stops a copy of one service that the cluster has not started. Source: rgmanager.md 4.2.</summary>
internal sealed class StrayOperations(LocalService service, ActorContext context)
{
    /// <summary>The resources that still reported "running" after the last stop of a stray.</summary>
    private ImmutableHashSet<string> _survivors = [];

    /// <summary>Probes for a copy, optionally after stopping its reserved units. Those of a service that may run here are kept.</summary>
    public async Task<CopyProbe> FindAsync(ResourceNode tree, bool stopsUnits, CancellationToken cancellation)
    {
        if (stopsUnits && !service.MayRun)
        {
            HashSet<string> reserved = [.. ReservedUnits.In(tree).Select(unit => unit.Label)];
            ImmutableArray<AgentInvocation> Units(IEnumerable<AgentInvocation> runs) =>
                OnNode.Named(runs.Where(run => reserved.Contains(run.Resource) && !IsNoEvidence(tree, run)), context.Node);
            await context.Runner.StopStrayAsync(service.Name, Units(StopPlan.Of(tree)), Units(ProbePlan.Of(tree)), cancellation);
        }

        return await ProbeAsync(tree, cancellation) with { IsJournaled = service.MayRun };
    }

    /// <summary>Journals a start of the copy, and starts nothing. It probes again, because the copy may have moved or stopped.</summary>
    public async Task<OperationResult> AdoptAsync(OperateService order, CancellationToken cancellation)
    {
        TreeLookup lookup = await context.Trees.FindAsync(order, cancellation);
        CopyProbe probe = lookup.Tree is null ? CopyProbe.Failed(lookup.Problem) : await ProbeAsync(lookup.Tree, cancellation);
        if (lookup.Tree is not { } tree || !probe.IsComplete)
        {
            // After a restart of the executor the adoption may be journaled already, and only a stop undoes that.
            OperationOutcome outcome = service.StartEpoch == order.Epoch ? OperationOutcome.Failed : OperationOutcome.Refused;
            return new OperationResult { Outcome = outcome, Detail = probe.Problem ?? "it no longer runs there completely" };
        }

        LocalTree local = LocalTree.Of(tree, order);
        if (await context.Journal.TryBeginAsync(order, local, cancellation) is { } refused)
        {
            return refused;
        }

        service.MarkStarted(local);

        // The guard records a guest's name at a start or validation, so that it can stop the guest without its definition.
        foreach (AgentInvocation validation in ResourceOrder.Start(tree)
            .Select(node => InvocationOf.Action(node, MigrationOperations.ValidateAction))
            .OfType<AgentInvocation>().Where(run => run.Type == "VirtualDomain"))
        {
            await context.Resources.RunAsync(service.Name, OnNode.Named(validation, order.Node), cancellation);
        }

        OperationResult result = OperationResult.Succeeded(isRunning: true, "adopted the running copy");
        result = await context.Journal.FinishAsync(order, local, result, cancellation);
        if (result.Outcome == OperationOutcome.Succeeded)
        {
            service.BeginChecks();
        }

        return result;
    }

    /// <summary>Stops a running copy, unless the service is journaled. Returns false while a starting unit leaves that open.</summary>
    public async Task<bool> TryStopAsync(ResourceNode tree, CancellationToken cancellation)
    {
        if (service.Journaled is not null)
        {
            return true;
        }

        ImmutableArray<AgentInvocation> Own(IEnumerable<AgentInvocation> runs) =>
            OnNode.Named(runs.Where(run => !IsShared(tree, run)), context.Node);
        ImmutableArray<AgentInvocation> monitors = Own(ProbePlan.Of(tree));
        TreeProbe probe = await context.Resources.ProbeAsync(service.Name, monitors, cancellation);
        if (probe.IsRunning != true && !probe.HasLeftover)
        {
            return probe.IsRunning == false || monitors.All(run => run.Class != AgentClass.Systemd);
        }

        context.Messages.Raise(CatalogueMessage.RanWithoutOrder, service.Name, service.Name, context.Node);
        if (!await context.Runner.StopStrayAsync(service.Name, Own(StopPlan.Of(tree)), monitors, cancellation))
        {
            _survivors = [.. (await ProbeAsync(tree, cancellation)).Running.Select(found => found.Resource)];
        }

        return true;
    }

    private async Task<CopyProbe> ProbeAsync(ResourceNode tree, CancellationToken cancellation)
    {
        ImmutableArray<AgentInvocation> monitors = OnNode.Named(ProbePlan.Of(tree), context.Node);
        List<(AgentInvocation Run, AgentResult Result)> results = [];
        foreach (AgentInvocation monitor in monitors.Where(run => !IsNoEvidence(tree, run)))
        {
            results.Add((monitor, await context.Resources.RunAsync(service.Name, monitor, cancellation)));
        }

        // Another service may have started a shared resource meanwhile.
        results.RemoveAll(result => IsNoEvidence(tree, result.Run));
        CopyProbe probe = CopyProbe.Of(results);

        // A shared resource is no sign of a copy, but a complete copy needs it.
        ImmutableArray<AgentInvocation> shared = [.. monitors.Where(run => IsNoEvidence(tree, run) && !StopRules.IsTrusted(run))];
        return probe with
        {
            Running = [.. probe.Running.Select(found => found with { SurvivedStop = _survivors.Contains(found.Resource) })],
            IsComplete = probe.IsComplete && (await context.Resources.ProbeAsync(service.Name, shared, cancellation)).IsWhole,
        };
    }

    /// <summary>True for a file system that many nodes may mount, and for a resource that another service runs here.</summary>
    private bool IsShared(ResourceNode tree, AgentInvocation run) =>
        SharedFileSystem.Is(run) || context.IsUsedByOthers(service.Name, tree, run.Resource);

    /// <summary>A role shares the resources of its instances, but its monitors report only a promoted one.</summary>
    private bool IsNoEvidence(ResourceNode tree, AgentInvocation run) => run.InClone is not { IsRole: true } && IsShared(tree, run);
}
