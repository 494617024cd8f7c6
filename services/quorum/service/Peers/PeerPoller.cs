using Quorate.Hosting.Timing;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Peers;
using Quorate.Quorum.Core.Witnesses;
using Quorate.Quorum.Service.Witnesses;

namespace Quorate.Quorum.Service.Peers;

/// <summary>The replicas of <c>Quorate:QuorumUrls</c>, among which this one may be.</summary>
internal interface IPeers
{
    int Count { get; }

    /// <summary>True if the last of them is a witness.</summary>
    bool HasWitness { get; }

    /// <summary>Null without a usable response in time. Only the witness gets a briefing.</summary>
    Task<PeerReport?> AskAsync(int peer, Briefing? briefing, TimeSpan timeout, CancellationToken cancellation);
}

/// <summary>Asks the other replicas what they hear, while a node or the database primary is silent, and briefs a witness.</summary>
internal sealed class PeerPoller(
    IPeers peers, SilenceWitness witness, LeaderReleaser releaser, WitnessLink link, ReplicaTiming timing, Alarm alarm, TimeProvider time)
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
    private TimeSpan _briefedAt;
    private bool _isPrimarySilent;

    private TimeSpan Pause => witness.Ballot is not null ? VoteInterval : timing.Current.TickInterval / (_isPrimarySilent ? Hurry : 1);

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => RunAsync(stoppingToken);

    public async Task RunAsync(CancellationToken stoppingToken)
    {
        if (peers.Count > 0)
        {
            alarm.Arm();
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
        bool isAlarming = _isPrimarySilent || isFencing || !own.Nodes.IsEmpty;
        if (isAlarming)
        {
            alarm.Raise();
        }

        bool asksAll = isAlarming || witness.Now - _askedAt >= IdleInterval;
        bool isBriefingDue = link.IsUrgent || witness.Now - _briefedAt >= timing.Current.HeartbeatInterval;
        _askedAt = asksAll ? witness.Now : _askedAt;
        foreach (int peer in Enumerable.Range(0, peers.Count).Where(peer => _work[peer].IsCompleted))
        {
            bool isWitness = peers.HasWitness && peer == peers.Count - 1;
            await _work[peer];
            _work[peer] = isWitness && (asksAll || isBriefingDue) ? BriefAsync(peer, own, asksAll, cancellation)
                : asksAll ? AskAsync(peer, own.Replica, cancellation) : Task.CompletedTask;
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
        Note(peer, await peers.AskAsync(peer, briefing: null, timing.Current.BeatGap, cancellation), self, askedAt);
    }

    /// <summary>A request to the witness alone does not count for the silence log, where its failure would look like isolation.</summary>
    private async Task BriefAsync(int peer, PeerReport own, bool asksAll, CancellationToken cancellation)
    {
        TimeSpan askedAt = _briefedAt = witness.Now;
        Briefing briefing = link.Brief(own, askedAt);
        PeerReport? report = await peers.AskAsync(peer, briefing, timing.Current.BeatGap, cancellation);
        if (report?.Witness is { } response)
        {
            link.Take(briefing, response, witness.Now);
        }

        if (asksAll)
        {
            Note(peer, report?.AsVote(), own.Replica, askedAt);
        }
    }

    private void Note(int peer, PeerReport? report, string self, TimeSpan askedAt)
    {
        if (report is null)
        {
            witness.Miss(peer);
        }
        else if (report.Replica != self)
        {
            witness.Take(peer, report, askedAt);
        }
    }
}
