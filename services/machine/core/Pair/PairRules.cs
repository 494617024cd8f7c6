using Quorate.Quorum.Core.Fencing;
using Quorate.Quorum.Core.Peers;

namespace Quorate.Machine.Core.Pair;

internal enum PairAction
{
    None,

    /// <summary>Stop the own member, switch the peer off, and then found.</summary>
    Fence,

    /// <summary>Replace the own member with a new cluster of one voter.</summary>
    Found,

    /// <summary>Delete the own member, so that the peer can found without fencing.</summary>
    Resign,

    /// <summary>Stop all services, set the database aside, and resign. Both servers have continued, and the peer wins.</summary>
    Discard,

    /// <summary>Start the learner that the peer has added.</summary>
    Join,

    /// <summary>Stop the own member and keep its data. The loop then starts it.</summary>
    Restart,

    SetStrict,
    ClearStrict,
    AddLearner,
    PromoteLearner,
}

/// <summary>Where Patroni's connections to etcd go.</summary>
internal enum EtcdRoute
{
    Closed,
    Local,
    Peer,
}

/// <summary>The decisions of a server of a pair (rule S17).</summary>
/// <remarks>
/// While etcd lists both servers, Patroni is in strict mode, so both disks have every acknowledged commit. A server leaves that state
/// only by founding a new cluster, after the peer was switched off or has resigned. The peer then rejoins as its standby.
/// </remarks>
internal static class PairRules
{
    /// <summary>The preferred server resigns this much later, in case its peer cannot.</summary>
    private const int PreferredWaits = 3;

    private static readonly TimeSpan HangTimeMax = TimeSpan.FromSeconds(30);

    /// <summary>The state after a reading.</summary>
    public static PairState Observe(PairState state, EtcdReading reading, PairNames names) =>
        state.Phase is PairPhase.Founding or PairPhase.Resigned ? state : state with
        {
            // A learner serves no linearizable read.
            Phase = PairPhase.Member,
            HasAllCommits = reading.Keys.IsStrict && reading.HasBoth(names) && reading.IsInSync(names.Self),
            Takeover = reading.HasBoth(names) ? null : state.Takeover,
            Configuration = reading.Keys.Settings ?? state.Configuration,
            System = reading.Keys.ValueOf(PatroniKeys.SystemKey),
        };

    public static (PairAction Action, string Reason) Decide(PairSituation now) =>
        (now.HasWitness ? WithWitness(now) : Takeover(now) ?? Resignation(now) ?? Rollback(now) ?? Hang(now) ?? Rejoin(now))
        ?? (PairAction.None, "");

    /// <summary>The state with which a founding begins. A machine that an operator has switched off stays off.</summary>
    public static PairState Founding(PairSituation now, DateTimeOffset clock = default) => now.State with
    {
        Phase = PairPhase.Founding,
        Term = now.IsConfirmed ? PairTerm.Forced(Math.Max(now.State.Term, now.Peer?.Term ?? 0), now.Names.IsFirst, clock)
            : now.State.Phase == PairPhase.Founding ? now.State.Term
            : now.State.Takeover?.Term == now.State.Term ? PairTerm.AfterFence(now.State.Term, now.Names.IsFirst, now.Overdue)
            : PairTerm.Next(now.State.Term, now.Names.IsFirst),
        HasAllCommits = false,
        OwesPower = PeerPowerRules.RestorationOf(now) != PowerAction.Forget,
        OwesEra = now.State.OwesEra || now.IsConfirmed,
    };

    /// <summary>True if a server that has booted now knows that its peer does not run the cluster without it.</summary>
    public static bool HasEvidence(PairSituation now) => now.HasWitness || now.Etcd is { Voters.Length: > 1 } || now.IsPeerOff
        || (now.RecentPeer is { } peer && !IsOutdated(now) && (peer.Term == now.State.Term || peer.Phase == PairPhase.Resigned));

