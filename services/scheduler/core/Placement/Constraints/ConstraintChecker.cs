using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core.Placement.State;

namespace Quorate.Scheduler.Core.Placement.Constraints;

/// <summary>Checks a node against the constraints of a service, given where the other services are and will be.</summary>
internal sealed class ConstraintChecker(PlacementState state)
{
    private readonly Dictionary<ServiceName, IReadOnlyList<Constraint>> _constraints = [];

    public IReadOnlyList<Constraint> Of(ServiceName service) => _constraints.TryGetValue(service, out IReadOnlyList<Constraint>? known)
        ? known : _constraints[service] = Constraint.Of(state.Configuration, service);

    public bool ApplyTo(ServiceName service) => Of(service).Count > 0;

    /// <summary>The first constraint that forbids the node, in words; null if none does.</summary>
    public string? Objection(ServiceName service, NodeName node)
    {
        foreach (Constraint constraint in Of(service))
        {
            if (Objection(constraint, node) is { } objection)
            {
                return objection;
            }
        }

        return null;
    }

    public string? Objection(Constraint constraint, NodeName node)
    {
        if (state.Find(constraint.Other) is not { } other)
        {
            return null;
        }

        (NodeName? now, NodeName? soon) = (state.PresentNodeOf(other), state.FutureNodeOf(other));
        return constraint switch
        {
            { ExcludesOther: true } when (now ?? soon) is { } there =>
                $"{other.Name} runs on {there}, and the two must not run at the same time",
            { Colocate: Colocation.Never } when now == node || soon == node => $"{other.Name} is there, and the two must not share a node",
            { Colocate: Colocation.Always } when soon is { } there && there != node =>
                $"{other.Name} is on {there}, and the two must share a node",
            _ => null,
        };
    }

    /// <summary>True for a started service whose owner violates a constraint.</summary>
    public bool AreViolatedBy(ServiceRecord record) =>
        record is { State: ServiceState.Started, Owner: { } owner } && Objection(record.Name, owner) is not null;

    /// <summary>
    /// True if two services each wait for the other to move or start, as when they swap nodes or move together. One must stop first.
    /// </summary>
    public bool IsDeadlocked(ServiceName service, NodeName node, GroupPlacement groups) => Of(service).Any(constraint =>
        !state.IsPlanned(constraint.Other) && Objection(constraint, node) is not null
        && state.Find(constraint.Other) is { } other && groups.NodeOf(other.Name) is { } target && target != other.Owner
        && Of(other.Name).Any(reverse => reverse.Other == service && Objection(reverse, target) is not null));
}
