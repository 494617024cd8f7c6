using Quorate.Quorum.Core.Fencing;

namespace Quorate.Machine.Core.Pair;

/// <summary>When a server of a pair uses its peer's power device (rules S6 and S17).</summary>
internal static class PeerPowerRules
{
    /// <summary>Why a silent peer is not fenced for now; null if nothing but the turns stands in the way.</summary>
    public static string? FindObstacle(PairSituation now) => FencePolicy.FindObstacle(new(new(now.Names.Peer))
    {
        IsForced = now.IsFenceForced,
        IsMaintenance = now.IsMaintenance,

        // The handicap has a bound: on a direct cable, a dead peer takes the carrier with it.
        Handicap = now.Handicap is { } handicap
            && (now.Overdue < now.Turns?.HandicapEnd || (handicap.IsOfNetwork && now.Overdue < now.RideThrough))
                ? $"{now.Names.Self} {handicap.Text}" : null,
    });

    /// <summary>True while a command that cuts the power may be sent. A peer that is off takes part in no race.</summary>
    public static bool MayCut(PairSituation now) => now.Turns is { } turns
        && (now.IsPeerOff ? now.Overdue >= turns.Own : turns.IsOpenAt(now.Overdue) && FindObstacle(now) is null);

    public static bool ShouldFence(PairSituation now) => now is { AwaitsPeer: true, IsArmed: true, IsFencing: false, Turns: { } turns }
        && MayCut(now) && !(now.SinceFenceFailure < turns.RetryPause);

    /// <summary>True if this server may not fence, but could continue if the device reported the peer as off.</summary>
    /// <remarks>
    /// A server that lost power just after its own fence may have been fenced by a peer that survived it. The outlet that it switched
    /// off is then no evidence, so it switches that on first.
    /// </remarks>
    public static bool ShouldLook(PairSituation now) => now is { AwaitsPeer: true, IsFencing: false, FenceDelay: not null }
        && (now.IsArmed ? FindObstacle(now) is not null || AwaitsLongTurn(now) : now.IsUnsure && now.WasAlone && !now.State.OwesPower);

    /// <summary>The quorum replica takes no turns, so it must not fence a peer that may be about to fence this server.</summary>
    public static bool MayReplicaFence(PairSituation now) => now.OutlivesPeer && (!now.IsArmed || now.RecentPeer is { MissesPeer: false });

    public static bool ShouldSwitchOn(PairSituation now) => RestorationOf(now) == PowerAction.SwitchOn;

    public static PowerAction RestorationOf(PairSituation now) => !now.State.OwesPower ? PowerAction.Forget : new PowerRestoration
    {
        IsKeptOff = now.IsConfirmed,
        IsDeviceUnavailable = now.IsFencing || now.FenceDelay is null,
        AwaitsProof = now.IsUnsure ? !now.AwaitsPeer : now.IsArmed && now.RecentPeer is null,
        IsLastChance = now.IsLeaving,
    }.Decide();

    /// <summary>A slow device must not delay the takeover from a peer that is off already.</summary>
    private static bool AwaitsLongTurn(PairSituation now) =>
        now is { IsPeerOff: false, Turns: { } turns } && turns.First > turns.Own && now.Overdue < turns.First;
}
