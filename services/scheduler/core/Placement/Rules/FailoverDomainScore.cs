using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Model.Domains;

namespace Quorate.Scheduler.Core.Placement.Rules;

/// <summary>How well a node suits a service by its failover domain alone: not its load, not its neighbours.</summary>
/// <remarks>Source: rgmanager.md 1.2, with DESIGN 9: a member without priority in an ordered domain ranks last.</remarks>
public static class FailoverDomainScore
{
    private const int RanksLast = int.MaxValue;

    /// <summary>The score of one node.</summary>
    /// <param name="node">Any name; a node that is not online, or drained, is illegal.</param>
    /// <param name="definition">The service. A domain that does not exist counts as none (#66).</param>
    /// <param name="configuration">Where its domain is looked up.</param>
    /// <param name="membership">Who is online and in use.</param>
    /// <param name="service">Its record: nofailback asks who runs it.</param>
    public static Score Of(
        NodeName node, ServiceDefinition definition, ClusterConfiguration configuration, MembershipView membership, ServiceRecord service) =>
        ScorerOf(definition, configuration, membership, service)(node);

    /// <summary>The scores of all configured nodes, in the configured order.</summary>
    public static ImmutableArray<Score> OfAll(
        ServiceDefinition definition, ClusterConfiguration configuration, MembershipView membership, ServiceRecord service) =>
        [.. configuration.Nodes.Select(node => node.Name).Select(ScorerOf(definition, configuration, membership, service))];

    /// <summary>The service's failover domain; null when it names none, or one that does not exist. An instance has its node.</summary>
    public static FailoverDomain? DomainOf(ServiceDefinition definition, ClusterConfiguration configuration) =>
        definition.InClone?.Node is { } node ? Only(node)
        : definition.Domain is { } name ? configuration.FailoverDomains.GetValueOrDefault(name)
        : null;

    private static FailoverDomain Only(NodeName node) =>
        new(node.Value, IsOrdered: false, IsRestricted: true, IsNoFailback: false, [new(node, null)]);

    /// <summary>False for a node outside a restricted domain.</summary>
    internal static bool Allows(FailoverDomain? domain, NodeName node) =>
        domain is not { IsRestricted: true } || PriorityOf(node, domain) is not null;

    internal static bool Allows(ClusterConfiguration configuration, ServiceDefinition definition, NodeName node) =>
        Allows(DomainOf(definition, configuration), node);

    /// <summary>A member's priority for a service with requirements, which can rule out the best member although it is online.</summary>
    /// <remarks>Other services tell only the best members from the rest, as in rgmanager; for them this is 0.</remarks>
    internal static int RankOf(NodeName node, ServiceDefinition definition, FailoverDomain? domain) =>
        domain is { IsOrdered: true } && NodeRequirements.AppliesTo(definition) ? PriorityOf(node, domain) ?? RanksLast : 0;

    private static Func<NodeName, Score> ScorerOf(
        ServiceDefinition definition, ClusterConfiguration configuration, MembershipView membership, ServiceRecord service)
    {
        FailoverDomain? domain = DomainOf(definition, configuration);
        NodeName? owner = domain is null ? null : OwnerThatCounts(domain, membership, service);
        int? best = domain?.Members.Where(member => membership.IsAvailable(member.Node)).Min(member => (int?)PriorityOf(member, domain));
        return node => !membership.IsAvailable(node) ? (membership.CanStartOn(node) && Allows(domain, node) ? Score.Good : Score.Illegal)
            : domain is null || OutranksOwner(node, definition, domain, service) ? Score.Best
            : Of(node, domain, best, owner);
    }

    private static bool OutranksOwner(NodeName node, ServiceDefinition definition, FailoverDomain domain, ServiceRecord service) =>
        !domain.IsNoFailback && service.Owner is { } owner && RankOf(node, definition, domain) < RankOf(owner, definition, domain);

    /// <param name="best">The lowest priority number of the available members; null if none is available.</param>
    private static Score Of(NodeName node, FailoverDomain domain, int? best, NodeName? owner)
    {
        if (best is null)
        {
            return domain.IsRestricted ? Score.Illegal : Score.Best;
        }

        if (PriorityOf(node, domain) is not { } priority)
        {
            return domain.IsRestricted ? Score.Illegal : Score.Good;
        }

        if (priority == best)
        {
            return owner is not null && owner != node ? Score.Better : Score.Best;
        }

        return owner == node ? Score.Best : Score.Better;
    }

    /// <summary>With nofailback, the online node that runs the service or is about to; null otherwise.</summary>
    private static NodeName? OwnerThatCounts(FailoverDomain domain, MembershipView membership, ServiceRecord service) =>
        domain.IsNoFailback && service is { State: ServiceState.Started or ServiceState.Starting, Owner: { } owner } && membership.IsAvailable(owner)
            ? owner
            : null;

    private static int? PriorityOf(NodeName node, FailoverDomain domain)
    {
        foreach (FailoverDomainMember member in domain.Members)
        {
            if (member.Node == node)
            {
                return PriorityOf(member, domain);
            }
        }

        return null;
    }

    /// <summary>In an unordered domain all members are one group.</summary>
    private static int PriorityOf(FailoverDomainMember member, FailoverDomain domain) =>
        domain.IsOrdered ? member.Priority ?? RanksLast : RanksLast;
}
