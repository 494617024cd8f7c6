using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Peers;

namespace Quorate.Quorum.Service.Peers;

/// <summary>The keys of the Patroni cluster that runs Quorate's database.</summary>
internal interface IPatroniStore
{
    /// <summary>The number of database servers.</summary>
    int Servers { get; }

    /// <exception cref="IOException">etcd did not respond in time, or refused.</exception>
    Task<PatroniKeys> ReadAsync(TimeSpan timeout, CancellationToken cancellation);

    /// <returns>False if a key has changed.</returns>
    /// <exception cref="IOException">The outcome is unknown.</exception>
    Task<bool> ApplyAsync(LeaderRelease release, TimeSpan timeout, CancellationToken cancellation);
}

/// <summary>Deletes the leader key of a silent primary, so that Patroni holds its election at once (rule S16).</summary>
/// <param name="store">Null if Quorate did not set up the database.</param>
/// <param name="timing">Of this replica.</param>
/// <param name="logger">Receives each release, and each obstacle once.</param>
internal sealed class LeaderReleaser(IPatroniStore? store, ReplicaTiming timing, ILogger<LeaderReleaser> logger)
{
    private const int TimeoutHeartbeatsMax = 5;

    private string? _logged;
    private int _failures;

    /// <param name="lostPrimary">The address of the primary that two replicas do not reach; null if there is none.</param>
    /// <param name="cancellation">Ends the attempt.</param>
    public async Task ReviewAsync(string? lostPrimary, CancellationToken cancellation)
    {
        if (store is null || lostPrimary is null)
        {
            (_logged, _failures) = (null, 0);
            return;
        }

        // A request that etcd has forwarded to its lost leader gets no response, so it is repeated soon. Later ones wait longer,
        // because on a slow disk no write would end in time.
        TimeSpan timeout = timing.Current.HeartbeatInterval * Math.Max(_failures, 1);
        string? obstacle;
        try
        {
            PatroniKeys keys = await store.ReadAsync(timeout, cancellation);
            (LeaderRelease? release, obstacle) = LeaderRelease.Decide(keys, lostPrimary, store.Servers);
            if (release is not null && await store.ApplyAsync(release, timeout, cancellation))
            {
                logger.LeaderKeyReleased(lostPrimary);
            }
        }
        catch (IOException failure)
        {
            (obstacle, _failures) = (failure.Message, Math.Min(_failures + 1, TimeoutHeartbeatsMax));
        }

        if (obstacle is not null && obstacle != _logged)
        {
            _logged = obstacle;
            logger.LeaderKeyKept(lostPrimary, obstacle);
        }
    }
}
