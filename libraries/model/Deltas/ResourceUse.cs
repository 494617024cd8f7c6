using System.Collections.Immutable;
using Quorate.Model.Resources;

namespace Quorate.Model.Deltas;

/// <summary>Which resources of a service may depend on which. A configuration states only their order, so their types decide.</summary>
public static class ResourceUse
{
    private const string AnyAgent = "ocf";

    /// <summary>The role of a resource. An <c>ocf</c> resource has that of the built-in type that uses the same agent.</summary>
    public static ResourceRole RoleOf(ResourceNode node) =>
        (node.Type.Name == AnyAgent ? node.Attributes.GetValueOrDefault("agent") : node.Type.Name) switch
        {
            "lvm" or "drbd" or "heartbeat:LVM" or "heartbeat:LVM-activate" => ResourceRole.Volume,
            "fs" or "clusterfs" or "netfs" or "bind-mount" or "heartbeat:Filesystem" => ResourceRole.Mount,
            "nfsexport" or "nfsclient" or "heartbeat:exportfs" => ResourceRole.Export,
            "ip" or "heartbeat:IPaddr" or "heartbeat:IPaddr2" or "heartbeat:IPv6addr" => ResourceRole.Address,
            _ => node.Type.Agent?.Class == AgentClass.Group ? ResourceRole.Group : ResourceRole.Program,
        };

    /// <summary>The resources that start after one and may use it, in start order. They include its descendants.</summary>
    /// <param name="tree">The service.</param>
    /// <param name="used">A node of that tree.</param>
    /// <remarks>Nothing outside an independent subtree uses it, because it is also restarted alone when it fails.</remarks>
    public static IEnumerable<ResourceNode> UsersOf(ResourceNode tree, ResourceNode used)
    {
        ImmutableArray<ResourceNode> order = ResourceOrder.Start(tree);
        ResourceNode scope = order.LastOrDefault(node => node.Independence != Independence.None && Subtree(node).Contains(used)) ?? tree;
        HashSet<ResourceNode> below = Subtree(used);
        return ResourceOrder.Start(scope).SkipWhile(node => !ReferenceEquals(node, used)).Skip(1)
            .Where(node => below.Contains(node) || MayUse(node, used));
    }

    /// <summary>A node and its descendants, compared by reference.</summary>
    public static HashSet<ResourceNode> Subtree(ResourceNode node) => new(ResourceOrder.Start(node), ReferenceEqualityComparer.Instance);

    private static bool MayUse(ResourceNode user, ResourceNode used) => (RoleOf(user), RoleOf(used)) switch
    {
        (ResourceRole.Group or ResourceRole.Address, _) or (_, ResourceRole.Group or ResourceRole.Export) => false,
        (ResourceRole.Program, _) => true,
        (_, ResourceRole.Mount) => NamesPathOn(user, used),
        (ResourceRole.Export, _) => used.Type.Name == "nfsserver" || used.Attributes.GetValueOrDefault("agent") == "heartbeat:nfsserver",

        // Agents such as iscsi, Raid1 and crypt provide block devices.
        (_, ResourceRole.Program) => used.Type.Name == AnyAgent,
        (ResourceRole.Mount, ResourceRole.Volume) => user.Type.Name != "netfs",
        (ResourceRole.Volume, ResourceRole.Volume) => user.Type.Name != used.Type.Name,
        _ => false,
    };

    private static bool NamesPathOn(ResourceNode user, ResourceNode mount) =>
        (mount.Attributes.GetValueOrDefault("mountpoint") ?? mount.Attributes.GetValueOrDefault("directory")) is { } directory
        && user.Attributes.Values.Any(value => $"{value}/".StartsWith($"{directory.TrimEnd('/')}/", StringComparison.Ordinal));
}
