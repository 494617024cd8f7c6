using Quorate.Quorum.Core.Fencing;

namespace Quorate.Machine.Core.Pair;

/// <summary>When a server of a pair may send a command that cuts its peer's power.</summary>
/// <remarks>
/// A device carries out a command even if the sender has died, so two commands at the same time leave both servers off. The servers
/// therefore take turns. They need no messages for that, because both count from the end of the same silence.
/// </remarks>
/// <param name="Own">This server's first turn.</param>
/// <param name="Rival">The peer's first turn; null if the peer cannot fence this server.</param>
internal readonly record struct FenceTurns(TimeSpan Own, TimeSpan? Rival)
{
    /// <summary>A command may begin in the first fifth of a turn. The rest is the time that the device needs.</summary>
    private const int OpeningsPerTurn = 5;

    /// <summary>The least pause after a failed attempt.</summary>
    public TimeSpan RetryPause => Rival is null ? FenceProcedure.RoundPause : Opening;

    /// <summary>By this time the peer has had a turn for each round, and a server with a handicap gives way no longer.</summary>
    public TimeSpan HandicapEnd => Later + (Length * 2 * (FenceProcedure.RoundsMax - 1));

    private TimeSpan Later => Rival > Own ? Rival.Value : Own;

    private TimeSpan Length => (Own - Rival)?.Duration() is { } gap && gap > PeerFencing.DelayDefault ? gap : PeerFencing.DelayDefault;

    private TimeSpan Opening => Length / OpeningsPerTurn;

    /// <param name="elapsed">Since the peer's lease ended.</param>
    public bool IsOpenAt(TimeSpan elapsed)
    {
        TimeSpan sinceRegular = elapsed - (Own == Later ? Own : Later + Length);
        return elapsed >= Own && (Rival is null || elapsed - Own < Opening
            || (sinceRegular >= TimeSpan.Zero && sinceRegular.Ticks % (Length.Ticks * 2) < Opening.Ticks));
    }
}
