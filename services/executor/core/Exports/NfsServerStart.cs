using System.Collections.Immutable;
using Quorate.Executor.Core.Agents;

namespace Quorate.Executor.Core.Exports;

/// <summary>Decides whether an export may start the node's NFS server.</summary>
internal static class NfsServerStart
{
    /// <summary>An <c>nfsserver</c> resource must find the server stopped, or it does not mount the shared state directory.</summary>
    public static ImmutableArray<AgentInvocation> LeaveToServerResource(ImmutableArray<AgentInvocation> starts) =>
        starts.Any(run => run.Type == "nfsserver") ? [.. starts.Select(WithoutServerStart)] : starts;

    private static AgentInvocation WithoutServerStart(AgentInvocation run) =>
        ExportRun.DirectoryOf(run) is null ? run : run with { Environment = run.Environment.SetItem("OCF_RESKEY_start_server", "0") };
}
