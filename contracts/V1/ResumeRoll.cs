namespace Quorate.Contracts.V1;

/// <summary>Continue a paused roll. A command that has failed is not repeated. The response is <see cref="CommandAnswered"/>.</summary>
public sealed record ResumeRoll : ICommand
{
    /// <inheritdoc/>
    public required string RequestId { get; init; }

    /// <inheritdoc/>
    public DateTimeOffset? ExpiresAt { get; init; }
}
