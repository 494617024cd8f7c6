using Quorate.Contracts;
using Quorate.Model.Configuration;

namespace Quorate.Scheduler.Core.Placement.Constraints;

/// <summary>A dependency between two services, from the point of view of one of them.</summary>
/// <param name="Colocate">Applies to both services, whichever declares it.</param>
/// <param name="ExcludesOther">True if the two must not run at the same time.</param>
/// <param name="NeedsOther">True if this service can start only while the other runs.</param>
internal sealed record Constraint(ServiceName Other, Colocation Colocate, bool ExcludesOther, bool NeedsOther)
{
    /// <summary>The constraints of one service, in the document order of the services that declare them.</summary>
    public static IReadOnlyList<Constraint> Of(ClusterConfiguration configuration, ServiceName service)
    {
        ServiceDefinition? own = configuration.FindService(service) is { Dependencies.IsEmpty: false } found ? found : null;
        IEnumerable<ServiceDefinition> declaring = configuration.DependentsOf(service);
        if (own is not null)
        {
            declaring = declaring.Where(other => other.Name != service).Append(own).OrderBy(other => configuration.PositionOf(other.Name));
        }

        List<Constraint>? constraints = null;
        foreach (ServiceDefinition declarer in declaring)
        {
            foreach (ServiceDependency dependency in declarer.Dependencies)
            {
                bool excludes = dependency.Require == Requirement.Never;
                if (declarer.Name == service)
                {
                    bool needs = dependency.Require is Requirement.Start or Requirement.Always;
                    (constraints ??= []).Add(new(dependency.Target, dependency.Colocate, excludes, needs));
                }

                if (dependency.Target == service)
                {
                    (constraints ??= []).Add(new(declarer.Name, dependency.Colocate, excludes, NeedsOther: false));
                }
            }
        }

        return (IReadOnlyList<Constraint>?)constraints ?? [];
    }

    /// <summary>True if the constraint permits these two nodes. Null means that the service is down.</summary>
    public bool Allows(NodeName? here, NodeName? there) => (here, there) switch
    {
        (null, _) => true,
        (_, null) => !NeedsOther,
        _ => !ExcludesOther && Colocate switch { Colocation.Always => here == there, Colocation.Never => here != there, _ => true },
    };
}
