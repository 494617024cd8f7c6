using Quorate.Contracts;
using Quorate.Machine.Core.Pair;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Fencing;

namespace Quorate.Machine.Service.Pair;

/// <summary>What a <see cref="PeerFencer"/> needs of its machine.</summary>
internal interface IFencingServer
{
    PeerFencing Fencing { get; }

    /// <summary>The incarnation of the peer's node when the database was last read.</summary>
    Incarnation? PeerIncarnation { get; }

    /// <summary>Hands the proof to the quorum replica.</summary>
    void Record(CompletedFence fence);

    void Log(string text);
}

/// <summary>The machine that a <see cref="PairLoop"/> runs on. Every wait has a bound.</summary>
internal interface IPairMachine : IFencingServer
{
    /// <summary>Kept in memory that a boot clears.</summary>
    bool WasArmed { get; set; }

    /// <summary>See <see cref="PairSituation.IsUnsure"/>. A boot sets it, and a restart of the process does not.</summary>
    bool IsUnsure { get; set; }

    /// <inheritdoc cref="PairReport.IsUncompared"/>
    bool IsUncompared { get; }

    /// <inheritdoc cref="PairSituation.IsBehind"/>
    bool IsBehind { get; }

    /// <summary>As of the last read of this server's database.</summary>
    bool IsMaintenance { get; }

    /// <summary>True during an alarm of this process.</summary>
    bool IsAlarmed { get; }

    /// <inheritdoc cref="PairReport.HasSpace"/>
    bool HasSpace { get; }

    /// <summary>False if the data directory of PostgreSQL is missing or empty.</summary>
    bool HasDatabase { get; }

    /// <summary>Follows the configuration, which a joining server gets only after the loop has started.</summary>
    QuorumTiming Timing { get; }

    /// <summary>Returns when the state is on the disk.</summary>
    void Save(PairState state);

    /// <summary>Each statement of an operator is returned once.</summary>
    PeerConfirmation TakeConfirmation();

    /// <summary>A change ends Patroni's connections.</summary>
    void Route(EtcdRoute route);

    /// <summary>Null without a response in time.</summary>
    Task<PairReport?> AskPeerAsync(TimeSpan timeout, CancellationToken cancellation);

    /// <summary>Checks the machine for a <see cref="PairSituation.Handicap"/>. Null if it has none.</summary>
    Task<Handicap?> FindHandicapAsync(CancellationToken cancellation);

    /// <summary>Restarts the control plane without this server's database. Unless it is unsure, it stops its services first.</summary>
    Task DiscardAsync(CancellationToken cancellation);
}

/// <summary>This server's etcd member.</summary>
internal interface IPairEtcd
{
    /// <summary>Null unless the member votes and has a majority.</summary>
    Task<EtcdReading?> ReadAsync(CancellationToken cancellation);

    Task ChangeAsync(KeyChange change, CancellationToken cancellation);

    Task AddLearnerAsync(CancellationToken cancellation);

    Task PromoteLearnerAsync(CancellationToken cancellation);

    /// <summary>Starts it with its data, or without any as the peer's learner.</summary>
    Task StartAsync(CancellationToken cancellation);

    /// <summary>Returns when the process has ended. It stays down until it is started.</summary>
    Task StopAsync(CancellationToken cancellation);

    /// <summary>Stops it, and deletes its data.</summary>
    Task DeleteAsync(CancellationToken cancellation);

    /// <summary>After <see cref="DeleteAsync"/>, starts a cluster of one voter and writes its first keys.</summary>
    Task FoundAsync(long term, KeyChange keys, CancellationToken cancellation);
}
