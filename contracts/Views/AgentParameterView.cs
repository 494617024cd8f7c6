namespace Quorate.Contracts.Views;

/// <summary>A parameter of a resource type or agent.</summary>
public sealed record AgentParameterView
{
    public required string Name { get; init; }

    public required bool IsRequired { get; init; }

    /// <summary>The OCF content type, such as <c>integer</c>; null if none is declared.</summary>
    public string? Type { get; init; }

    public string? Default { get; init; }

    public required string Description { get; init; }
}
