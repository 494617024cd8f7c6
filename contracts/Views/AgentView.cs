namespace Quorate.Contracts.Views;

/// <summary>A built-in resource type or an OCF agent.</summary>
public sealed record AgentView
{
    /// <summary>The type, or <c>PROVIDER:TYPE</c> for an OCF agent.</summary>
    public required string Name { get; init; }

    /// <summary>One line; empty for OCF agents in a list.</summary>
    public string Summary { get; init; } = "";

    public string Description { get; init; } = "";

    /// <summary>Empty for OCF agents in a list, and if the metadata is unreadable.</summary>
    public IReadOnlyList<AgentParameterView> Parameters { get; init; } = [];

    /// <summary>The nodes that reported the OCF agent; empty for a built-in type.</summary>
    public IReadOnlyList<NodeName> Nodes { get; init; } = [];
}
