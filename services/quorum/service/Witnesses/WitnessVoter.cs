using Quorate.Contracts.V1;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Peers;
using Quorate.Quorum.Core.Witnesses;

namespace Quorate.Quorum.Service.Witnesses;

/// <summary>The whole replica of a witness. It responds to nodes and servers, and calls nobody (rule S20).</summary>
/// <param name="id">Its ID in the nodes' replica sets.</param>
/// <param name="session">Must differ for each process.</param>
/// <param name="view">Receives the position of the database, which is compared after a boot (rule S14).</param>
/// <param name="time">The clock.</param>
internal sealed class WitnessVoter(string id, string session, ReplicaView view, TimeProvider time)
{
    private readonly Lock _gate = new();
    private readonly long _begun = time.GetTimestamp();
    private WitnessLedger _ledger = WitnessLedger.Empty;
    private WitnessHearing _hearing = WitnessHearing.Nothing;

    private TimeSpan Now => time.GetElapsedTime(_begun);

    /// <summary>Only an urgent heartbeat asks for a vote. A response without one is an extension by no time.</summary>
    /// <param name="heartbeat">Without a fault.</param>
    public HeartbeatAnswer Respond(NodeHeartbeat heartbeat)
    {
        TimeSpan ttl = TimeSpan.Zero;
        lock (_gate)
        {
            _hearing = _hearing.WithHeartbeat(heartbeat, Now);
            if (heartbeat is { IsUrgent: true, Leaving: false })
            {
                (_ledger, ttl) = _ledger.Extend(heartbeat, Now);
            }
        }

        return new()
        {
            Node = heartbeat.Node, Incarnation = heartbeat.Incarnation, Sequence = heartbeat.Sequence, Verdict = HeartbeatVerdict.Extended,
            TtlMilliseconds = (long)ttl.TotalMilliseconds, Generation = 0, IsQuorate = true, FailsafeReplica = id,
        };
    }

    public PeerReport Respond(Briefing briefing)
    {
        briefing = briefing.Tick?.Session == session ? briefing : briefing with { Tick = null };
        view.Note(briefing.Tick is { IsTrusted: true } trusted ? trusted.Position : default(ArbiterSight));
        lock (_gate)
        {
            TimeSpan now = Now;
            _hearing = _hearing.WithBriefing(briefing, now);
            _ledger = briefing.Tick is null ? _ledger : _ledger.WithTick(briefing.Tick);
            return new(id, _hearing.FindSilent(now), _hearing.Confirm(briefing.SilentPrimary, now))
            {
                Ballot = _hearing.Second(briefing, id, now),
                Witness = new(id, session, briefing.Tick is { } tick ? _ledger.FindReports(tick, now) : [], _ledger.FindExtensions(now))
                {
                    Position = view.Highest.ToPoint(),
                },
            };
        }
    }
}
