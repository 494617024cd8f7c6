using Quorate.Contracts.V1;
using Quorate.Quorum.Core;

namespace Quorate.Quorum.Service;

/// <summary>Tracks whether the nodes receive responses, over HTTP and over the bus (rule S3). Thread-safe.</summary>
internal sealed class NodeHearing(ReplicaTiming timing, ReplicaView view, Func<bool> isBusAlive, TimeProvider time)
{
    private readonly Lock _gate = new();
    private Hearing _hearing = Hearing.Nothing;
    private long? _busWorksSince;
    private BusEvidence? _busEvidence;
    private volatile BuslessNodes _busless = BuslessNodes.None;

    private TimeSpan BusGrace => timing.Longest.BusGrace;

    /// <summary>Adds the problem of a node that has lost the bus.</summary>
    public NodeHeartbeat Mark(NodeHeartbeat heartbeat) =>
        _busless.Mark(heartbeat, view.Rows.GetValueOrDefault(heartbeat.Node), time.GetElapsedTime(0), BusGrace);

    /// <inheritdoc cref="Hearing.AfterGap"/>
    public void Forget()
    {
        lock (_gate)
        {
            _hearing = Hearing.AfterGap;
        }
    }

    /// <summary>Takes a valid heartbeat of a configured node, and returns why that node is deaf; null if it is not.</summary>
    public string? Judge(NodeHeartbeat heartbeat)
    {
        lock (_gate)
        {
            _busWorksSince = isBusAlive() ? _busWorksSince ?? time.GetTimestamp() : null;
            TimeSpan now = time.GetElapsedTime(0);
            _busEvidence = BusEvidence.Note(_busEvidence, heartbeat, now, BusGrace);
            LeaseRow? stored = view.Rows.GetValueOrDefault(heartbeat.Node);
            TimeSpan? busWorkedFor = BuslessNodes.Excludes(heartbeat, stored) ? null
                : _busWorksSince is { } since ? time.GetElapsedTime(since) : _busEvidence?.WorkedFor(now, BusGrace);
            TimeSpan ttl = timing.Longest.Ttl;
            (Hearing next, string? deafness) = _hearing.Judge(heartbeat, stored?.Ttl > ttl ? stored.Ttl : ttl, BusGrace, busWorkedFor);
            // Without another node as evidence, this replica's own bus counts, but only after a longer silence.
            TimeSpan? workedAt =
                new[] { _busEvidence?.Until, busWorkedFor >= BusGrace / 2 ? now - (BusGrace / 2) : null }.Max();
            (_hearing, _busless) = (next, _busless.Note(heartbeat, now - next.BusSilence(heartbeat), workedAt, BusGrace));
            return deafness;
        }
    }
}
