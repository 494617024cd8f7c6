namespace Quorate.Contracts.V1;

/// <summary>
/// The full membership, published by the quorum service for each generation and repeated at least every 30 s, or once per lease
/// time if that is longer. Receivers keep the highest generation. Each node appears once, with its newest incarnation; older
/// incarnations have ended.
/// </summary>
public sealed record MembershipChanged : IEvent
{
    public required long Generation { get; init; }

    public required bool IsQuorate { get; init; }

    public required int Votes { get; init; }

    public required int VotesNeeded { get; init; }

    /// <summary>The part of <see cref="Votes"/> that comes from <c>quorumd</c>; null while no tie-breaker is in use.</summary>
    public int? TieBreakerVotes { get; init; }

    /// <summary>True in maintenance mode, which suspends automatic recovery, relocation and fencing.</summary>
    public bool IsMaintenance { get; init; }

    /// <summary>True while the cluster is locked, so that no service starts.</summary>
    public bool IsLocked { get; init; }

    /// <summary>
    /// The configuration version used to count votes. Schedulers resend a newer configuration until the quorum
    /// service reports it here.
    /// </summary>
    public int ConfigurationVersion { get; init; }

    /// <summary>The digest of that configuration, without its secrets; empty if not reported.</summary>
    public string ConfigurationDigest { get; init; } = "";

    /// <summary>
    /// When the database was initialized, in Unix milliseconds. Schedulers ignore memberships from another
    /// database, which an earlier cluster may have left on the broker.
    /// </summary>
    public long DatabaseCreatedAt { get; init; }

    /// <summary>
    /// The W3C traceparent of the cause of this generation, such as a node loss; null without tracing. Unlike the message's trace header,
    /// it stays the same when the generation is republished.
    /// </summary>
    public string? Trace { get; init; }

    /// <summary>The findings of the periodic fence device checks; null if there are none.</summary>
    public IReadOnlyList<FenceDeviceWarning>? FenceWarnings { get; init; }

    /// <summary>Every configured node, by name.</summary>
    public required IReadOnlyList<MemberNode> Nodes { get; init; }
}
