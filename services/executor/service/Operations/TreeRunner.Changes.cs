using System.Collections.Immutable;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Operations;
using Quorate.Executor.Core.Trees;
using Quorate.Executor.Service.Guard;
using Quorate.Model.Deltas;
using Quorate.Model.Resources;

namespace Quorate.Executor.Service.Operations;

/// <remarks>A service that runs and goes on running, by another configuration. Source: rgmanager.md 2.9; DESIGN 9 (stop order, start order).</remarks>
internal sealed partial class TreeRunner
{
    private const string StartAction = "start";
    private const string ReconfigureAction = "reconfig";

    public RenameRunner Renames => new(guard, this);

    /// <summary>Stops some resources of a running service, proves it, and only then has the journal forget them (rules S9 and S10).</summary>
    /// <param name="order">The condstop.</param>
    /// <param name="down">What stops, in stop order.</param>
    /// <param name="kept">The service as it runs afterwards.</param>
    /// <param name="letGo">Told each mount point of a shared file system that the service uses no more.</param>
    /// <param name="cancellation">The end of the incarnation.</param>
    /// <exception cref="IOException">The guard is gone.</exception>
    public async Task<OperationResult> CondstopAsync(
        OperateService order, ImmutableArray<ResourceOperation> down, LocalTree kept, Action<string> letGo, CancellationToken cancellation)
    {
        // A clusterfs too, which a stop of the whole service may leave mounted: it may have another device from now on.
        ImmutableArray<AgentInvocation> stops = [.. down.Select(operation => operation.Node).Where(node => Listed.Has(node, StopAction))
            .Select(node => InvocationOf.Action(node, StopAction)).OfType<AgentInvocation>().Select(run => OnNode.Named(run, order.Node))];
        ImmutableArray<AgentInvocation> monitors = [.. down.Select(operation => InvocationOf.Monitor(operation.Node))
            .OfType<AgentInvocation>().Select(run => OnNode.Named(run, order.Node))];
        OperationResult stopped = await StopAndVerifyAsync(order.Service, stops, monitors, letGo, waitMax: null, cancellation);
        if (stopped.IsRunning != false)
        {
            return stopped;
        }

        OperationResult done = new() { Outcome = OperationOutcome.Succeeded, IsRunning = true, Detail =
            $"{down.Length} resources are verified stopped; the others keep running" };
        return await TryBeginAsync(order, kept, cancellation) ?? await FinishAsync(order, kept, done, isStopProven: false, cancellation);
    }

    /// <summary>Starts some resources of a running service, and has others take over new values; journalled first (rule S9).</summary>
    /// <param name="order">The condstart.</param>
    /// <param name="up">What starts or is reconfigured, in start order.</param>
    /// <param name="additions">Which failures the service survives. Any other ends the operation.</param>
    /// <param name="wanted">The service as it runs from then on.</param>
    /// <param name="begun">Called once the guard has it on disk, before anything runs.</param>
    /// <param name="cancellation">The end of the incarnation.</param>
    /// <exception cref="IOException">The guard is gone.</exception>
    public async Task<OperationResult> CondstartAsync(
        OperateService order, ImmutableArray<ResourceOperation> up, Additions additions, LocalTree wanted, Action begun,
        CancellationToken cancellation)
    {
        if (await TryBeginAsync(order, wanted, cancellation) is { } refused)
        {
            return refused;
        }

        begun();
        IEnumerable<(ResourceNode, AgentInvocation)> steps =
            from operation in up let run = RunOf(operation) where run is not null select (operation.Node, run);
        OperationResult result = await StartResourcesAsync(order, steps, additions, cancellation);
        return await FinishAsync(order, wanted, result, isStopProven: false, cancellation);
    }

    private async Task<OperationResult> StartResourcesAsync(
        OperateService order, IEnumerable<(ResourceNode, AgentInvocation)> steps, Additions additions, CancellationToken cancellation)
    {
        HashSet<ResourceNode> leftOut = new(ReferenceEqualityComparer.Instance);
        List<(ResourceNode Resource, string Detail)> failures = [];
        foreach ((ResourceNode node, AgentInvocation planned) in steps)
        {
            if (leftOut.Contains(node))
            {
                continue;
            }

            AgentInvocation run = OnNode.Named(planned, order.Node);
            AgentResult ended = await StartAsync(order.Service, run, cancellation);
            if (AgentMeaning.IsStarted(run.Class, ended))
            {
                continue;
            }

            string detail = Told(order.Service, run, ended);
            if (additions.LeftOutWith(node) is not { IsEmpty: false } dispensable)
            {
                return new() { Outcome = OperationOutcome.Failed, Resource = run.Resource, ExitCode = ended.ExitCode, Detail = detail };
            }

            leftOut.UnionWith(dispensable);
            failures.Add((node, detail));
        }

        // After all starts, so that no healthy resource waits for it. The journal keeps the failed ones, so a later stop verifies them.
        foreach ((ResourceNode failed, _) in failures)
        {
            logger.SubtreeLeftStopped(order.Service.Value, failed.Label);
            if (await StopSubtreeAsync(order.Service, failed with { Children = [] }, order.Node, cancellation) is { } problem)
            {
                logger.SubtreeNotStopped(order.Service.Value, failed.Label, problem);
            }
        }

        ImmutableArray<string> leftStopped = additions.LeftStopped(leftOut);
        return new OperationResult
        {
            Outcome = OperationOutcome.Succeeded,
            IsRunning = true,
            LeftStopped = leftStopped.IsEmpty ? null : leftStopped,
            Detail = string.Join("; ", failures.Select(failure => failure.Detail)),
        };
    }

    /// <summary>
    /// An agent of rgmanager's that knows <c>reconfig</c> is asked for that; no OCF agent does. Another one is started again, which for one that runs must do no harm.
    /// </summary>
    private static AgentInvocation? RunOf(ResourceOperation operation)
    {
        ResourceNode node = operation.Node;
        bool isReconfigured = operation.Kind == OperationKind.Reconfigure && AgentCall.For(node) is { Class: AgentClass.Rgmanager } && node.Actions.Any(action => action.Name == ReconfigureAction);
        return isReconfigured ? InvocationOf.Action(node, ReconfigureAction)
            : Listed.Has(node, StartAction) ? InvocationOf.Action(node, StartAction)
            : null;
    }

    private async Task<OperationResult?> TryBeginAsync(OperateService order, LocalTree local, CancellationToken cancellation)
    {
        try
        {
            await guard.BeginAsync(BeginOf(order, local), cancellation);
            return null;
        }
        catch (GuardRefusedException refusal)
        {
            return Refused(refusal.Message);
        }
    }
}
