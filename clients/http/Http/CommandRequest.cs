namespace Quorate.Client.Http;

/// <summary>The body of a command.</summary>
internal sealed record CommandRequest
{
    /// <summary>Where the service shall run; null leaves it to the cluster.</summary>
    public string? Node { get; init; }

    /// <summary>Idempotence key: the same id again gets the same answer and does nothing twice.</summary>
    public required string RequestId { get; init; }

    /// <summary>For an acknowledgement: the incarnation it is about; null means the one that is lost now.</summary>
    public string? Incarnation { get; init; }

    /// <summary>For a drain: true to restart a guest on another node if its migration fails.</summary>
    public bool? AllowsRestart { get; init; }

    /// <summary>For a fence or a drain: true to proceed even if the cluster depends on the node.</summary>
    public bool? IsForced { get; init; }

    /// <summary>For a fence: true if it tests the devices of an empty node.</summary>
    public bool? IsDrill { get; init; }

    /// <summary>For a ban: how long it lasts.</summary>
    public int? Seconds { get; init; }

    /// <summary>For the restart of a resource.</summary>
    public string? Resource { get; init; }
}
