using Quorate.Contracts.Catalogue;
using Quorate.Contracts.V1;
using Quorate.Hosting.Outbox;
using Quorate.Model.Configuration;
using Quorate.Model.Fencing;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Fencing;
using Quorate.Quorum.Drivers;
using Quorate.Quorum.Service.Store;

namespace Quorate.Quorum.Service.Fencing;

/// <summary>Stores and announces the results of a fence.</summary>
internal sealed class FenceLedger(
    ClusterNode? node, FenceTransactions transactions, Generations generations, ReplicaView view, TimeProvider time, ILogger logger)
{
    /// <summary>Adds the round's new runs to the fence log.</summary>
    public async Task RecordAsync(FenceRound round, CancellationToken cancellation)
    {
        for (; round.Unrecorded.TryPeek(out var run); round.Unrecorded.Dequeue())
        {
            string text = FenceProcedure.Describe(round.Methods, run.Result);
            // A removed key cannot be found registered again, so a later round depends on the record.
            bool isProof = round.Methods[run.Result.Method].Devices[run.Result.Device].Proof == FenceProof.KeyRemoval;
            await transactions.RunAsync(
                isProof ? CommitWait.AfterRelease : CommitWait.None,
                work => RecordAsync(work, run.Attempt, run.Result.Device, run.Result, text), cancellation);
        }
    }

    /// <summary>The devices are proven off: that incarnation runs nothing any more (rule S6).</summary>
    /// <returns>False if another replica has taken the claim. That replica verifies the fence again.</returns>
    public async Task<bool> ConcludeAsync(FenceRow row, FenceRound round, FenceStep.Conclude proof, CancellationToken cancellationToken)
    {
        string reason = proof.Reason;
        bool isStored = await transactions.RunAsync(
            async work =>
            {
                // The lease is locked before the fence row, as an order to fence locks them: the other way round both could wait for ever.
                ILeaseStore leases = work.Leases;
                StateRow state = await leases.ReadStateAsync(forUpdate: true);
                LeaseRow? known = await leases.FindAsync(row.Node, row.Incarnation);
                if (!await work.Fences.StepAsync(row, action: null))
                {
                    return false;
                }

                OffOccasion occasion = row.IsDrill ? OffOccasion.Drill : OffOccasion.Fence;
                FenceEvidence? evidence =
                    await OffReportReview.OpenAsync(work, node, known, round.PowerDevicesOf(proof), occasion, time.GetUtcNow());
                if (known is not { HasEnded: false } lease)
                {
                    return true;
                }

                // Read under its lock, so it still is what is changed.
                await leases.ChangeStateAsync(lease, lease.Become(LeaseState.Fenced, time.GetUtcNow(), $"fenced by {reason}"));
                await work.RaiseAsync(CatalogueMessage.NodeFenced, row.Node, row.Node.Value, reason);
                await generations.AdvanceAfterFenceAsync(work, state, row.Node, evidence);
                return true;
            },
            cancellationToken);
        if (isStored)
        {
            logger.NodeFenced(row.Node.Value, reason);
            view.Kick();
        }

        return isStored;
    }

    /// <summary>Every round failed. Whether that is tried again by itself depends on the node: <see cref="FencingDue"/> says.</summary>
    public async Task GiveUpAsync(FenceRow row, string failure, CancellationToken cancellationToken)
    {
        string why = await transactions.RunAsync(
            async work =>
            {
                ILeaseStore leases = work.Leases;
                LeaseRow? lease = await leases.FindAsync(row.Node, row.Incarnation);
                StateRow state = await leases.ReadStateAsync();
                MemberNode? member = state.Membership?.Nodes.FirstOrDefault(each => each.Name == row.Node);
                return FenceOrder.Explain(lease, state.State, failure)
                    + (AcknowledgementRisk.Of(member, time.GetUtcNow()) is { } risk ? $". {risk}" : "");
            },
            cancellationToken);
        await EndAsync(row, FenceState.Failed, CatalogueMessage.FencingFailed, why, cancellationToken);
    }

    /// <summary>Ends this replica's work on it with something a person has to know.</summary>
    public async Task EndAsync(FenceRow row, FenceState state, CatalogueMessage message, string why, CancellationToken cancellationToken)
    {
        bool isStored = await transactions.RunAsync(
            async work =>
            {
                if (!await work.Fences.EndAsync(row, state))
                {
                    return false;
                }

                await work.RaiseAsync(message, row.Node, row.Node.Value, why);
                return true;
            },
            cancellationToken);
        if (isStored && message == CatalogueMessage.FencingFailed)
        {
            logger.FencingFailed(row.Node.Value, why);
        }
        else if (isStored)
        {
            logger.NodeStaysOff(row.Node.Value, why);
        }
    }

    /// <summary>Keeps and tells what came of a run; a failure that stays as it was is raised once and not every minute.</summary>
    private async Task<bool> RecordAsync(IQuorumTransaction work, FenceAttempted attempt, int position, FenceResult result, string told)
    {
        bool isFailure = result.Outcome is FenceOutcome.Failed or FenceOutcome.TimedOut or FenceOutcome.Unstartable;
        bool isKnown = isFailure && FenceFailure.IsAsBefore(result, await work.Fences.FindLastAsync(attempt, position));
        FenceAttempted kept = isKnown ? attempt with { Detail = FenceFailure.AsBefore(attempt.Detail) } : attempt;
        await work.Fences.RecordAsync(kept, position);
        await work.PublishAsync(kept, attempt.Node.Value);
        if (isFailure && !isKnown)
        {
            logger.FenceDeviceFailed(attempt.Node.Value, told);
            await work.RaiseAsync(CatalogueMessage.FenceDeviceFailed, attempt.Node, attempt.Node.Value, told);
        }

        return true;
    }
}
