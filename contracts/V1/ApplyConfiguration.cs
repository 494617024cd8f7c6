namespace Quorate.Contracts.V1;

/// <summary>
/// Validate, store and activate a new <c>cluster.conf</c>, and reconfigure the running services. Idempotent. The response is
/// <see cref="CommandAnswered"/>.
/// </summary>
public sealed record ApplyConfiguration : ICommand
{
    /// <inheritdoc/>
    public required string RequestId { get; init; }

    /// <inheritdoc/>
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>The whole file. Its <c>config_version</c> must be greater than the active one.</summary>
    public required string Text { get; init; }

    /// <summary>
    /// The version that was edited. If set, the scheduler sets <c>config_version</c> to the next number, and refuses the command with
    /// code -6 if another version is active.
    /// </summary>
    public int? BaseVersion { get; init; }

    /// <summary>True to skip the check of added and changed resources on the nodes, which can refuse the command.</summary>
    public bool? IsForced { get; init; }
}
