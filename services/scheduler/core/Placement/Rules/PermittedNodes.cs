using Quorate.Contracts;
using Quorate.Model.Clones;
using Quorate.Model.Configuration;

namespace Quorate.Scheduler.Core.Placement.Rules;

/// <summary>Where the configuration lets a service run, whatever the state of the cluster.</summary>
internal static class PermittedNodes
{
    /// <summary>A primary and its followers also need an instance of the clone on the node.</summary>
    public static bool Contains(ClusterConfiguration configuration, ServiceDefinition service, NodeName node) =>
        FailoverDomainScore.Allows(configuration, service, node)
        && service.Hosts.Select(host => host.Target).Append(service.Name).Where(name => name.Type == CloneMember.RoleType)
            .All(role => configuration.InstancesOf(role.Name).Any(instance => instance.InClone?.Node == node));
}
