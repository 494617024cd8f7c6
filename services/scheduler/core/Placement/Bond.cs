using Quorate.Contracts;
using Quorate.Model.Configuration;

namespace Quorate.Scheduler.Core.Placement;

/// <summary>What one service's place has to do with another's, as seen from one of the two.</summary>
/// <param name="Other">The other service.</param>
/// <param name="Colocate">Where the other must or must not be; it binds both, whichever of them says so.</param>
/// <param name="ExcludesOther">True where both never run at once.</param>
/// <param name="NeedsOther">True where the other must run for this one to start.</param>
/// <param name="IsOwn">True where this one says it.</param>
internal sealed record Bond(ServiceName Other, Colocation Colocate, bool ExcludesOther, bool NeedsOther, bool IsOwn)
{
    /// <summary>The bonds of one service, in the document order of the services that declare them.</summary>
    public static IReadOnlyList<Bond> Of(ClusterConfiguration configuration, ServiceName service)
    {
        ServiceDefinition? own = configuration.FindService(service) is { Dependencies.IsEmpty: false } found ? found : null;
        IEnumerable<ServiceDefinition> declaring = configuration.DependentsOf(service);
        if (own is not null)
        {
            declaring = declaring.Where(other => other.Name != service).Append(own).OrderBy(other => configuration.PositionOf(other.Name));
        }

        List<Bond>? bonds = null;
        foreach (ServiceDefinition declarer in declaring)
        {
            foreach (ServiceDependency dependency in declarer.Dependencies)
            {
                bool excludes = dependency.Require == Requirement.Never;
                if (declarer.Name == service)
                {
                    bool needs = dependency.Require is Requirement.Start or Requirement.Always;
                    (bonds ??= []).Add(new Bond(dependency.Target, dependency.Colocate, excludes, needs, IsOwn: true));
                }

                if (dependency.Target == service)
                {
                    (bonds ??= []).Add(new Bond(declarer.Name, dependency.Colocate, excludes, NeedsOther: false, IsOwn: false));
                }
            }
        }

        return (IReadOnlyList<Bond>?)bonds ?? [];
    }

    /// <summary>True when both may be where they are; null is nowhere.</summary>
    public bool Allows(NodeName? here, NodeName? there) => (here, there) switch
    {
        (null, _) => true,
        (_, null) => !NeedsOther,
        _ => !ExcludesOther && Colocate switch { Colocation.Always => here == there, Colocation.Never => here != there, _ => true },
    };
}
