using Quorate.Model.Fencing;
using Quorate.Quorum.Core.Fencing;

namespace Quorate.Machine.Core.Pair;

/// <summary>When a server of a pair may send a command that cuts its peer's power.</summary>
/// <remarks>
/// A device carries out a command even if the sender has died, so two commands at the same time leave both servers off. The servers
/// therefore take turns. They need no messages for that, because both count from the end of the same silence.
/// </remarks>
/// <param name="Own">This server's configured delay.</param>
/// <param name="Rival">The peer's; null if the peer cannot fence this server.</param>
/// <param name="Needed">The least length of a turn, including the very first.</param>
internal readonly record struct FenceTurns(TimeSpan Own, TimeSpan? Rival, TimeSpan Needed = default)
{
    /// <summary>A command may begin in the first fifth of a turn. The rest is the time that the device needs.</summary>
    private const int OpeningsPerTurn = 5;

    /// <summary>A command that begins at the end of the opening can then take a fifth longer than any before it.</summary>
    private const double SlowestFactor = 1.5;

    /// <summary>This server's first turn.</summary>
    public TimeSpan First => Rival > Own ? Own : Later;

    /// <summary>The least pause after a failed attempt.</summary>
    public TimeSpan RetryPause => Rival is null ? FenceProcedure.RoundPause : Opening;

    /// <summary>By this time the peer has had a turn for each round, and a server with a handicap gives way no longer.</summary>
    public TimeSpan HandicapEnd => Later + (Length * 2 * (FenceProcedure.RoundsMax - 1));

    private TimeSpan Gap => Rival is { } rival ? Longer((Own - rival).Duration(), Needed) : TimeSpan.Zero;

    private TimeSpan Later => (Rival < Own ? Rival.Value : Own) + Gap;

    private TimeSpan Length => Longer(Gap, PeerFencing.DelayDefault);

    private TimeSpan Opening => Length / OpeningsPerTurn;

    /// <summary>The turn that the slowest of a server's methods needs. Its devices are switched one after another.</summary>
    /// <param name="methods">The methods that cut its power.</param>
    /// <param name="slowestOff">The longest that a device has taken; zero if it has never been used.</param>
    public static int SecondsFor(IEnumerable<FenceMethod> methods, Func<FenceDevice, TimeSpan> slowestOff) => (int)Math.Ceiling(
        SlowestFactor * methods.Select(method => method.Devices.Sum(device => slowestOff(device).TotalSeconds)).DefaultIfEmpty().Max());

    /// <summary>Both servers use the shorter of their two lengths. It changes only with a new report, and so never in a race.</summary>
    /// <param name="now">The server's situation.</param>
    /// <param name="neededSeconds">Null until the fence log has been read.</param>
    public static PairState Agree(PairSituation now, int? neededSeconds)
    {
        int own = neededSeconds ?? now.State.NeededTurnSeconds;
        return now.Peer is { } peer && now.PeerAge == TimeSpan.Zero
            ? now.State with { NeededTurnSeconds = own, TurnSeconds = Math.Min(own, peer.NeededTurnSeconds) } : now.State;
    }

    /// <param name="elapsed">Since the peer's lease ended.</param>
    public bool IsOpenAt(TimeSpan elapsed)
    {
        TimeSpan sinceRegular = elapsed - (First == Later ? First : Later + Length);
        return elapsed >= First && (Rival is null || elapsed - First < Opening
            || (sinceRegular >= TimeSpan.Zero && sinceRegular.Ticks % (Length.Ticks * 2) < Opening.Ticks));
    }

    private static TimeSpan Longer(TimeSpan one, TimeSpan other) => one > other ? one : other;
}