    /// <summary>Patroni must see neither an outdated cluster, nor a new one before it has its keys.</summary>
    public static EtcdRoute RouteOf(PairSituation now) => now.State.Phase switch
    {
        _ when now.HasWitness => EtcdRoute.Local,
        PairPhase.Member when !now.IsFencing && !now.IsUnsure && !IsOutdated(now) => EtcdRoute.Local,
        PairPhase.Joining => EtcdRoute.Peer,
        PairPhase.Resigned when now.Peer is { Phase: PairPhase.Member } && IsOutdated(now) => EtcdRoute.Peer,
        _ => EtcdRoute.Closed,
    };

    /// <summary>Whether this server's broker accepts connections. The active broker changes only when it fails.</summary>
    /// <param name="own">This server's report.</param>
    /// <param name="peer">Null if the peer is silent.</param>
    /// <param name="isFirst">See <see cref="PairNames.IsFirst"/>.</param>
    public static bool IsBrokerActive(PairReport own, PairReport? peer, bool isFirst) =>
        peer is not { BrokerWorks: true } ? own.BrokerWorks || (own.IsBrokerActive && peer is not { IsBrokerActive: true })
        : own.BrokerWorks && (own.IsBrokerActive != peer.IsBrokerActive ? own.IsBrokerActive
            : own.Term == peer.Term ? own.IsPreferredTo(peer, isFirst)

            // Until it has resigned, an outdated server can send messages from a history that is about to be discarded.
            : own.Term > peer.Term || own is { IsBrokerActive: true, Phase: PairPhase.Member });

    private static bool HaveFencedEachOther(PairSituation now) => now.State.Takeover is { } own && now.Peer?.FencedInTerm == own.Term;

    private static bool IsOutdated(PairSituation now) => now.Peer?.Term > now.State.Term;

    private static (PairAction, string)? WithWitness(PairSituation now) => now.Etcd is { Voters.Length: > 2, Keys.IsStrict: true }
        ? (PairAction.ClearStrict, "the witness now decides which server may commit alone") : null;

    /// <summary>The only voter has no peer to resign to.</summary>
    private static (PairAction, string)? Hang(PairSituation now) =>
        now is { State: { Phase: PairPhase.Member, HasAllCommits: false }, IsLeaving: false } && now.Unread >= HangTimeMax
            ? (PairAction.Restart, "it does not respond") : null;

    private static (PairAction, string)? Takeover(PairSituation now)
    {
        (PairState state, string peer) = (now.State, now.Names.Peer);
        return now switch
        {
            { IsLeaving: true } => null,
            _ when IsOutdated(now) && now.RecentPeer is not null => null,
            { State.Phase: PairPhase.Founding, IsUnsure: false } => (PairAction.Found, "an earlier attempt was interrupted"),

            // If both have resigned, neither has founded, and one of them must.
            { Peer: { Phase: PairPhase.Resigned } resigned } when resigned.Term == state.Term && state.HasAllCommits
                && (state.Phase == PairPhase.Member || !resigned.HasAllCommits || now.Names.IsFirst) =>
                (PairAction.Found, $"{peer} has resigned"),
            { RecentPeer: { Phase: PairPhase.Resigned } earlier, State: { Phase: PairPhase.Member, HasAllCommits: true } }
                when earlier.Term < state.Term && now.WithoutQuorum >= now.RepairWait =>
                (PairAction.Found, $"etcd has failed, and {peer} has not joined it"),
            { AwaitsPeer: false } => null,
            { Confirmation: PeerConfirmation.StartAlone } or { Confirmation: PeerConfirmation.PoweredOff, IsArmed: true } =>
                (PairAction.Found, $"an operator confirmed that {peer} is off"),
            _ when PeerPowerRules.ShouldFence(now) => (
                PairAction.Fence,
                now.IsFenceForced ? "an operator forced it" : $"{peer} has been silent for {now.Silence.TotalMilliseconds:0} ms"),
            _ => null,
        };
    }

