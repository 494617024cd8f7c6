using System.Collections.Immutable;
using Quorate.Executor.Core.Agents;
using Quorate.Model.Resources;

namespace Quorate.Executor.Core.Trees;

/// <summary>
/// A process that writes to a hard mount cannot be killed while the server is silent, and the mount is the last resource to stop. So a
/// slow stop has an action beside it, which fails the requests to such a server until the action is cancelled.
/// </summary>
internal static class NfsAbort
{
    public const string Action = "abort";

    /// <summary>The runs for the NFS mounts of a tree, also for those that a stop leaves mounted.</summary>
    public static ImmutableArray<AgentInvocation> Of(ResourceNode? tree) => tree is null ? [] :
    [
        .. from run in ResourceOrder.Start(tree).Where(node => node.Type.Agent?.Type == "Filesystem").Select(InvocationOf.Monitor)
           where run?.Environment.GetValueOrDefault("OCF_RESKEY_fstype") is "nfs" or "nfs4"
           select run with { Action = Action, TimeoutMilliseconds = AgentTimeouts.CeilingMilliseconds },
    ];
}
