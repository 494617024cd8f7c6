using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Standbys;
using Quorate.Scheduler.Service.Configuration;
using Quorate.Scheduler.Service.Consumers;
using Quorate.Scheduler.Service.Sagas;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Diagnostics;

/// <summary>Has nodes verify services now, and stores the results in their records. A silent node keeps its last result.</summary>
internal sealed class TargetVerifier(
    NodeInspections inspections, ISchedulerStore store, ServiceTransitions transitions, ReportedEvents events,
    ConfigurationHolder configuration, TimeProvider time)
{
    /// <summary>For a request that has no response until then. A client gives up after 10 s.</summary>
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(7);

    /// <summary>Verifies every node to which a drain may move a service.</summary>
    public Task BeforeDrainAsync(NodeName node, CancellationToken ct) =>
        RunAsync(work => work.ReadOnNodeAsync(node), CommandKind.Relocate, node: null, ct);

    /// <summary>Verifies what the command itself would.</summary>
    public Task BeforePreviewAsync(ServiceName service, CommandKind kind, NodeName? node, CancellationToken ct) => RunAsync(
        async work => [.. (await work.ReadScopeAsync([service])).Where(row => row.Record.Name == service)], kind, node, ct);

    public Task RunAsync(IEnumerable<MoveTarget> targets, TimeSpan timeout, CancellationToken ct) => Task.WhenAll(
        from target in targets
        group target.Service by (target.Node, target.Incarnation) into same
        select AskAsync(same.Key.Node, same.Key.Incarnation, [.. same.Distinct()], timeout, ct));

    private async Task RunAsync(
        Func<ISchedulerTransaction, Task<IReadOnlyList<StoredService>>> read, CommandKind kind, NodeName? node, CancellationToken ct)
    {
        (IReadOnlyList<StoredService> rows, MembershipView membership) =
            await store.RunAsync(async work => (await read(work), await work.ReadMembershipAsync()), ct);
        await RunAsync(rows.SelectMany(row => MoveTargets.Of(transitions.Open(row, membership).Situation, kind, node)), RequestTimeout, ct);
    }

    private async Task AskAsync(NodeName node, Incarnation incarnation, ServiceName[] services, TimeSpan timeout, CancellationToken ct)
    {
        InspectNode query = new()
        {
            Id = NodeInspections.NewId(), Verification = new() { ConfigurationDigest = configuration.Current.Digest, Services = services },
        };
        if (await TryAskAsync(node, incarnation, query, timeout, ct) is not { Verifications: not null } response)
        {
            return;
        }

        // The replica that received the response does this too, but possibly after the caller's decision.
        await store.RunAsync(
            async work =>
            {
                await events.RaiseAsync(work, [new NodeInspected { Node = node, Incarnation = incarnation, Inspection = response }]);
                return true;
            },
            ct);
    }

    /// <summary>The timer also ends a query that waits for the broker or the database.</summary>
    private async Task<NodeInspection?> TryAskAsync(
        NodeName node, Incarnation incarnation, InspectNode query, TimeSpan timeout, CancellationToken ct)
    {
        using CancellationTokenSource timer = new(timeout, time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(ct, timer.Token);
        try
        {
            return await inspections.AskAsync(node, incarnation, query, timeout, either.Token);
        }
        catch (OperationCanceledException) when (timer.IsCancellationRequested)
        {
            return null;
        }
    }
}
