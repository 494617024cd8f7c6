namespace Quorate.Contracts.V1;

/// <summary>
/// The cluster lost quorum (#1). Nodes stop their services (#69), and the stored service states do not change. Leases are no longer
/// renewed, so safety does not depend on the delivery of this message.
/// </summary>
public sealed record QuorumDissolved : IEvent
{
    public required long Generation { get; init; }

    /// <summary>The era of the database that recorded it.</summary>
    public int? Era { get; init; }
}
