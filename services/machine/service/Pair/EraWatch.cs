using Quorate.Machine.Core.Pair;
using Quorate.Machine.Service.Engines.Database;

namespace Quorate.Machine.Service.Pair;

/// <summary>Protects a server that continued on an operator's word from what its peer may have done alone.</summary>
internal sealed class EraWatch(PairLoop loop, LocalMachine machine)
{
    private bool _peerHadContinued;
    private bool _hasFencedPeer;

    public async Task ReviewAsync()
    {
        PairSituation now = loop.Current;
        bool peerHadContinued = now.Peer is { HadContinued: true };
        if (peerHadContinued && !_peerHadContinued)
        {
            // They may have found the peer's primary, and never return to one on a lower timeline.
            await Daemons.BeginReplicaRestartAsync(machine);
        }

        _peerHadContinued = peerHadContinued;
        if (now is { State: { OwesEra: true, Phase: PairPhase.Member }, IsUnsure: false })
        {
            QuorumRecords records = new(machine);
            if (now.Peer is null && !_hasFencedPeer)
            {
                // After a boot the loop knows no incarnation to record. The replica would fence the peer, and so switch it on.
                await QuorumRecords.ForgetPowerDebtsAsync(machine);
                await records.FenceAsync([now.Names.Peer]);
                _hasFencedPeer = true;
            }

            await records.BeginEraAsync(now.Names.Self, PairTerm.EraOf(now.State.Term));
            loop.NoteEra(now.State.Term);
        }
    }
}
