using System.Collections.Immutable;
using System.Diagnostics;
using Quorate.Contracts;
using Quorate.Contracts.Catalogue;
using Quorate.Contracts.V1;
using Quorate.Hosting.Outbox;
using Quorate.Hosting.Telemetry.Tracing;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Fencing;
using Quorate.Quorum.Service.Configuration;
using Quorate.Quorum.Service.Store;

namespace Quorate.Quorum.Service;

/// <summary>Stores and publishes the next membership, in the transaction that changes the leases.</summary>
internal sealed class Generations(
    ActiveConfiguration configuration, ReplicaTiming timing, ReplicaView view, TimeProvider time, ILogger<MembershipTicker> logger)
{
    private const string OrderingKey = "quorum";

    /// <summary>As of the last tick.</summary>
    public ImmutableArray<FenceDeviceWarning> FenceWarnings { get; set; } = [];

    /// <summary>As of the last tick.</summary>
    public ImmutableHashSet<Incarnation> Unrenewable { get; set; } = [];

    /// <summary>The rows, with all else that this replica knows about the membership.</summary>
    public MembershipSituation SituationOf(ArbiterState arbiter, MembershipChanged? previous, ImmutableArray<LeaseRow> rows) => new()
    {
        Configuration = configuration.Current,
        Arbiter = arbiter,
        Previous = previous,
        Rows = rows,
        FenceWarnings = FenceWarnings,
        FenceEvidence = view.FenceEvidence,
        Fencing = view.Fencing,
        Unrenewable = Unrenewable,
        EnoughVotesFor = null,
        Timing = timing.Current,
        HighestGenerationSeen = view.Highest.Generation,
        Now = time.GetUtcNow(),
    };

    /// <summary>Publishes a fence without waiting for a tick. A database that may have lost commits is left to the tick (S14).</summary>
    /// <param name="work">Has stored the fence.</param>
    /// <param name="state">Locked before any lease.</param>
    /// <param name="node">The fenced node.</param>
    /// <param name="evidence">Its evidence, if the transaction has changed that.</param>
    /// <param name="late">The fence, if it took place without the database.</param>
    public async Task AdvanceAfterFenceAsync(
        IQuorumTransaction work, StateRow state, NodeName node, FenceEvidence? evidence, CompletedFence? late = null)
    {
        if (view.FirstLook.IsCompleted && state.State.IsTrusted && !view.Highest.IsAheadOf(state.State))
        {
            await work.RefreshAsync(configuration);
            await AdvanceAsync(work, SituationOf(state.State, state.Membership, [.. await work.Leases.ReadCurrentAsync()]) with
            {
                FenceEvidence = evidence is null ? view.FenceEvidence : view.FenceEvidence.SetItem(node, evidence),
                LateFence = late,
            });
        }
    }

    /// <summary>The cluster's state must be locked. Returns null if the membership is unchanged.</summary>
    public async Task<MembershipTransition?> AdvanceAsync(IQuorumTransaction work, MembershipSituation situation)
    {
        // Every tick needs that lock.
        work.Wait = CommitWait.AfterRelease;
        if (Membership.Evaluate(situation) is not { } next)
        {
            return null;
        }

        ImmutableArray<string> causes = await GenerationSpans.CausesAsync(work.Leases, situation.Previous, next.Membership);
        using Activity? span = GenerationSpans.Begin(causes, next);
        long createdAt = await work.ReadDatabaseCreatedAtAsync();
        next = next with { Membership = next.Membership with { Trace = Traces.Here, DatabaseCreatedAt = createdAt } };
        if (await work.Leases.AdvanceAsync(situation.Arbiter.Generation, next))
        {
            await PublishAsync(work, next);
            work.OnCommitted(() => Announce(next));
        }

        return next;
    }

    private static async Task PublishAsync(IQuorumTransaction work, MembershipTransition next)
    {
        await work.PublishAsync(next.Membership, OrderingKey);
        if (next.HasFormed)
        {
            await work.PublishAsync(new QuorumFormed { Generation = next.Arbiter.Generation }, OrderingKey);
        }

        if (next.HasDissolved)
        {
            await work.PublishAsync(new QuorumDissolved { Generation = next.Arbiter.Generation, Era = next.Arbiter.Era }, OrderingKey);
            await work.RaiseAsync(CatalogueMessage.QuorumDissolved, node: null);
        }
    }

    private void Announce(MembershipTransition next)
    {
        MembershipChanged membership = next.Membership;
        view.Note(ArbiterSight.Of(next.Arbiter));
        view.Announcements.Writer.TryWrite(membership);
        logger.GenerationChanged(membership.Generation, membership.IsQuorate, membership.Votes, membership.VotesNeeded, next.Reason);
        if (next.HasDissolved)
        {
            logger.QuorumDissolved();
        }
    }
}
