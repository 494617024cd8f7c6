using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;

namespace Quorate.Quorum.Core.Peers;

/// <summary>The heartbeats that a replica has received, stored or not, and the reports of the other replicas (rule S2).</summary>
/// <remarks>
/// A lease counts from when its heartbeat was sent. If no later heartbeat was stored than one that this replica has received, the lease
/// began before that reception, whatever happened to the database meanwhile. The second replica adds no safety: it prevents the loss of
/// a healthy node when the network failed or this process was paused. All instants are on this replica's monotonic clock.
/// </remarks>
internal sealed record SilenceLog(QuorumTiming Timing)
{
    /// <summary>A silence that is longer than this many ttl is left to the database alone.</summary>
    private const int HorizonTtls = 20;

    private const int LivesMax = 4_096;

    private ImmutableDictionary<(NodeName Node, Incarnation Incarnation), Heard> Lives { get; init; } =
        ImmutableDictionary<(NodeName, Incarnation), Heard>.Empty;

    private ImmutableDictionary<int, Peer> Peers { get; init; } = ImmutableDictionary<int, Peer>.Empty;

    /// <summary>The peers whose last request failed, and when.</summary>
    private ImmutableDictionary<int, TimeSpan> Unreached { get; init; } = ImmutableDictionary<int, TimeSpan>.Empty;

    private TimeSpan? IsolatedUntil { get; init; }

    private Reading? Stored { get; init; }

    /// <summary>What this replica last read from the database; null if it has read nothing since its start.</summary>
    public Reading? LastReading => Stored is null ? null : Stored with { IsolatedUntil = IsolatedUntil };

    public SilenceLog WithHeartbeat(NodeHeartbeat heartbeat, TimeSpan now)
    {
        (NodeName, Incarnation) life = (heartbeat.Node, heartbeat.Incarnation);
        if (Lives.TryGetValue(life, out Heard known))
        {
            TimeSpan since = now - known.At <= Timing.BeatGap ? known.SteadySince : now;
            return this with { Lives = Lives.SetItem(life, new Heard(Math.Max(known.Sequence, heartbeat.Sequence), now, since)) };
        }

        var kept = Lives.RemoveRange(Lives.Where(pair => IsForgotten(pair.Value, now)).Select(pair => pair.Key));
        return this with { Lives = kept.Count < LivesMax ? kept.Add(life, new Heard(heartbeat.Sequence, now, now)) : kept };
    }

    /// <summary>Forgets the incarnations that have ended or may be silent.</summary>
    public SilenceLog WithReading(Reading reading) => this with
    {
        Stored = reading,
        Lives = (
            from row in reading.Rows
            where !row.HasEnded && !row.MayBeSilent(reading.Arbiter) && Lives.ContainsKey((row.Node, row.Incarnation))
            let heard = Lives[(row.Node, row.Incarnation)]
            select KeyValuePair.Create(
                (row.Node, row.Incarnation),
                row.Sequence > Math.Max(heard.Sequence, heard.Stored.Sequence)
                    ? heard with { Stored = (row.Sequence, reading.EndedAt) } : heard))
            .ToImmutableDictionary(),
    };

    /// <summary>When the row's machine last showed life: a heartbeat, a stored renewal, or a response of its own replica.</summary>
    /// <returns>Null if this replica has never heard the incarnation.</returns>
    public TimeSpan? LastSignOf(LeaseRow row) => !Lives.ContainsKey((row.Node, row.Incarnation)) ? null : Lives
        .Where(life => life.Key.Node == row.Node).SelectMany(life => new[] { life.Value.At, life.Value.Stored.At })
        .Concat(Peers.Values.Where(peer => peer.Report.Machine == row.Node.Value).Select(peer => peer.ReceivedAt)).Max();

    /// <summary>Since when the row's heartbeats have arrived without a gap; null during one.</summary>
    public TimeSpan? HeardSince(LeaseRow row, TimeSpan now) =>
        Lives.TryGetValue((row.Node, row.Incarnation), out Heard heard) && now - heard.At <= Timing.BeatGap ? heard.SteadySince : null;

    /// <summary>The nodes that another replica was fencing without the database within the last ttl.</summary>
    public IEnumerable<NodeName> FindFenced(TimeSpan now) =>
        from peer in Peers.Values
        let ballot = peer.Report.Ballot
        where ballot is { IsFencing: true } && now - peer.AskedAt <= Timing.Ttl
        select ballot.Node;

