using Quorate.Contracts.V1;

namespace Quorate.Contracts.Views;

/// <summary>One resource in the tree of a service.</summary>
public sealed record ResourceView
{
    /// <summary>As <c>type:name</c>.</summary>
    public required string Resource { get; init; }

    /// <summary>0 for the root. The parent is the nearest preceding resource with a smaller depth.</summary>
    public required int Depth { get; init; }

    /// <summary>A value of <see cref="ResourceStatus.State"/>, <c>unknown</c>, or <c>group</c> if the resource has no agent.</summary>
    public required string State { get; init; }

    /// <summary>When the owner last checked the resource.</summary>
    public DateTimeOffset? LastCheckAt { get; init; }

    /// <summary>The total on all nodes, as are the other counts. Includes migrations and reloads.</summary>
    public required long StartFailures { get; init; }

    public required long StopFailures { get; init; }

    public required long CheckFailures { get; init; }

    public AgentRun? LastFailure { get; init; }
}
