using Quorate.Contracts;

namespace Quorate.Quorum.Core.Takeovers;

/// <summary>A replica's position on fencing one incarnation without the database (rule S19).</summary>
/// <param name="Node">The target.</param>
/// <param name="Incarnation">Its incarnation.</param>
/// <param name="Voter">The replica's ID in the target's replica set.</param>
/// <param name="Digest">Of the replica's configuration. Votes count together only if they mean the same devices.</param>
internal sealed record Ballot(NodeName Node, Incarnation Incarnation, string Voter, string Digest)
{
    /// <summary>False while the silence is too short.</summary>
    public bool IsCast { get; init; }

    /// <summary>True if the replica would run the agents.</summary>
    public bool CanFence { get; init; }

    /// <summary>True while it does.</summary>
    public bool IsFencing { get; init; }
}
