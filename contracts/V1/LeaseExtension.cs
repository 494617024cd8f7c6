namespace Quorate.Contracts.V1;

/// <summary>One quorum replica's vote to extend a lease without the database. For display only.</summary>
public sealed record LeaseExtension
{
    /// <summary>The lease holder.</summary>
    public required NodeName Node { get; init; }

    /// <summary>The failsafe ID of the voting replica, which survives a restart.</summary>
    public required string Voter { get; init; }

    /// <summary>How many replicas must vote for the extension.</summary>
    public required int VotesNeeded { get; init; }

    /// <summary>Time until this vote expires.</summary>
    public required long RemainingMilliseconds { get; init; }
}
