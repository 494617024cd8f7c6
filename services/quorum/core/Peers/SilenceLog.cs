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

    public SilenceLog WithHeartbeat(NodeHeartbeat heartbeat, TimeSpan now)
    {
        (NodeName, Incarnation) life = (heartbeat.Node, heartbeat.Incarnation);
        if (Lives.TryGetValue(life, out Heard known))
        {
            return this with { Lives = Lives.SetItem(life, new Heard(Math.Max(known.Sequence, heartbeat.Sequence), now)) };
        }

        var kept = Lives.RemoveRange(Lives.Where(pair => IsForgotten(pair.Value, now)).Select(pair => pair.Key));
        return this with { Lives = kept.Count < LivesMax ? kept.Add(life, new Heard(heartbeat.Sequence, now)) : kept };
    }

    /// <summary>Forgets the incarnations that have ended or may be silent.</summary>
    public SilenceLog WithReading(Reading reading) => this with
    {
        Lives = Lives.RemoveRange(Lives.Keys.Except(
            reading.Rows.Where(row => !row.HasEnded && !row.MayBeSilent(reading.Arbiter)).Select(row => (row.Node, row.Incarnation)))),
    };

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
        .. Lives.Where(pair => now - pair.Value.At > Timing.HeartbeatInterval + Timing.TickInterval && !IsForgotten(pair.Value, now))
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

        return reading with { WitnessedSince = witnessed, IsolatedUntil = IsolatedUntil, Peers = Peers.Count };
    }

    private bool IsForgotten(Heard heard, TimeSpan now) => now - heard.At > Timing.Ttl * HorizonTtls;

    private readonly record struct Heard(long Sequence, TimeSpan At);

    private sealed record Peer(PeerReport Report, TimeSpan RespondsSince, TimeSpan AskedAt, TimeSpan ReceivedAt)
    {
        public TimeSpan? SilentSince(LeaseRow row) =>
            Report.Nodes.FirstOrDefault(silence => silence.Node == row.Node && silence.Incarnation == row.Incarnation) is { } found
                ? ReceivedAt - TimeSpan.FromMilliseconds(Math.Clamp(found.Milliseconds, 0, (ReceivedAt - RespondsSince).TotalMilliseconds))
                : null;
    }
}
