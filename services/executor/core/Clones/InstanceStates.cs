using Quorate.Contracts;

namespace Quorate.Executor.Core.Clones;

/// <summary>The state that each node publishes for its instance of a resource. A stopped instance has none.</summary>
internal static class InstanceStates
{
    public const string Starting = "starting";
    public const string Started = "started";
    public const string Promoted = "promoted";

    public static string? StateOf(this LocalAttributes attributes, NodeName node, string id) =>
        attributes.ValueOf(node, AttributeNames.State + id);

    public static LocalAttributes WithState(this LocalAttributes attributes, string id, string? state) =>
        attributes.WriteOwn(AttributeNames.State + id, state);

    /// <summary>The online nodes whose instance has finished its start, and whether each is promoted.</summary>
    public static IEnumerable<(NodeName Node, bool IsPromoted)> Active(this LocalAttributes attributes, string id) =>
        from node in attributes.Online
        let state = attributes.StateOf(node, id)
        where state is not (null or Starting)
        select (node, state != Started);
}
