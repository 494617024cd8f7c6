namespace Quorate.Contracts.V1;

/// <summary>
/// Take each node in turn: drain it, run a command, reboot it, wait for it, and bring its services back. The response,
/// <see cref="CommandAnswered"/>, says whether the roll has begun. <see cref="GetCluster"/> with the view <c>roll</c> shows its progress.
/// </summary>
public sealed record StartRoll : ICommand
{
    /// <inheritdoc/>
    public required string RequestId { get; init; }

    /// <inheritdoc/>
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>A shell command that runs as root, at most once on each node. At most 8,000 characters.</summary>
    public string? Command { get; init; }

    /// <summary>True to reboot each node after the command.</summary>
    public bool? Reboots { get; init; }

    /// <summary>The nodes, in order. By default all, in an order that the scheduler chooses.</summary>
    public IReadOnlyList<NodeName>? Nodes { get; init; }

    /// <summary>The roll pauses if one step takes longer. From 1 to 86,400; the default is 1,800.</summary>
    public int? TimeLimitSeconds { get; init; }

    /// <summary>True to take a node down even if services, the quorum or recovery depend on it.</summary>
    public bool? IsForced { get; init; }
}
