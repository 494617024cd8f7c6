using System.Collections.Immutable;
using Quorate.Executor.Core.Agents;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;

namespace Quorate.Executor.Core.Exports;

/// <summary>Decides whether an export may start or restart the node's NFS server.</summary>
internal static class NfsServerStart
{
    /// <summary>
    /// An <c>nfsserver</c> resource starts the server itself. Without one, <c>nfslock</c> needs the exports to begin a grace period.
    /// </summary>
    public static ImmutableArray<AgentInvocation> Arrange(ResourceNode tree, ImmutableArray<AgentInvocation> starts) =>
        starts.Any(run => run.Type == "nfsserver") ? SetOnExports(starts, "OCF_RESKEY_start_server", "0")
        : HasNfsLock(tree) ? SetOnExports(starts, "OCF_RESKEY_begin_grace", "1")
        : starts;

    public static bool HasNfsLock(ResourceNode tree) => BooleanText.Parse(tree.Attributes.GetValueOrDefault("nfslock", "")) == true;

    private static ImmutableArray<AgentInvocation> SetOnExports(ImmutableArray<AgentInvocation> starts, string name, string value) =>
    [
        .. starts.Select(run => ExportRun.DirectoryOf(run) is null ? run : run with { Environment = run.Environment.SetItem(name, value) }),
    ];
}
