using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Operations;
using Quorate.Executor.Core.Trees;
using Quorate.Model.Resources;

namespace Quorate.Executor.Service.Operations;

/// <remarks>Source: rgmanager.md 2.6 and 3.5; the results 0 1 6 7 150 are the scheduler's to read.</remarks>
internal sealed partial class TreeRunner
{
    private const string ValidateAction = "validate-all";

    /// <summary>What an OCF agent ends with that does not know the action.</summary>
    private const int UnknownAction = 3;

    /// <summary>Journals what is to arrive, so that whatever ends this incarnation stops it too (rule S9). Its agent says first whether it could run here at all.</summary>
    public async Task<OperationResult> ReceiveAsync(OperateService order, LocalTree expected, ResourceNode tree, Action begun, CancellationToken cancellation)
    {
        // Without its definition an agent calls a guest stopped that runs here, and proves what is not so.
        if (Listed.Has(tree, ValidateAction) && InvocationOf.Action(tree, ValidateAction) is { } validate
            && await RunAsync(order.Service, OnNode.Named(validate, order.Node), cancellation) is { IsSuccess: false, ExitCode: not (null or UnknownAction) } invalid)
        {
            return Refused($"it cannot run here: {Told(order.Service, validate, invalid)}");
        }

        if (await TryBeginAsync(order, expected, cancellation) is { } refused)
        {
            return refused;
        }

        begun();
        OperationResult done = new() { Outcome = OperationOutcome.Succeeded, Detail = "ready to receive the migration" };
        return await FinishAsync(order, expected, done, isStopProven: false, cancellation);
    }

    /// <summary>Journals a start of what already runs, and runs no start action.</summary>
    public async Task<OperationResult> AdoptAsync(
        OperateService order, LocalTree local, ResourceNode tree, Action begun, CancellationToken cancellation)
    {
        if (await TryBeginAsync(order, local, cancellation) is { } refused)
        {
            return refused;
        }

        begun();

        // The guard records a guest's name at a start or validation, so that it can stop the guest without its definition.
        foreach (AgentInvocation validation in ResourceOrder.Start(tree).Select(node => InvocationOf.Action(node, ValidateAction))
            .OfType<AgentInvocation>().Where(run => run.Type == "VirtualDomain"))
        {
            await RunAsync(order.Service, OnNode.Named(validation, order.Node), cancellation);
        }

        OperationResult done = new() { Outcome = OperationOutcome.Succeeded, IsRunning = true, Detail = "adopted the running copy" };
        return await FinishAsync(order, local, done, isStopProven: false, cancellation);
    }

    /// <summary>Runs one monitor.</summary>
    public Task<AgentResult> MonitorAsync(ServiceName service, AgentInvocation monitor, CancellationToken cancellation) =>
        RunAsync(service, monitor, cancellation);

    /// <summary>Has the agent move the service away, and then proves by its monitors that it runs here no more (rule S9).</summary>
    public async Task<OperationResult> MigrateAsync(OperateService order, LocalTree local, ResourceNode resource, NodeName target, CancellationToken cancellation)
    {
        if (Migration.Leave(resource, order.Node, target) is not { } run)
        {
            return Refused($"the agent of {resource.Label} does not support migration");
        }

        if (await TryBeginAsync(order, local, cancellation) is { } refused)
        {
            return refused;
        }

        AgentResult left = await RunAsync(order.Service, OnNode.Named(run, order.Node), cancellation);
        if (left.IsSuccess)
        {
            return await SettleMigrationAsync(order, local, "the agent reported a successful migration", cancellation);
        }

        string told = Told(order.Service, run, left);
        TreeProbe probe = await ProbeAsync(order.Service, local, cancellation);
        OperationResult failed = new()
        {
            Outcome = OperationOutcome.Failed,
            IsRunning = probe.IsRunning,
            Resource = run.Resource,
            ExitCode = Migration.ResultOfFailure(left, probe.IsRunning),
            Detail = $"{told}; {probe.Detail}",
        };
        return await FinishAsync(order, local, failed, isStopProven: false, cancellation);
    }

    /// <summary>Finds out whether the service has left.</summary>
    public async Task<OperationResult> SettleMigrationAsync(OperateService order, LocalTree local, string known, CancellationToken cancellation)
    {
        OperationResult probe = await StopAndVerifyAsync(order.Service, stops: [], local.Monitor, letGo: null, waitMax: null, cancellation);
        bool hasLeft = probe.IsRunning == false;
        OperationResult result = new()
        {
            Outcome = hasLeft ? OperationOutcome.Succeeded : OperationOutcome.Failed,
            IsRunning = probe.IsRunning,
            Resource = hasLeft ? null : probe.Resource,
            Detail = hasLeft ? $"{known}, and the service is verified stopped on this node" : $"{known}; {probe.Detail}",
        };
        return await FinishAsync(order, local, result, isStopProven: hasLeft, cancellation);
    }

    /// <summary>What an agent wants to do where its resource arrives; the start after it decides.</summary>
    private async Task ArriveAsync(OperateService order, ResourceNode tree, CancellationToken cancellation)
    {
        if (order.Peer is { } source && Migration.Arrive(tree, source, order.Node) is { } run)
        {
            AgentResult result = await RunAsync(order.Service, OnNode.Named(run, order.Node), cancellation);
            if (!result.IsSuccess)
            {
                Told(order.Service, run, result);
            }
        }
    }
}
