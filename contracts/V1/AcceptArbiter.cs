namespace Quorate.Contracts.V1;

/// <summary>
/// Accept a database that lost committed data, and begin a new era. The command names the untrusted era, so a late duplicate has no
/// effect. The response is <see cref="CommandAnswered"/>.
/// </summary>
public sealed record AcceptArbiter : ICommand
{
    /// <inheritdoc/>
    public required string RequestId { get; init; }

    /// <inheritdoc/>
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>The era of the untrusted database, from <c>quorate arbiter status</c>.</summary>
    public required int Era { get; init; }
}
