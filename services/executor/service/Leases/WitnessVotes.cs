using Quorate.Contracts.V1;
using Quorate.Executor.Core.Leases;
using Quorate.Model.Failsafe;

namespace Quorate.Executor.Service.Leases;

/// <summary>Takes no more than a vote from the witness (rule S20).</summary>
/// <remarks>
/// The lease never sees a response of the witness. It sees a server's response to the same heartbeat a second time, with the witness's ID.
/// The witness can thus complete a majority, but cannot grant, refuse or order anything.
/// </remarks>
internal sealed class WitnessVotes
{
    private readonly Lock _gate = new();
    private string? _id;
    private int _grantsWithoutId;

    /// <param name="heartbeat">It is sent to the servers and to the witness.</param>
    /// <param name="answered">Receives the responses that count.</param>
    public Round Begin(NodeHeartbeat heartbeat, Action<HeartbeatAnswer> answered) => new(this, heartbeat, answered);

    /// <summary>Another ID counts only once the previous one has left the replica set, so that the witness has one seat in it.</summary>
    private bool Accepts(string? id)
    {
        if (!ReplicaSet.IsId(id) || (_id is not null && id != _id && _grantsWithoutId <= FailsafeReplicas.MissedGrantsMax))
        {
            return false;
        }

        (_id, _grantsWithoutId) = (id, 0);
        return true;
    }

    /// <summary>The responses to one heartbeat, which may arrive on any thread.</summary>
    public sealed class Round(WitnessVotes votes, NodeHeartbeat heartbeat, Action<HeartbeatAnswer> answered)
    {
        private HeartbeatAnswer? _stored;
        private HeartbeatAnswer? _extension;
        private string? _id;
        private long _votedMilliseconds;

        /// <returns>The request for the witness's vote, if that has to be sent now.</returns>
        public NodeHeartbeat? TakeOfServer(HeartbeatAnswer answer)
        {
            answered(answer);
            HeartbeatAnswer? copy = null;
            bool needsVote = false;
            lock (votes._gate)
            {
                // Two servers are a majority without the witness.
                bool mayNeedVote = !answer.IsRoutine || heartbeat.FailsafeReplicas is not { Count: > 2 };
                if (answer.Verdict == HeartbeatVerdict.Extended && mayNeedVote && _extension is null)
                {
                    _extension = answer;
                    copy = Extension();
                    needsVote = copy is null && !heartbeat.IsUrgent;
                }
                else if ((answer.Verdict is HeartbeatVerdict.Granted or HeartbeatVerdict.Present || answer.IsRoutine) && _stored is null)
                {
                    // The copy of a renewal from memory must not count as a vote.
                    _stored = answer.IsRoutine ? answer with { TtlMilliseconds = 0 } : answer;
                    copy = Presence();
                    votes._grantsWithoutId += answer.Verdict == HeartbeatVerdict.Granted && _id is null ? 1 : 0;
                }
            }

            Pass(copy);
            return needsVote ? heartbeat with { IsUrgent = true } : null;
        }

        public void TakeOfWitness(HeartbeatAnswer answer)
        {
            (HeartbeatAnswer? presence, HeartbeatAnswer? extension) = (null, null);
            lock (votes._gate)
            {
                if (answer.Sequence != heartbeat.Sequence || answer.Verdict == HeartbeatVerdict.Refused
                    || !votes.Accepts(answer.FailsafeReplica))
                {
                    return;
                }

                if (_id is null)
                {
                    _id = answer.FailsafeReplica;
                    presence = Presence();
                }

                // A witness that still has the database grants what it could store.
                if (answer.Verdict is HeartbeatVerdict.Extended or HeartbeatVerdict.Granted && _votedMilliseconds <= 0)
                {
                    _votedMilliseconds = answer.TtlMilliseconds;
                    extension = Extension();
                }
            }

            Pass(presence);
            Pass(extension);
        }

        /// <summary>Keeps the witness in the replica set, which changes only while the database works.</summary>
        private HeartbeatAnswer? Presence() => _stored is null || _id is null ? null : _stored with { FailsafeReplica = _id };

        private HeartbeatAnswer? Extension() => _extension is null || _votedMilliseconds <= 0 ? null
            : _extension with { FailsafeReplica = _id, TtlMilliseconds = Math.Min(_extension.TtlMilliseconds, _votedMilliseconds) };

        private void Pass(HeartbeatAnswer? copy)
        {
            if (copy is not null)
            {
                answered(copy);
            }
        }
    }
}
