using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Model.Holdings;

namespace Quorate.Model.Deltas;

/// <summary>A difference of a service that consists only of names and spellings.</summary>
/// <param name="OldName">The service's name before.</param>
/// <param name="NewName">Its name afterwards; the same if only its resources are renamed.</param>
/// <param name="Obstacle">Why its resources must restart nevertheless; null if they can keep running.</param>
public sealed record PureRename(ServiceName OldName, ServiceName NewName, string? Obstacle)
{
    /// <summary>The rename that a difference amounts to; null if it is none.</summary>
    internal static PureRename? Of(ServiceDelta delta, ClusterConfiguration before, ClusterConfiguration after)
    {
        ServiceDefinition? old = delta.Before ?? Counterpart(delta.After, after, before);
        ServiceDefinition? present = delta.After ?? Counterpart(delta.Before, before, after);
        if (old is null || present is null)
        {
            return null;
        }

        IEnumerable<ServiceName> needs = old.Needs.Select(name => Counterpart(before.FindService(name), before, after)?.Name ?? name);
        bool isPure = old.Name != present.Name
            || (!delta.Down.IsEmpty && Renaming.IsPure(old.Tree, present.Tree) && needs.SequenceEqual(present.Needs));
        return isPure ? new(old.Name, present.Name, Renaming.Obstacle(old.Tree, present.Tree)) : null;
    }

    private static ServiceDefinition? Counterpart(ServiceDefinition? service, ClusterConfiguration own, ClusterConfiguration other) =>
        service is not null && own.Holdings.RenamedIn(other.Holdings, service) is { } name ? other.FindService(name) : null;
}
