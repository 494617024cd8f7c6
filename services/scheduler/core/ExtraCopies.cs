using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Configuration;
using Quorate.Model.Deltas;
using Quorate.Model.Resources;
using Quorate.Scheduler.Core.Placement.Rules;

namespace Quorate.Scheduler.Core;

/// <summary>Decides on which nodes the reserved units of a service must stop. A distribution starts a daemon on every machine.</summary>
/// <remarks>The preview of an edit, the search before a start and the nodes' surveys all use this decision.</remarks>
internal sealed class ExtraCopies(ClusterConfiguration configuration, ServiceDefinition service)
{
    private readonly HashSet<string> _reserved =
        service.InClone is null ? [.. ReservedUnits.In(service.Tree).Select(unit => unit.Label)] : [];

    /// <summary>True if the cluster may stop something of this copy.</summary>
    public bool CanStop(NodeName node, IEnumerable<FoundResource> running) =>
        running.Any(found => _reserved.Contains(found.Resource)) && PermittedNodes.Contains(configuration, service, node);

    /// <summary>The extra copies of a service without an owner.</summary>
    /// <param name="copies">What each node runs of it, in the order of the nodes.</param>
    /// <param name="planned">The node on which it would start.</param>
    public NodeName[] Among(IReadOnlyList<FoundCopies.Copy> copies, NodeName? planned)
    {
        // A daemon that runs without the service's storage has other data. The storage must not be mounted over that.
        FoundCopies.Copy? kept = copies.Where(copy => copy.IsComplete || (copies.Count == 1 && Has(copy.Resources, IsStorage)))
            .OrderBy(copy => copy.Node != planned).FirstOrDefault();
        return [.. copies.Where(copy => copy.Node != kept?.Node && CanStop(copy.Node, copy.Resources)).Select(copy => copy.Node)];
    }

    /// <summary>True if these are all resources of the service that can run.</summary>
    public bool IsComplete(IEnumerable<FoundResource> running) => Has(running, node => node.Type.Agent?.Class != AgentClass.Group);

    private static bool IsStorage(ResourceNode node) => ResourceUse.RoleOf(node) is ResourceRole.Mount or ResourceRole.Volume;

    private bool Has(IEnumerable<FoundResource> running, Func<ResourceNode, bool> isNeeded) =>
        ResourceOrder.Start(service.Tree).Where(isNeeded).All(node => running.Any(found => found.Resource == node.Label));
}