    private static (PairAction, string)? Resignation(PairSituation now)
    {
        if (now.State.Phase != PairPhase.Resigned && IsOutdated(now))
        {
            // Only an operator's word or a false fence lets the peer continue without commits that this server made alone.
            bool hasDiverged = (PairTerm.EraOf(now.Peer!.Term) > PairTerm.EraOf(now.State.Term) || HaveFencedEachOther(now))
                && now.State is { Phase: not PairPhase.Joining, HasAllCommits: false };
            return (hasDiverged ? PairAction.Discard : PairAction.Resign, $"{now.Names.Peer} has continued alone");
        }

        if (now.State is { Phase: PairPhase.Member, HasAllCommits: false }
            && now.RecentPeer is { Phase: PairPhase.Resigned, HasAllCommits: true } resigned && resigned.Term == now.State.Term)
        {
            return (PairAction.Resign, $"{now.Names.Peer} has resigned, and only it is known to have all commits");
        }

        if (now.State.Phase is PairPhase.Resigned or PairPhase.Founding
            || now.RecentPeer is not { Phase: PairPhase.Member, HasAllCommits: true } peer || peer.Term != now.State.Term)
        {
            return null;
        }

        bool staysLonger = now.State.Phase == PairPhase.Joining
            || (now.State.HasAllCommits && now.Report.IsPreferredTo(peer, now.Names.IsFirst));
        return now.IsLeaving ? (PairAction.Resign, "this server is stopping")
            : now.OutOfSync >= now.RepairWait ? (PairAction.Resign, "commits wait for this server's standby, which does not stream")
            : now.WithoutQuorum >= now.RepairWait * (staysLonger ? PreferredWaits : 1)
                ? (PairAction.Resign, "etcd has no majority, although both servers run")
            : null;
    }

    /// <summary>The two states contradict each other, because one disk is an earlier image.</summary>
    /// <remarks>Either server may found etcd: the <see cref="Returning.CopyComparison"/> then chooses the primary.</remarks>
    private static (PairAction, string)? Rollback(PairSituation now)
    {
        if (now is not { IsLeaving: false, RecentPeer: { } peer, State: var own } || !(now.IsUncompared || peer.IsUncompared))
        {
            return null;
        }

        string reason = $"the state of {now.Names.Peer} shows that a disk was rolled back";
        bool isTie = peer.Term == own.Term && !peer.HasAllCommits;
        return (own.Phase, peer.Phase) switch
        {
            (PairPhase.Member, _) when now.IsUncompared && peer.Term == own.Term && now.Etcd?.IsOnly(now.Names.Self) == true =>
                (PairAction.Found, reason),
            (PairPhase.Resigned, PairPhase.Resigned) when peer.Term < own.Term
                || (isTie && now.IsUncompared && (now.Names.IsFirst || !peer.IsUncompared)) => (PairAction.Found, reason),
            (PairPhase.Member or PairPhase.Joining, PairPhase.Resigned) when now.WithoutQuorum >= now.RepairWait * PreferredWaits
                && (peer.Term == own.Term || peer.IsUncompared) => (PairAction.Resign, reason),
            _ => null,
        };
    }

    private static (PairAction, string)? Rejoin(PairSituation now)
    {
        string peer = now.Names.Peer;
        if (now.State.Phase == PairPhase.Resigned)
        {
            return now is { IsLeaving: false, RecentPeer: { Phase: PairPhase.Member, HasLearner: true } } && IsOutdated(now)
                ? (PairAction.Join, $"{peer} has added this server") : null;
        }

        if (now is not { Etcd: { } etcd, State.Phase: PairPhase.Member, IsFencing: false })
        {
            return null;
        }

        bool isAlone = etcd.IsOnly(now.Names.Self);
        bool isReady = etcd.AreInSync(now.Names) && now is { IsLeaving: false, RecentPeer.HasSpace: true };
        return etcd.Keys.IsStrict switch
        {
            false when isReady && (isAlone || etcd.HasBoth(now.Names)) => (PairAction.SetStrict, $"{peer} is in sync"),
            true when isAlone && isReady => (PairAction.AddLearner, "both disks now have every commit"),
            true when isAlone && !etcd.AreInSync(now.Names) => (PairAction.ClearStrict, $"{peer} is not in sync, and has no vote"),
            true when etcd.Learners.Contains(peer) && now.RecentPeer is { Phase: PairPhase.Joining } =>
                (PairAction.PromoteLearner, $"{peer} has started its member"),
            _ => null,
        };
    }
}
