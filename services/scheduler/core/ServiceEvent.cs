using Quorate.Contracts;
using Quorate.Contracts.V1;

namespace Quorate.Scheduler.Core;

/// <summary>Something that concerns one service alone. Each may come late, twice or never.</summary>
public abstract record ServiceEvent
{
    private ServiceEvent()
    {
    }

    /// <summary>An operator asks. The shell has already refused unknown services and answered repeated request ids.</summary>
    public sealed record CommandReceived(CommandKind Kind, string RequestId, NodeName? Node) : ServiceEvent
    {
        /// <summary>The seconds of a ban, the resource to restart, or the word that forces a relocation.</summary>
        internal string? Argument { get; init; }
    }

    /// <summary>An executor answered an order.</summary>
    public sealed record OperationEnded(Contracts.V1.OperationEnded Report) : ServiceEvent;

    /// <summary>An executor found the running service broken.</summary>
    public sealed record StatusFailed(ServiceStatusFailed Report) : ServiceEvent;

    /// <summary>The pending operation's deadline may have passed; the record says whether it has.</summary>
    public sealed record DeadlineDue : ServiceEvent;

    /// <summary>A node said what it runs.</summary>
    /// <param name="Node">Which.</param>
    /// <param name="Incarnation">In which life.</param>
    /// <param name="Entry">Null when it does not name this service.</param>
    /// <param name="Sequence">Grows within that life, by the node's own clock; without it newer than all it ever did.</param>
    public sealed record InventoryReported(NodeName Node, Incarnation Incarnation, InventoryEntry? Entry, long Sequence = long.MaxValue)
        : ServiceEvent
    {
        /// <inheritdoc cref="NodeInventory.Generation"/>
        internal long Generation { get; init; }
    }

    /// <summary>A node responded to a search.</summary>
    public sealed record CopySearched(NodeName Node, Incarnation Incarnation, CopyFinding Finding) : ServiceEvent;

    /// <summary>A node runs the service outside cluster control and has left it running.</summary>
    public sealed record CopyReported(NodeName Node, Incarnation Incarnation) : ServiceEvent;

    /// <summary>The membership may have ended an incarnation this service depends on (owner or hold); it says whether it has.</summary>
    public sealed record OwnerEnded(NodeName Node, Incarnation Incarnation) : ServiceEvent;

    /// <summary>A standby has run the service's verification. The failure is null unless it has failed.</summary>
    internal sealed record Verified(NodeName Node, string? Failure) : ServiceEvent
    {
        /// <summary>The new <see cref="ServiceRecord.PlainUnits"/>; null to keep them.</summary>
        public IReadOnlyList<string>? PlainUnits { get; init; }
    }

    /// <summary>A node's periodic search has found these resources outside cluster control. The list is null if it is undecided.</summary>
    internal sealed record StraySurveyed(NodeName Node, Incarnation Incarnation, IReadOnlyList<FoundResource>? Running) : ServiceEvent;

    /// <summary>The node that should be the service's successor, or why none should.</summary>
    internal sealed record SuccessorChosen(NodeName? Node, string Reason) : ServiceEvent;

    /// <summary>An executor has reported on the start for which an epoch is reserved.</summary>
    internal sealed record StartReported(Incarnation Incarnation, long Session, long Epoch, Successors.StartState State) : ServiceEvent;
}
