using Quorate.Model.Holdings;
using Quorate.Model.Resources;

namespace Quorate.Model.Configuration;

/// <summary>Warns about two services that hold the same thing, or one within the other.</summary>
internal static class SharedHoldingCheck
{
    /// <summary>Reports each resource once, against the first earlier service that it overlaps.</summary>
    public static void Check(ClusterConfiguration configuration, ProblemList problems)
    {
        foreach (ServiceDefinition service in configuration.Services)
        {
            IEnumerable<SharedHolding> withEarlier = configuration.Holdings.SharedBy(service.Name)
                .Where(shared => configuration.PositionOf(shared.Service) < configuration.PositionOf(service.Name))
                .OrderByDescending(shared => shared.IsExclusive).DistinctBy(shared => shared.Own.Resource);
            foreach (SharedHolding shared in withEarlier)
            {
                int line = ResourceOrder.Start(service.Tree).First(node => node.Label == shared.Own.Resource).Line;
                problems.Add(ConfigSeverity.Warning, ProblemCode.SharedHolding, line, TextOf(service, shared));
            }
        }
    }

    private static string TextOf(ServiceDefinition service, SharedHolding shared)
    {
        string relation = shared.Overlap == Overlap.Same ? "is the same as"
            : shared.Own.Key.Length > shared.Other.Key.Length ? "lies within"
            : "contains";
        string effect = shared.IsExclusive
            ? "neither starts on another node while the other may be running"
            : "on one node, stopping either can break the other";
        return $"the {shared.Own.Description} of {service.Name} ({shared.Own.Resource}) {relation} {shared.Other.Text} of {shared.Service} "
            + $"({shared.Other.Resource}); {effect}; give each service its own, or merge the services";
    }
}
