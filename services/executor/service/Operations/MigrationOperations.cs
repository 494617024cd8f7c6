using Quorate.Contracts.V1;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Operations;
using Quorate.Executor.Core.Trees;

namespace Quorate.Executor.Service.Operations;

/// <summary>Moves one service to or from this node while it runs. Source: rgmanager.md 2.6 and 3.5.</summary>
internal sealed class MigrationOperations(
    LocalService service, TreeSource trees, OperationJournal journal, ResourceRunner resources, TreeRunner runner)
{
    public const string ValidateAction = "validate-all";

    /// <summary>Journals the service before it arrives, so that the end of this incarnation stops it too (rule S9).</summary>
    public async Task<OperationResult> ReceiveAsync(OperateService order, CancellationToken cancellation)
    {
        TreeLookup lookup = await trees.FindAsync(order, cancellation);
        if (lookup.Tree is not { } tree)
        {
            return OperationResult.Refused(lookup.Problem);
        }

        // Without the guest's definition, the agent would report a running guest as stopped.
        LocalTree expected = LocalTree.Of(tree, order);
        if (Listed.Has(tree, ValidateAction) && InvocationOf.Action(tree, ValidateAction) is { } validate
            && await resources.RunAsync(service.Name, OnNode.Named(validate, order.Node), cancellation)
                is { IsSuccess: false, ExitCode: not (null or (int)OcfExitCode.Unimplemented) } invalid)
        {
            return OperationResult.Refused($"it cannot run here: {resources.ReportFailure(service.Name, validate, invalid)}");
        }

        if (await journal.TryBeginAsync(order, expected, cancellation) is { } refused)
        {
            return refused;
        }

        service.MarkStarted(expected);
        OperationResult ready = OperationResult.Succeeded(isRunning: null, "ready to receive the migration");
        return await journal.FinishAsync(order, expected, ready, cancellation);
    }

    /// <summary>Has the agent move the service away, and verifies that it no longer runs here (rule S9).</summary>
    public async Task<OperationResult> MigrateAsync(OperateService order, CancellationToken cancellation)
    {
        if (service.Running is not { Tree: { } tree } local)
        {
            return OperationResult.NotRunningHere;
        }

        if (order.Peer is not { } target)
        {
            return OperationResult.Refused("the operation has no migration target");
        }

        service.EndChecks();
        return Apply(Migration.Leave(tree, order.Node, target) is { } run
            ? await journal.TryBeginAsync(order, local, cancellation) ?? await LeaveAsync(order, local, run, cancellation)
            : OperationResult.Refused($"the agent of {tree.Label} does not support migration"));
    }

    /// <summary>Concludes a migration that an earlier executor left unfinished.</summary>
    public async Task<OperationResult> ConcludeAsync(OperateService order, LocalTree local, CancellationToken cancellation) =>
        Apply(await VerifyAsync(order, local, Answers.Interrupted, cancellation));

    private async Task<OperationResult> LeaveAsync(
        OperateService order, LocalTree local, AgentInvocation run, CancellationToken cancellation)
    {
        AgentResult left = await resources.RunAsync(service.Name, OnNode.Named(run, order.Node), cancellation);
        if (left.IsSuccess)
        {
            return await VerifyAsync(order, local, "the agent reported a successful migration", cancellation);
        }

        string failure = resources.ReportFailure(service.Name, run, left);
        TreeProbe probe = await resources.ProbeAsync(service.Name, local.Monitor, cancellation);
        OperationResult failed = new()
        {
            Outcome = OperationOutcome.Failed,
            IsRunning = probe.IsRunning,
            Resource = run.Resource,
            ExitCode = Migration.ResultOfFailure(left, probe.IsRunning),
            Detail = $"{failure}; {probe.Detail}",
        };
        return await journal.FinishAsync(order, local, failed, cancellation);
    }

    private async Task<OperationResult> VerifyAsync(OperateService order, LocalTree local, string known, CancellationToken cancellation)
    {
        OperationResult probe = await runner.StopAndVerifyAsync(service.Name, stops: [], local.Monitor, cancellation);
        bool hasLeft = probe.IsRunning == false;
        OperationResult result = new()
        {
            Outcome = hasLeft ? OperationOutcome.Succeeded : OperationOutcome.Failed,
            IsRunning = probe.IsRunning,
            Resource = hasLeft ? null : probe.Resource,
            Detail = hasLeft ? $"{known}, and the service is verified stopped on this node" : $"{known}; {probe.Detail}",
        };
        return await journal.FinishAsync(order, local, result, cancellation, isStopProven: hasLeft);
    }

    /// <summary>Marks a service that has left as stopped, and resumes the checks of any other.</summary>
    private OperationResult Apply(OperationResult result)
    {
        if (result is { Outcome: OperationOutcome.Succeeded, IsRunning: false })
        {
            service.MarkStopped();
        }
        else
        {
            service.BeginChecks();
        }

        return result;
    }
}
