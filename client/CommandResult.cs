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

    /// <summary>True for success, for a service that was already running, and for success with a warning.</summary>
    public bool IsSuccess => Code is ResultCode.Success or ResultCode.AlreadyRunning or ResultCode.Warning;
}
