using Quorate.Quorum.Core;

namespace Quorate.Machine.Core.Pair;

/// <summary>An operator's statement about the peer.</summary>
internal enum PeerConfirmation
{
    None,

    /// <summary>The peer is powered off.</summary>
    PoweredOff,

    /// <summary>The peer is powered off, and commits that only the peer has may be lost.</summary>
    StartAlone,

    /// <summary>The peer is to be fenced now, whatever stands in the way.</summary>
    Fence,
}

/// <summary>All that a server of a pair decides by. The durations leave out pauses of its own process.</summary>
internal sealed record PairSituation(PairNames Names, QuorumTiming Timing, PairState State)
{
    private static readonly TimeSpan RepairWaitMin = TimeSpan.FromSeconds(6);
    private static readonly TimeSpan RepairWaitMax = TimeSpan.FromSeconds(30);

    /// <summary>With a witness, etcd has its own majority, and no server fences or founds.</summary>
    public bool HasWitness { get; init; }

    /// <summary>The result of the last read; null if it failed, or began before this server last changed etcd.</summary>
    public EtcdReading? Etcd { get; init; }

    /// <summary>The last report, however old.</summary>
    public PairReport? Peer { get; init; }

    public TimeSpan PeerAge { get; init; }

    /// <summary>The time since the peer last reported, or took part in a read.</summary>
    public TimeSpan Silence { get; init; }

    /// <summary>The pauses that <see cref="Silence"/> leaves out.</summary>
    public TimeSpan Paused { get; init; }

    /// <summary>For how long reads have failed although the peer reports.</summary>
    public TimeSpan WithoutQuorum { get; init; }

    /// <summary>The time since a read last succeeded, or this server last changed etcd.</summary>
    public TimeSpan Unread { get; init; }

    /// <summary>For how long commits have waited for this server's standby.</summary>
    public TimeSpan OutOfSync { get; init; }

    /// <summary>Since this machine booted, a reading has shown that it has all commits.</summary>
    public bool WasArmed { get; init; }

    /// <summary>Since this machine booted, nothing has shown that the peer does not run the cluster without it.</summary>
    public bool IsUnsure { get; init; }

    /// <inheritdoc cref="PairReport.HadContinued"/>
    public bool HadContinued { get; init; }

    /// <inheritdoc cref="PairReport.IsUncompared"/>
    public bool IsUncompared { get; init; }

    /// <summary>Its database is known to lack acknowledged commits, whatever its state says.</summary>
    public bool IsBehind { get; init; }

    public bool IsMaintenance { get; init; }

    public Handicap? Handicap { get; init; }

    /// <inheritdoc cref="PeerFencing.RideThrough"/>
    public TimeSpan RideThrough { get; init; }

    /// <summary>The peer's device has just reported it as off.</summary>
    public bool IsPeerOff { get; init; }

    public bool HasSpace { get; init; }

    public bool IsLeader { get; init; }

    /// <summary>The service is stopping.</summary>
    public bool IsLeaving { get; init; }

    /// <summary>The wait before the peer is switched off; null if it has no power device.</summary>
    public TimeSpan? FenceDelay { get; init; }

    /// <inheritdoc cref="PeerFencing.RivalDelay"/>
    public TimeSpan? RivalDelay { get; init; }

    /// <summary>An operator has forced one attempt during this silence. It still waits for its turn.</summary>
    public bool IsFenceForced { get; init; }

    public bool IsFencing { get; init; }

    /// <summary>The time since fencing failed; null if it has not during this silence.</summary>
    public TimeSpan? SinceFenceFailure { get; init; }

    public PeerConfirmation Confirmation { get; init; }

    /// <summary>True if this server may take over without an operator.</summary>
    public bool IsArmed => !HasWitness && !IsUnsure && !IsBehind && WasArmed && State is { Phase: PairPhase.Member, HasAllCommits: true };

    /// <summary>The peer's report, unless two heartbeats have been missed.</summary>
    public PairReport? RecentPeer => PeerAge < Timing.HeartbeatInterval * 2 ? Peer : null;

    public TimeSpan SilenceMax => Timing.Ttl + Timing.Margin;

    /// <summary>The time since the peer's lease ended. After a cut it is the same on both servers.</summary>
    public TimeSpan Overdue => Silence + Paused - SilenceMax;

    public FenceTurns? Turns => FenceDelay is { } delay ? new(delay, RivalDelay, TimeSpan.FromSeconds(State.TurnSeconds)) : null;

    /// <summary>True if this server has, or is about to have, the only vote.</summary>
    public bool WasAlone => State.Phase == PairPhase.Founding || Etcd is { Voters.Length: 1 };

    /// <summary>True if an operator has just said that the silent peer is off.</summary>
    public bool IsConfirmed => AwaitsPeer && Confirmation is PeerConfirmation.PoweredOff or PeerConfirmation.StartAlone;

    /// <summary>True while the database cannot commit until the peer returns or is known to be off.</summary>
    public bool AwaitsPeer => Silence >= SilenceMax && (HasWitness
        ? Etcd is { Keys.Leader: null } keys && !keys.IsInSync(Names.Self)
        : IsUnsure || (IsBehind && !State.OwesEra) || (State.Phase != PairPhase.Founding && (Etcd is null || IsArmed)));

    /// <summary>True if the database would continue on this server after the peer was switched off.</summary>
    public bool OutlivesPeer => Etcd is { } etcd && etcd.IsInSync(Names.Self) && (HasWitness || IsArmed || etcd.IsOnly(Names.Self));

    /// <summary>How long etcd or the standby may fail before a server resigns. A restart usually takes less.</summary>
    public TimeSpan RepairWait => TimeSpan.FromTicks(Math.Clamp(Timing.Ttl.Ticks * 2, RepairWaitMin.Ticks, RepairWaitMax.Ticks));

    /// <summary>This server's report, without the facts about its broker.</summary>
    public PairReport Report => new(State.Phase, State.Term)
    {
        HasAllCommits = State.HasAllCommits, HasSpace = HasSpace, IsLeader = IsLeader, HasLearner = Etcd is { Learners.IsEmpty: false },
        HadContinued = HadContinued, MissesPeer = IsArmed && (RecentPeer is null || IsFencing || State.OwesPower),
        FencedInTerm = State.Takeover?.Term,
        IsUncompared = IsUncompared, NeededTurnSeconds = State.NeededTurnSeconds,
    };
}
