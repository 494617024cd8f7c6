using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Peers;

namespace Quorate.Quorum.Service.Peers;

/// <summary>The replicas of <c>Quorate:QuorumUrls</c>, among which this one may be.</summary>
internal interface IPeers
{
    int Count { get; }

    /// <summary>Null without a usable response in time.</summary>
    Task<PeerReport?> AskAsync(int peer, TimeSpan timeout, CancellationToken cancellation);
}

/// <summary>Asks the other replicas what they hear, while a node or the database primary is silent.</summary>
internal sealed class PeerPoller(IPeers peers, SilenceWitness witness, LeaderReleaser releaser, ReplicaTiming timing, TimeProvider time)
    : BackgroundService
{
    /// <summary>Keeps the connections open, so that a failover does not begin with TLS handshakes.</summary>
    private static readonly TimeSpan IdleInterval = TimeSpan.FromSeconds(30);

    /// <summary>A release waits for the report of a peer, so peers are asked this much more often while the primary is silent.</summary>
    private const int Hurry = 3;

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => RunAsync(stoppingToken);

    public async Task RunAsync(CancellationToken stoppingToken)
    {
        // One request at a time for each peer, and in the last place one release.
        Task[] work = [.. Enumerable.Repeat(Task.CompletedTask, peers.Count + 1)];
        TimeSpan askedAt = witness.Now;
        try
        {
            while (peers.Count > 0)
            {
                PeerReport own = witness.Report();
                if (own.Primary is not null || !own.Nodes.IsEmpty || witness.Now - askedAt >= IdleInterval)
                {
                    askedAt = witness.Now;
                    foreach (int peer in Enumerable.Range(0, peers.Count).Where(peer => work[peer].IsCompleted))
                    {
                        await work[peer];
                        work[peer] = AskAsync(peer, own.Replica, stoppingToken);
                    }
                }

                if (work[^1].IsCompleted)
                {
                    await work[^1];
                    work[^1] = releaser.ReviewAsync(witness.FindLostPrimary(), stoppingToken);
                }

                await Task.Delay(timing.Current.TickInterval / (own.Primary is null ? 1 : Hurry), time, stoppingToken);
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            await Task.WhenAll(work).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task AskAsync(int peer, string self, CancellationToken cancellation)
    {
        TimeSpan askedAt = witness.Now;
        if (await peers.AskAsync(peer, timing.Current.BeatGap, cancellation) is not { } report)
        {
            witness.Miss(peer);
        }
        else if (report.Replica != self)
        {
            witness.Take(peer, report, askedAt);
        }
    }
}
