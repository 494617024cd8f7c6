using Quorate.Cli.Setup;
using Quorate.Cli.Survival;
using Quorate.Quorum.Core.Pair;
using Quorate.Quorum.Service.Pair;

namespace Quorate.Cli.Pair;

/// <summary>Protects a server that continued on an operator's word from what its peer may have done alone.</summary>
internal sealed class EraWatch(PairLoop loop, CancellationToken cancellation)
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
            await Daemons.BeginReplicaRestartAsync(cancellation);
        }

        _peerHadContinued = peerHadContinued;
        if (now is { State: { OwesEra: true, Phase: PairPhase.Member }, IsUnsure: false })
        {
            QuorumRecords records = new(MachineStore.Cluster(), cancellation);
            if (now.Peer is null && !_hasFencedPeer)
            {
                // After a boot the loop knows no incarnation to record. The replica would fence the peer, and so switch it on.
                await QuorumRecords.ForgetPowerDebtsAsync(cancellation);
                await records.FenceAsync([now.Names.Peer]);
                _hasFencedPeer = true;
            }

            await records.BeginEraAsync(now.Names.Self, PairTerm.EraOf(now.State.Term));
            loop.NoteEra(now.State.Term);
        }
    }
}
