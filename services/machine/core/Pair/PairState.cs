using Quorate.Quorum.Core.Fencing;

namespace Quorate.Machine.Core.Pair;

/// <summary>A server's place in the etcd cluster of a pair.</summary>
internal enum PairPhase
{
    /// <summary>It has a vote.</summary>
    Member,

    /// <summary>It is a learner, and its Patroni uses the peer's member.</summary>
    Joining,

    /// <summary>It creates a cluster in which it is the only voter.</summary>
    Founding,

    /// <summary>It has deleted its member, and will not return to that cluster.</summary>
    Resigned,
}

/// <summary>What a server of a pair keeps on its disk (rule S17).</summary>
/// <param name="Phase">Its place in the cluster of <paramref name="Term"/>.</param>
/// <param name="Term">Identifies an etcd cluster. Each founding has a higher one.</param>
internal sealed record PairState(PairPhase Phase, long Term)
{
    /// <summary>A server whose member was created by init, or in another layout.</summary>
    public static PairState OfMember { get; } = new(PairPhase.Member, 1);

    /// <summary>A server that has never had a member.</summary>
    public static PairState OfNewcomer { get; } = new(PairPhase.Resigned, 0);

    /// <summary>As of the last reading, no commit was acknowledged without this server, and its database was usable.</summary>
    public bool HasAllCommits { get; init; }

    /// <summary>This server may have switched its peer off, and has not yet switched it on.</summary>
    public bool OwesPower { get; init; }

    /// <summary>Of the power that it owes, a hypervisor has stopped the running peer, so <c>on</c> boots it.</summary>
    public bool HasStoppedGuest { get; init; }

    /// <summary>How long a turn must be, according to the fence log on this server.</summary>
    public int NeededTurnSeconds { get; init; }

    /// <summary>The least length of a turn, as both servers have stored it.</summary>
    public int TurnSeconds { get; init; }

    /// <summary>The fence after which this server continued alone, until the two have one history again.</summary>
    public PeerTakeover? Takeover { get; init; }

    /// <summary>It continued on an operator's word, and its database has not yet begun the era of that term.</summary>
    public bool OwesEra { get; init; }

    /// <summary>Patroni's dynamic configuration, for the next founding.</summary>
    public string Configuration { get; init; } = "";

    /// <summary>The database's system identifier, for the next founding.</summary>
    public string System { get; init; } = "";
}

/// <summary>If both servers have one for the same term, a device has not switched its machine, and both have continued.</summary>
/// <param name="Term">The term that the servers shared before.</param>
/// <param name="Fence">Null if the peer's node was not running.</param>
internal sealed record PeerTakeover(long Term, CompletedFence? Fence);

/// <summary>What a server of a pair tells its peer.</summary>
internal sealed record PairReport(PairPhase Phase, long Term)
{
    /// <inheritdoc cref="PairState.HasAllCommits"/>
    public bool HasAllCommits { get; init; }

    /// <summary>Its disk is writable, and has room for an etcd member.</summary>
    public bool HasSpace { get; init; }

    /// <summary>As of the last reading, it has Patroni's leader key.</summary>
    public bool IsLeader { get; init; }

    /// <summary>Its etcd cluster lists the peer as a learner.</summary>
    public bool HasLearner { get; init; }

    /// <summary>It may be about to fence its peer, or has sent a command that may still take effect.</summary>
    public bool MissesPeer { get; init; }

    /// <summary>It ran the cluster beside its peer, has discarded that database, and has not yet rejoined.</summary>
    public bool HadContinued { get; init; }

    /// <summary>Its database has not been in use since the boot, so its disk may be an earlier image.</summary>
    public bool IsUncompared { get; init; }

    /// <summary>See <see cref="PeerTakeover.Term"/>.</summary>
    public long? FencedInTerm { get; init; }

    /// <summary>See <see cref="PairState.NeededTurnSeconds"/>. Release 0.5.0 sends none, which is 0.</summary>
    public int NeededTurnSeconds { get; init; }

    /// <summary>Its broker stores messages, and has none from an earlier time as the active broker.</summary>
    public bool BrokerWorks { get; init; }

    public bool IsBrokerActive { get; init; }

    /// <summary>Breaks a tie. Both servers get the same result from the same two reports.</summary>
    /// <param name="peer">The other server's report.</param>
    /// <param name="isFirst">This server's name sorts first.</param>
    public bool IsPreferredTo(PairReport peer, bool isFirst) =>
        HasSpace != peer.HasSpace ? HasSpace : IsLeader != peer.IsLeader ? IsLeader : isFirst;
}

/// <summary>The two servers, as one of them sees them.</summary>
internal sealed record PairNames(string Self, string Peer)
{
    public bool IsFirst => string.CompareOrdinal(Self, Peer) < 0;
}
