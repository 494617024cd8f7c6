using System.Collections.Immutable;
using Quorate.Executor.Core.Agents;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;

namespace Quorate.Executor.Core.Trees;

/// <summary>File systems that several nodes may have mounted at the same time without harm, and several services of one node.</summary>
/// <remarks>Source: the agents of rgmanager, clusterfs and netfs.</remarks>
public static class SharedFileSystem
{
    private const string Agent = "Filesystem";
    private const string TypeParameter = "OCF_RESKEY_fstype";
    private const string DirectoryParameter = "OCF_RESKEY_directory";
    private const string ClusterType = "clusterfs";
    private const string NetworkType = "netfs";
    private const string ForceAttribute = "force_unmount";

    private static readonly ImmutableArray<string> Types =
        ["nfs", "nfs4", "cifs", "smb3", "smbfs", "gfs", "gfs2", "ocfs2", "glusterfs", "ceph", "lustre"];

    /// <summary>True when an agent's run is about such a file system.</summary>
    public static bool Is(AgentInvocation run) => run.Type == Agent
        && (run.Resource.Split(':')[0] is ClusterType or NetworkType || (run.Environment.TryGetValue(TypeParameter, out string? type) && Types.Contains(type)));

    /// <summary>Where such a file system is mounted, without a slash at the end: services share it by that, whatever each calls it. Null for any other run.</summary>
    public static string? MountPointOf(AgentInvocation run) => Is(run) ? run.Environment.GetValueOrDefault(DirectoryParameter)?.TrimEnd('/') : null;

    /// <summary>All such mount points of a tree.</summary>
    public static ImmutableHashSet<string> MountPointsOf(ResourceNode tree) =>
        [.. ResourceOrder.Start(tree).Select(InvocationOf.Monitor).OfType<AgentInvocation>().Select(MountPointOf).OfType<string>()];

    /// <summary>True if a stop leaves it mounted: clusterfs without <c>force_unmount</c>, netfs with <c>no_unmount</c>.</summary>
    public static bool StaysMounted(ResourceNode node) => node.Type.Name switch
    {
        ClusterType => BooleanText.Parse(node.Attributes.GetValueOrDefault(ForceAttribute, "0")) != true,
        NetworkType => BooleanText.Parse(node.Attributes.GetValueOrDefault("no_unmount", "0")) == true,
        _ => false,
    };
}
