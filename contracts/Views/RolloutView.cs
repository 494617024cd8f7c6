namespace Quorate.Contracts.Views;

/// <summary>How far the services have followed a configuration change: the result of <c>GET /api/config/rollout</c>.</summary>
public sealed record RolloutView
{
    /// <summary>The active version.</summary>
    public required int Version { get; init; }

    /// <summary>True once the change has taken effect on every service.</summary>
    public required bool IsComplete { get; init; }

    /// <summary>The services on which it has not, by name. Empty also until a scheduler has evaluated the version.</summary>
    public required IReadOnlyList<RolloutServiceView> Services { get; init; }
}
