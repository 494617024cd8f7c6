using Quorate.Contracts;
using Quorate.Executor.Core.Agents;

namespace Quorate.Executor.Core.Clones;

/// <summary>The state that each node publishes for its instance of a resource. A stopped instance has none.</summary>
internal static class InstanceStates
{
    public const string Starting = "starting";
    public const string Started = "started";
    public const string Promoted = "promoted";

    public static string? StateOf(this LocalAttributes attributes, NodeName node, string id) =>
        attributes.ValueOf(node, AttributeNames.State + id);

    public static bool HasFailed(this LocalAttributes attributes, NodeName node, string id) =>
        attributes.ValueOf(node, AttributeNames.Failed + id) is not null;

    public static LocalAttributes WithState(this LocalAttributes attributes, string id, string? state, bool hasFailed = false) =>
        attributes.WriteOwn(AttributeNames.State + id, state).WriteOwn(AttributeNames.Failed + id, hasFailed ? "1" : null);

    /// <summary>Records the result of a monitor. An instance that has failed is still notified until it is stopped.</summary>
    /// <param name="attributes">The states before.</param>
    /// <param name="id">The resource.</param>
    /// <param name="monitor">Of the instance or of the role.</param>
    /// <param name="hasRole">This node owns the role.</param>
    /// <param name="isStarted">The cluster has started the instance, and has not begun to stop it.</param>
    public static LocalAttributes AfterCheck(this LocalAttributes attributes, string id, AgentResult monitor, bool hasRole, bool isStarted)
    {
        string? known = attributes.StateOf(attributes.Node, id);
        return monitor.End == AgentEnd.Cancelled ? attributes
            : CloneRuns.IsPromoted(monitor) ? attributes.WithState(id, hasRole ? Promoted : AttributeNames.FoundPromoted)
            : CloneRuns.IsUnpromoted(monitor) ? attributes.WithState(id, Started)
            : CloneRuns.IsStopped(monitor) ? attributes.WithState(id, isStarted && known is not null ? Started : null, isStarted)
            : attributes.WithState(id, known, isStarted || known is not null);
    }

    /// <summary>The other nodes whose instance is promoted, including those that are lost and not fenced.</summary>
    public static IEnumerable<NodeName> OtherPrimaries(this LocalAttributes attributes, string id) =>
        from node in attributes.Snapshot?.Nodes ?? []
        where node.Name != attributes.Node && attributes.StateOf(node.Name, id) is Promoted or AttributeNames.FoundPromoted
        select node.Name;

    /// <summary>The other online nodes that have an instance.</summary>
    public static IEnumerable<NodeName> Peers(this LocalAttributes attributes, string id) =>
        attributes.Online.Where(node => node != attributes.Node && attributes.StateOf(node, id) is not null);

    /// <summary>The online nodes whose instance has finished its start, and whether each is promoted.</summary>
    public static IEnumerable<(NodeName Node, bool IsPromoted)> Active(this LocalAttributes attributes, string id) =>
        from node in attributes.Online
        let state = attributes.StateOf(node, id)
        where state is not (null or Starting)
        select (node, state != Started);
}