    /// <summary>A peer vouches for the time in which it responded without a gap.</summary>
    public SilenceLog WithReport(int peer, PeerReport report, TimeSpan askedAt, TimeSpan now)
    {
        TimeSpan since = Peers.TryGetValue(peer, out Peer? known) && now - known.AskedAt <= Timing.BeatGap
            ? known.RespondsSince
            : now - Timing.BeatGap;
        return this with
        {
            Peers = Peers.SetItem(peer, new Peer(report, since, askedAt, now)),
            Unreached = Unreached.Remove(peer),
            IsolatedUntil = Peers.Keys.Append(peer).All(Unreached.ContainsKey) ? Unreached[peer] : IsolatedUntil,
        };
    }

    public SilenceLog WithoutReport(int peer, TimeSpan now) => this with { Unreached = Unreached.SetItem(peer, now) };

    /// <summary>The incarnations that have missed a heartbeat, in a stable order. While there are any, the peers must be asked.</summary>
    public ImmutableArray<NodeSilence> FindSilent(TimeSpan now) =>
    [
        .. Lives.Where(pair => IsOverdue(pair.Value, now) && !IsForgotten(pair.Value, now))
            .Select(pair => new NodeSilence(pair.Key.Node, pair.Key.Incarnation, (long)(now - pair.Value.At).TotalMilliseconds))
            .OrderBy(silence => silence.Node).ThenBy(silence => silence.Incarnation.Value, StringComparer.Ordinal),
    ];

    /// <summary>The reports that were requested within the last heartbeat interval.</summary>
    public IEnumerable<PeerReport> FindRecentReports(TimeSpan now) =>
        Peers.Values.Where(peer => now - peer.AskedAt <= Timing.HeartbeatInterval).Select(peer => peer.Report);

    /// <summary>True for a ttl after this replica reached no other. Its connections to the primary may still be recovering.</summary>
    public bool WasJustIsolated(TimeSpan now) => now - IsolatedUntil < Timing.Ttl;

    /// <summary>Adds to a reading the silences that this replica and a peer have both observed.</summary>
    public Reading Annotate(Reading reading)
    {
        ImmutableDictionary<Fact, TimeSpan> witnessed = ImmutableDictionary<Fact, TimeSpan>.Empty;
        Peer[] responding = [.. Peers.Values.Where(peer => reading.EndedAt - peer.AskedAt <= Timing.BeatGap)];

        // A database that lost commits may have forgotten a later renewal.
        foreach (LeaseRow row in reading.Arbiter.IsTrusted ? reading.Rows : [])
        {
            if (Lives.TryGetValue((row.Node, row.Incarnation), out Heard heard) && row.Sequence <= heard.Sequence
                && responding.Min(peer => peer.SilentSince(row)) is { } confirmed)
            {
                TimeSpan since = new[] { heard.At, confirmed, reading.ExtendedAt.GetValueOrDefault(row.Node) }.Max();
                witnessed = witnessed.Add(Fact.Silent(row), since).Add(Fact.Lost(row), since + Silence.WaitFor(row));
            }
        }

        bool missesNode = reading.Rows.Any(row => row.State == LeaseState.Live && !row.MayBeSilent(reading.Arbiter)
            && (!Lives.TryGetValue((row.Node, row.Incarnation), out Heard last) || IsOverdue(last, reading.EndedAt)));
        return reading with { WitnessedSince = witnessed, IsolatedUntil = IsolatedUntil, Peers = Peers.Count, MissesNode = missesNode };
    }

    private bool IsOverdue(Heard heard, TimeSpan now) => now - heard.At > Timing.HeartbeatInterval + Timing.TickInterval;

    private bool IsForgotten(Heard heard, TimeSpan now) => now - heard.At > Timing.Ttl * HorizonTtls;

    private readonly record struct Heard(long Sequence, TimeSpan At, TimeSpan SteadySince)
    {
        /// <summary>A later heartbeat that another replica has stored, and when this one read that.</summary>
        public (long Sequence, TimeSpan At) Stored { get; init; }
    }

    private sealed record Peer(PeerReport Report, TimeSpan RespondsSince, TimeSpan AskedAt, TimeSpan ReceivedAt)
    {
        public TimeSpan? SilentSince(LeaseRow row) =>
            Report.Nodes.FirstOrDefault(silence => silence.Node == row.Node && silence.Incarnation == row.Incarnation) is { } found
                ? ReceivedAt - TimeSpan.FromMilliseconds(Math.Clamp(found.Milliseconds, 0, (ReceivedAt - RespondsSince).TotalMilliseconds))
                : null;
    }
}
