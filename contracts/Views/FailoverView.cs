namespace Quorate.Contracts.Views;

/// <summary>The loss of a node. Detection ends at <see cref="LostAt"/>, fencing at <see cref="FencedAt"/>; then services start.</summary>
public sealed record FailoverView
{
    public required NodeName Node { get; init; }

    /// <summary><see cref="LostAt"/> minus the heartbeat timeout; null if the node was not lost by missing heartbeats.</summary>
    public DateTimeOffset? SilentSince { get; init; }

    public required DateTimeOffset LostAt { get; init; }

    /// <summary>When the node was fenced or otherwise confirmed to run nothing; null until then.</summary>
    public DateTimeOffset? FencedAt { get; init; }

    /// <summary>How the node was fenced, or until then, why it is lost.</summary>
    public required string Reason { get; init; }

    /// <summary>The services that the node owned when it was lost.</summary>
    public required IReadOnlyList<TakeoverView> Services { get; init; }
}
