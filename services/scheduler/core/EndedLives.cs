using Quorate.Contracts;

namespace Quorate.Scheduler.Core;

/// <summary>The lives of nodes that a record still names although the membership says that they are over (rule S5).</summary>
public static class EndedLives
{
    /// <summary>Those that may run the service, may still run it, may have received it, or were ordered something beside its owner. The service is told of each.</summary>
    public static IEnumerable<(NodeName Node, Incarnation Incarnation)> Of(ServiceRecord record, MembershipView membership)
    {
        Hold?[] named =
        [
            record is { Owner: { } owner, OwnerIncarnation: { } incarnation } ? new(owner, incarnation) : null,
            record.Hold,
            record.Receiver,
            record.Successor is { } successor ? new(successor.Node, successor.Incarnation) : null,
            record.Pending is { } pending && pending.Incarnation != record.OwnerIncarnation ? new(pending.Node, pending.Incarnation) : null,
        ];
        return named.OfType<Hold>().Where(each => membership.HasEnded(each, record)).Select(each => (each.Node, each.Incarnation));
    }
}
