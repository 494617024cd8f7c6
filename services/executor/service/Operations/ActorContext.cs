using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Service.Exports;
using Quorate.Hosting.Timing;
using Quorate.Model.Holdings;
using Quorate.Model.Resources;

namespace Quorate.Executor.Service.Operations;

/// <summary>What the actors of one incarnation share.</summary>
internal sealed record ActorContext
{
    public required NodeName Node { get; init; }

    public required BootClock Clock { get; init; }

    public required AgentRuns Agents { get; init; }

    public required FactStore Facts { get; init; }

    public required OperationJournal Journal { get; init; }

    public required ResourceRunner Resources { get; init; }

    public required SharedMounts Mounts { get; init; }

    public required TreeRunner Runner { get; init; }

    /// <summary>The NFS clients of what services export.</summary>
    public required ExportHandshake Exports { get; init; }

    public required TreeSource Trees { get; init; }

    /// <summary>How many starts run at a time on this node.</summary>
    public required SlotPool Starts { get; init; }

    /// <summary>How many stops and probes run at a time on this node.</summary>
    public required SlotPool Stops { get; init; }

    /// <summary>How many status checks run at a time on this node.</summary>
    public required SlotPool Checks { get; init; }

    /// <summary>How many services are looked at together as the node starts.</summary>
    public required SlotPool Looks { get; init; }

    /// <summary>Limits live migrations; null counts them as stops.</summary>
    public SlotPool? Migrations { get; init; }

    /// <summary>The slots for slow work; see <see cref="OperationSlots"/>.</summary>
    public SlotPool? Slow { get; init; }

    /// <summary>Stops have a pool of their own, so that hung starts cannot delay what another node waits for.</summary>
    public SlotPool PoolOf(OperateService order) => order.Action switch
    {
        NodeAction.Start or NodeAction.Condstart => Starts,
        NodeAction.Migrate => Migrations ?? Stops,
        _ => Stops,
    };

    public required MessageRaiser Messages { get; init; }

    public required ILogger Logger { get; init; }

    /// <summary>An operation ended: store and publish its answer.</summary>
    public required Action<OperationEnded> Ended { get; init; }

    /// <summary>Sends the inventory ahead of its schedule.</summary>
    public Action InventoryChanged { get; init; } = static () => { };

    /// <summary>Sends the inventory with the next heartbeat, so that many services share one.</summary>
    public Action ChecksChanged { get; init; } = static () => { };

    /// <summary>A status check failed: service, start epoch, resource, exit code, detail.</summary>
    public required StatusFailure Failed { get; init; }

    /// <summary>Some of a running service was left stopped, or all of it runs again: keep that and tell it soon.</summary>
    public required Action<ServiceName, ImmutableArray<string>> LeftStopped { get; init; }

    /// <summary>What was left stopped of a service since its start, as <c>type:name</c>.</summary>
    public required Func<ServiceName, ImmutableArray<string>> WasLeftStopped { get; init; }

    /// <summary>The actors of all services that have had work here.</summary>
    public required IReadOnlyDictionary<ServiceName, ServiceActor> Actors { get; init; }

    /// <summary>True while the service is frozen or the node is in maintenance mode.</summary>
    public Func<ServiceName, bool> IsRepairSuspended { get; init; } = static _ => false;

    /// <summary>False while a restart of the executor would lose the service's newest operation.</summary>
    public Func<ServiceName, bool> IsRecorded { get; init; } = static _ => true;

    /// <summary>True while another service that may run here has a resource of a tree too, by its name or by what it holds.</summary>
    /// <param name="service">The service of the tree.</param>
    /// <param name="tree">Its resources.</param>
    /// <param name="resource">One of them, as <c>type:name</c>.</param>
    public bool IsUsedByOthers(ServiceName service, ResourceNode tree, string resource)
    {
        Holding[] held = [.. ResourceHoldings.OfTree(tree).Where(holding => holding.Resource == resource)];
        return Actors.Any(other => other.Key != service && other.Value.Service.Running is { } running
            && (running.Monitor.Any(run => run.Resource == resource)
                || running.Holdings.Any(own => held.Any(holding => holding.OverlapWith(own) == Overlap.Same))));
    }

    /// <summary>Tells that a running service is not well.</summary>
    public delegate void StatusFailure(
        ServiceName service, long epoch, string resource, int? exitCode, string detail, bool needsAnotherNode = false);
}
