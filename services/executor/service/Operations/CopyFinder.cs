using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Operations;
using Quorate.Executor.Core.Trees;
using Quorate.Model.Resources;

namespace Quorate.Executor.Service.Operations;

/// <summary>Probes this node for a copy of one service that the cluster has not started. For one caller at a time.</summary>
internal sealed class CopyFinder(ServiceName service, ActorContext context)
{
    private ImmutableHashSet<string> _survivors = [];

    public async Task<CopyProbe> ProbeAsync(ResourceNode tree, CancellationToken cancellation)
    {
        ImmutableArray<AgentInvocation> monitors = [.. ProbePlan.Of(tree).Select(run => OnNode.Named(run, context.Node))];
        List<(AgentInvocation Run, AgentResult Result)> answers = [];
        foreach (AgentInvocation monitor in monitors.Where(run => !IsShared(tree, run)))
        {
            answers.Add((monitor, await context.Runner.MonitorAsync(service, monitor, cancellation)));
        }

        // Another service may have started a shared resource meanwhile.
        answers.RemoveAll(answer => IsShared(tree, answer.Run));
        CopyProbe probe = CopyProbe.Of(answers);

        // A shared resource is no sign of a copy, but a complete copy needs it.
        ImmutableArray<AgentInvocation> shared = [.. monitors.Where(run => IsShared(tree, run) && !StopRules.IsTrusted(run))];
        return probe with
        {
            Running = [.. probe.Running.Select(found => found with { SurvivedStop = _survivors.Contains(found.Resource) })],
            IsComplete = probe.IsComplete && (await context.Runner.ProbeAsync(service, shared, cancellation)).IsWhole,
        };
    }

    /// <summary>Stops the reserved units of a copy. The probe that follows shows what is left.</summary>
    public async Task StopUnitsAsync(ResourceNode tree, CancellationToken cancellation)
    {
        HashSet<string> reserved = [.. ReservedUnits.In(tree).Select(unit => unit.Label)];
        ImmutableArray<AgentInvocation> Own(IEnumerable<AgentInvocation> runs) =>
            [.. runs.Where(run => reserved.Contains(run.Resource) && !IsShared(tree, run)).Select(run => OnNode.Named(run, context.Node))];
        if (await context.Runner.StopStrayAsync(service, Own(StopPlan.Of(tree)), Own(ProbePlan.Of(tree)), cancellation) is { } problem)
        {
            context.Logger.StrayNotStopped(service.Value, context.Node.Value, problem);
        }
    }

    /// <summary>Remembers what still reports "running" after the stop of a stray.</summary>
    public async Task NoteSurvivorsAsync(ResourceNode tree, CancellationToken cancellation) =>
        _survivors = [.. (await ProbeAsync(tree, cancellation)).Running.Select(found => found.Resource)];

    /// <summary>A role has the resources of its instances, but its monitors report only a promoted one.</summary>
    private bool IsShared(ResourceNode tree, AgentInvocation run) =>
        run.InClone is not { IsRole: true } && (SharedFileSystem.Is(run) || context.IsUsedByOthers(service, tree, run.Resource));
}
