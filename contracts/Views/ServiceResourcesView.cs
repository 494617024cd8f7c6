using System.Text.Json.Serialization;

namespace Quorate.Contracts.Views;

/// <summary>A service with the state of each resource.</summary>
public sealed record ServiceResourcesView
{
    public required ServiceView Service { get; init; }

    /// <summary>The tree, depth first, in start order.</summary>
    public required IReadOnlyList<ResourceView> Resources { get; init; }

    /// <summary>Why the states are unknown; null if they are known.</summary>
    public string? Warning { get; init; }

    /// <summary>For a whole clone, in place of resources: its role and its instances.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ServiceView>? Members { get; init; }
}
