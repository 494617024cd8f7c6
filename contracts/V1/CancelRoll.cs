namespace Quorate.Contracts.V1;

/// <summary>
/// End a roll. Its current node stays drained, and a running command continues. The response is
/// <see cref="CommandAnswered"/>.
/// </summary>
public sealed record CancelRoll : ICommand
{
    /// <inheritdoc/>
    public required string RequestId { get; init; }

    /// <inheritdoc/>
    public DateTimeOffset? ExpiresAt { get; init; }
}
