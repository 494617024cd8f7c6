namespace Quorate.Scheduler.Service.Api;

/// <summary>The body of <c>POST /api/services/{name}/{command}</c>; every field may be missing.</summary>
/// <param name="Node">The target node, where the command takes one.</param>
/// <param name="RequestId">Idempotence key, 1 to 200 characters; made here when missing.</param>
/// <param name="Incarnation">acknowledge-fence alone: which life of the node is meant; the present one when missing.</param>
/// <param name="ExpiresAt">Refused: it counts for messages on the bus alone, and whoever gives it relies on it.</param>
/// <param name="ContractVersion">The version of the contracts: 1, or missing. Another one is refused.</param>
public sealed record CommandRequest(
    string? Node, string? RequestId, string? Incarnation = null, DateTimeOffset? ExpiresAt = null, decimal? ContractVersion = null)
{
    /// <summary>Only for drain: true to restart a guest on another node if its migration fails.</summary>
    public bool? AllowsRestart { get; init; }

    /// <summary>Only for fence, drain and relocate: true to proceed although the cluster needs the node, or a verification fails.</summary>
    public bool? IsForced { get; init; }

    /// <summary>Only for fence: true to test the devices of a drained node that runs nothing.</summary>
    public bool? IsDrill { get; init; }

    /// <summary>Only for ban: how long it lasts. Without it, the ban lasts until it is lifted.</summary>
    public int? Seconds { get; init; }

    /// <summary>Only for restart-resource: <c>type:name</c>, or a unique name.</summary>
    public string? Resource { get; init; }
}
