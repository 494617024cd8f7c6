using Quorate.Contracts;
using Quorate.Machine.Core.Pair;
using Quorate.Model.Configuration;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Fencing;
using Quorate.Quorum.Service;
using Quorate.Quorum.Service.Takeovers;
using Quorate.Tests.Simulation.Engine;
using Quorate.Tests.Simulation.Leasing;

namespace Quorate.Tests.Simulation.Sites;

/// <summary>What quorate-pair exchanges with the database during one boot.</summary>
internal sealed class PairFacts(Site site, SiteMachine machine)
{
    private const int ReadInterval = 1_000;
    private const int RecordInterval = 100;

    private long? _grantBeforeEra;
    private PeerFencing? _trusted;

    public PeerFencing Fencing => site.World.Breaks(Mutation.FencesOutOfTurn) ? Configured with { RivalDelay = null }
        : _trusted ?? Configured;

    public bool IsDrained { get; private set; }

    public bool IsMaintenance { get; private set; }

    public Incarnation? PeerIncarnation { get; private set; }

    /// <summary>The proof that the quorum replica is to store.</summary>
    public CompletedFence? Fence { get; set; }

    private PeerFencing Configured => field ??= PeerFencing.Of(
        Peer.FenceMethods, site.Cluster.Configuration.Nodes.Single(node => node.Name == machine.Name).FenceMethods,
        isPeerFirst: Peer.Id == 1, site.Cluster.Configuration.Fencing.PostFailDelay) with { RideThrough = site.Plan.RideThrough };

    private ClusterNode Peer => site.Cluster.Configuration.Nodes.Single(node => node.Name != machine.Name);

    /// <summary>Keeps reading this server's own copy of the database.</summary>
    public void Watch()
    {
        if (machine.Pair is not null)
        {
            NodeLeases? leases = site.Database.Read<NodeLeases>(machine.Postgres, NodeLeases.KeyOf(Peer.Name));
            PeerIncarnation = leases?.Current is { HasEnded: false } lease ? lease.Incarnation : null;
            ArbiterState state = site.Database.Read<StateRow>(machine.Postgres, LeaseTable.StateKey)?.State ?? ArbiterState.New;
            (IsMaintenance, IsDrained) = (state.IsMaintenance, state.Drained.Contains(machine.Name));
            _trusted = site.Database.Read<FenceEvidence>(machine.Postgres, FenceTable.EvidenceKeyOf(Peer.Name)) is { } evidence
                ? Configured with { Methods = evidence.Restrict(Peer, Configured.Methods, isDrill: false) } : null;
            site.World.Begin(machine.Postgres.Machine, BeginEraAsync);
            site.World.After(ReadInterval, machine.Postgres.Machine, Watch);
        }
    }

    public async Task RecordAsync(FenceRecorder recorder, Life replica)
    {
        for (CompletedFence? recorded = null; ; await site.World.Delay(RecordInterval, replica))
        {
            if (Fence is { } fence && fence != recorded && await recorder.TryRecordAsync(() => fence, CancellationToken.None))
            {
                recorded = fence;
            }
        }
    }

    /// <summary>As <c>EraWatch</c> does, once the node has been granted a lease.</summary>
    private async Task BeginEraAsync()
    {
        if (machine.Pair?.Loop is not { Current: { State: { OwesEra: true, Phase: PairPhase.Member } state, IsUnsure: false } } loop
            || site.Database.Primary != machine.Postgres)
        {
            return;
        }

        site.Commands.AcceptArbiter();
        long grant = machine.Lease?.GrantedSequence ?? 0;
        using Session session = new(site.Cluster.Store, machine.Postgres.Machine, beginsTransaction: false);
        try
        {
            if (grant != (_grantBeforeEra ??= grant)
                && await new LeaseTable(site.World, session, []).TryBeginEraAsync(PairTerm.EraOf(state.Term)))
            {
                _grantBeforeEra = null;
                loop.NoteEra(state.Term);
            }
        }
        catch (StoreGoneException)
        {
            // The next read tries again.
        }
    }
}
