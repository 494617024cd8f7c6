using Quorate.Contracts;
using Quorate.Model.Clones;
using Quorate.Model.Holdings;
using Quorate.Model.Resources;

namespace Quorate.Model.Configuration;

/// <summary>Warns about two services or clones that hold the same thing, or one within the other.</summary>
internal static class SharedHoldingCheck
{
    /// <summary>Reports each resource once, against the first earlier service that it overlaps.</summary>
    public static void Check(ClusterConfiguration configuration, ProblemList problems)
    {
        ILookup<ServiceName, SharedHolding> withClones = CloneHoldings.Shared(configuration);
        foreach (ServiceDefinition service in configuration.Services)
        {
            IEnumerable<SharedHolding> withEarlier = configuration.Holdings.SharedBy(service.Name).Concat(withClones[service.Name])
                .Where(shared => configuration.PositionOf(shared.Service) < configuration.PositionOf(service.Name))
                .OrderByDescending(shared => shared.IsExclusive).DistinctBy(shared => shared.Own.Resource);
            foreach (SharedHolding shared in withEarlier)
            {
                int line = ResourceOrder.Start(service.Tree).First(node => node.Label == shared.Own.Resource).Line;
                problems.Add(ConfigSeverity.Warning, ProblemCode.SharedHolding, line, TextOf(configuration, service, shared));
            }
        }
    }

    private static string TextOf(ClusterConfiguration configuration, ServiceDefinition service, SharedHolding shared)
    {
        CloneMember? other = configuration.FindService(shared.Service)?.InClone;
        string relation = shared.Overlap == Overlap.Same ? "is the same as"
            : shared.Own.Key.Length > shared.Other.Key.Length ? "lies within"
            : "contains";
        bool hasClone = service.InClone is not null || other is not null;
        string effect = shared.IsExclusive && !hasClone
            ? "neither starts on another node while the other may be running"
            : "on one node, stopping either can break the other";
        string remedy = hasClone
            ? "keep it in one of them, and make the other a follower"
            : "give each service its own, or merge the services";
        return $"the {shared.Own.Description} of {NameOf(service.Name, service.InClone)} ({shared.Own.Resource}) {relation} "
            + $"{shared.Other.Text} of {NameOf(shared.Service, other)} ({shared.Other.Resource}); {effect}; {remedy}";
    }

    private static string NameOf(ServiceName service, CloneMember? member) =>
        member is null ? service.Value : $"{CloneMember.CloneType}:{member.Name}";
}
