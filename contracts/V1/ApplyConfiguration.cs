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

    /// <summary>The whole file. Without <see cref="AutoVersion"/>, its <c>config_version</c> must be above the active one.</summary>
    public required string Text { get; init; }

    /// <summary>
    /// The version that was edited. If set, the scheduler sets <c>config_version</c> to the next number, and refuses the command with
    /// code -6 if another version is active.
    /// </summary>
    public int? BaseVersion { get; init; }

    /// <summary>True to accept new warnings, and to skip the check of added and changed resources on the nodes.</summary>
    public bool? IsForced { get; init; }

    /// <summary>
    /// True to ignore the file's <c>config_version</c>: changed content gets the next version, and unchanged content gets none.
    /// </summary>
    public bool? AutoVersion { get; init; }

    /// <summary>If set, the command is refused with code -6 unless this version is active.</summary>
    public int? IfVersion { get; init; }

    /// <summary>True to get the result without storing anything. The request id remains unused.</summary>
    public bool? DryRun { get; init; }

    /// <summary>True to refuse a file that has warnings.</summary>
    public bool? Strict { get; init; }
}
