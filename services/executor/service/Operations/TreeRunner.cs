using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Operations;
using Quorate.Executor.Core.Trees;
using Quorate.Hosting.Timing;
using Quorate.Model.Resources;

namespace Quorate.Executor.Service.Operations;

/// <summary>Starts resources in order, and stops them with verification (rule S9). The caller journals the operation.</summary>
/// <remarks>Every method throws <see cref="IOException"/> if the guard is gone.</remarks>
internal sealed class TreeRunner(NodeName node, ResourceRunner resources, SharedMounts mounts, BootClock clock, ILogger logger)
{
    /// <summary>Operations on the service queue behind the stop of a stray, and a hook script always looks like one.</summary>
    private const long StrayWaitMilliseconds = 1_000;

    /// <summary>Runs starts in order. A failure ends the operation, unless <paramref name="additions"/> can do without it.</summary>
    public async Task<OperationResult> StartAsync(
        ServiceName service, IEnumerable<(ResourceNode, AgentInvocation)> steps, Additions additions, CancellationToken cancellation)
    {
        HashSet<ResourceNode> leftOut = new(ReferenceEqualityComparer.Instance);
        List<(ResourceNode Resource, string Detail)> failures = [];
        foreach ((ResourceNode resource, AgentInvocation planned) in steps)
        {
            if (leftOut.Contains(resource))
            {
                continue;
            }

            AgentInvocation run = OnNode.Named(planned, node);
            AgentResult ended = await mounts.StartAsync(service, run, cancellation);
            if (AgentMeaning.IsStarted(run.Class, ended))
            {
                continue;
            }

            string detail = resources.ReportFailure(service, run, ended);
            if (additions.LeftOutWith(resource) is not { IsEmpty: false } dispensable)
            {
                return new() { Outcome = OperationOutcome.Failed, Resource = run.Resource, ExitCode = ended.ExitCode, Detail = detail };
            }

            leftOut.UnionWith(dispensable);
            failures.Add((resource, detail));
        }

        // After all starts, so that no healthy resource waits for it. The journal keeps the failed ones, so a later stop verifies them.
        foreach ((ResourceNode failed, _) in failures)
        {
            logger.SubtreeLeftStopped(service.Value, failed.Label);
            if (await StopSubtreeAsync(service, failed with { Children = [] }, cancellation) is { } problem)
            {
                logger.SubtreeNotStopped(service.Value, failed.Label, problem);
            }
        }

        ImmutableArray<string> leftStopped = additions.LeftStopped(leftOut);
        OperationResult result = OperationResult.Succeeded(isRunning: true, string.Join("; ", failures.Select(failure => failure.Detail)));
        return leftStopped.IsEmpty ? result : result with { LeftStopped = leftStopped };
    }

    /// <summary>Starts one subtree of a running service. Returns the first failure, or null.</summary>
    public async Task<string?> StartSubtreeAsync(ServiceName service, ResourceNode subtree, CancellationToken cancellation)
    {
        foreach (AgentInvocation start in OnNode.Named(StartPlan.Of(subtree), node))
        {
            AgentResult result = await mounts.StartAsync(service, start, cancellation);
            if (!AgentMeaning.IsStarted(start.Class, result))
            {
                return resources.ReportFailure(service, start, result);
            }
        }

        return null;
    }

    /// <summary>Stops and verifies a whole service. If that takes long, the requests to its NFS servers are aborted.</summary>
    public async Task<OperationResult> StopAsync(
        ServiceName service, LocalTree local, Action<string> release, StopProgress progress, CancellationToken cancellation)
    {
        using CancellationTokenSource isOver = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        Task aborts = Task.WhenAll(NfsAbort.Of(local.Tree).Select(abort => mounts.AbortAsync(service, abort, isOver.Token)));
        try
        {
            return await StopAndVerifyAsync(service, local.Stop, local.Monitor, cancellation, release, progress);
        }
        finally
        {
            // A lost guard fails the stop itself.
            isOver.Cancel();
            await aborts.ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Stops and verifies one subtree of a running service. Returns what is not verified stopped, or null.</summary>
    /// <remarks>No shared mount point is released, because the subtree usually starts again.</remarks>
    public async Task<string?> StopSubtreeAsync(ServiceName service, ResourceNode subtree, CancellationToken cancellation) =>
        ProblemOf(await StopAndVerifyAsync(
            service, OnNode.Named(StopPlan.Of(subtree), node), OnNode.Named(ProbePlan.Of(subtree), node), cancellation));

    /// <summary>Stops and verifies resources that the cluster did not start. Returns false, and logs why, if some may still run.</summary>
    public async Task<bool> StopStrayAsync(
        ServiceName service, ImmutableArray<AgentInvocation> stops, ImmutableArray<AgentInvocation> monitors,
        CancellationToken cancellation)
    {
        string? problem = ProblemOf(await StopAndVerifyAsync(service, stops, monitors, cancellation, waitMax: StrayWaitMilliseconds));
        if (problem is not null)
        {
            logger.StrayNotStopped(service.Value, node.Value, problem);
        }

        return problem is null;
    }

    /// <summary>Runs every stop in order, waits for each resource before stopping the next, and verifies all at the end.</summary>
    /// <remarks><paramref name="release"/> receives each shared mount point that the service no longer uses.</remarks>
    public async Task<OperationResult> StopAndVerifyAsync(
        ServiceName service, ImmutableArray<AgentInvocation> stops, ImmutableArray<AgentInvocation> monitors,
        CancellationToken cancellation, Action<string>? release = null, StopProgress? progress = null, long? waitMax = null)
    {
        StopVerification verification = new(service, run => resources.RunAsync(service, run, cancellation), progress, clock, logger);
        List<string> failures = [];
        foreach ((int index, AgentInvocation stop) in stops.Index())
        {
            long deadline = clock.Now + (waitMax ?? StopRules.WindowMilliseconds(stop));
            if (await mounts.StopAsync(service, stop, release, cancellation) is not { } result)
            {
                monitors = monitors.RemoveAll(run => run.Resource == stop.Resource);
                continue;
            }

            if (!AgentMeaning.IsStopped(result))
            {
                failures.Add(resources.ReportFailure(service, stop, result));
            }

            verification.Record(stop, result, deadline);
            if (index < stops.Length - 1 && !SharedFileSystem.Is(stop)
                && monitors.FirstOrDefault(run => StopRules.AreSameResource(run, stop)) is { } monitor)
            {
                await verification.WaitForAsync(monitor, cancellation);
            }
        }

        OperationResult ended = await verification.ConcludeAsync(() => mounts.OwnOf(service, monitors), cancellation)
            ?? OperationResult.Succeeded(isRunning: false, "every resource is verified stopped");
        return ended with { Detail = string.Join("; ", [.. failures, ended.Detail]) };
    }

    private static string? ProblemOf(OperationResult stop) => stop.IsRunning == false ? null : stop.Detail;
}
