using Quorate.Hosting.Timing;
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

    /// <summary>While a vote is near or a fence runs, on which a takeover waits.</summary>
    private static readonly TimeSpan VoteInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>A release waits for the report of a peer, so peers are asked this much more often while the primary is silent.</summary>
    private const int Hurry = 3;

    /// <summary>One request at a time for each peer, and in the last place one release.</summary>
    private readonly Task[] _work = [.. Enumerable.Repeat(Task.CompletedTask, peers.Count + 1)];
    private TimeSpan _askedAt;
    private bool _isPrimarySilent;

    private TimeSpan Pause => witness.Ballot is not null ? VoteInterval : timing.Current.TickInterval / (_isPrimarySilent ? Hurry : 1);

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => RunAsync(stoppingToken);

    public async Task RunAsync(CancellationToken stoppingToken)
    {
        if (peers.Count > 0)
        {
            _askedAt = witness.Now;
            await new PeriodicLoop(time).RunAsync(PollAsync, token => Task.Delay(Pause, time, token), stoppingToken);
            await Task.WhenAll(_work).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task PollAsync(CancellationToken cancellation)
    {
        PeerReport own = witness.Report();
        _isPrimarySilent = own.Primary is not null;

        // A peer continues its fence if the node is heard again, and no other replica may claim it meanwhile.
        bool isFencing = witness.Log.FindFenced(witness.Now).Any();
        if (_isPrimarySilent || isFencing || !own.Nodes.IsEmpty || witness.Now - _askedAt >= IdleInterval)
        {
            _askedAt = witness.Now;
            foreach (int peer in Enumerable.Range(0, peers.Count).Where(peer => _work[peer].IsCompleted))
            {
                await _work[peer];
                _work[peer] = AskAsync(peer, own.Replica, cancellation);
            }
        }

        if (_work[^1].IsCompleted)
        {
            await _work[^1];
            _work[^1] = releaser.ReviewAsync(witness.FindLostPrimary(), cancellation);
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
