using Quorate.Contracts;

namespace Quorate.Client;

/// <summary>The result of a command.</summary>
public sealed record CommandResult
{
    /// <summary>The idempotency key that the command was sent with.</summary>
    public required string RequestId { get; init; }

    /// <summary>The cluster's id for the command; null if it was refused before it was stored.</summary>
    public string? Operation { get; init; }

    /// <summary>The result code.</summary>
    public required ResultCode Code { get; init; }

    /// <summary>The node that runs the service now. If the target node could not start the service, this is another node.</summary>
    public NodeName? Owner { get; init; }

    /// <summary>The reasons for the result, including one for each node that was tried.</summary>
    public IReadOnlyList<string> Reasons { get; init; } = [];

    /// <summary>The fields of the command that had no effect, as far as the cluster reports them.</summary>
    public IReadOnlyList<string> Ignored { get; init; } = [];

    /// <summary>For a configuration: true if a new version was stored, or in a dry run would be.</summary>
    public bool? Changed { get; init; }

    /// <summary>For a configuration: the version that is active afterwards, or in a dry run would be.</summary>
    public int? Version { get; init; }

    /// <summary>For a configuration: the version that was active before.</summary>
    public int? OldVersion { get; init; }

    /// <summary>True for success, and for a service that was already running. A warning means that a stop is not verified.</summary>
    public bool IsSuccess => Code is ResultCode.Success or ResultCode.AlreadyRunning;
}
