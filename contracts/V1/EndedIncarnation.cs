namespace Quorate.Contracts.V1;

/// <summary>An incarnation that a quorum replica knows to have ended, whether or not the database has stored that (S19).</summary>
/// <param name="Node">Its node.</param>
/// <param name="Incarnation">Which one.</param>
/// <param name="IsOfPair">The other server of a pair has fenced it, so that only one replica is left.</param>
internal sealed record EndedIncarnation(NodeName Node, Incarnation Incarnation, bool IsOfPair = false)
{
    /// <summary>GET lists them. POST takes the one that a successor awaits, and responds when that is listed, or in ttl/2.</summary>
    public const string Route = "/ended";
}
