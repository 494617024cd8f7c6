using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Hosting.Settings;
using Quorate.Model.Configuration;
using Quorate.Model.Fencing;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Fencing;
using Quorate.Quorum.Drivers;
using Quorate.Quorum.Service.Configuration;
using Quorate.Quorum.Service.Fencing;
using Quorate.Quorum.Service.Peers;

namespace Quorate.Quorum.Service.Takeovers;

/// <summary>Switches a node off after a vote, without a claim. Once the database responds, an ordinary claim continues the fence.</summary>
internal sealed class VotedFence(
    EndedIncarnations ends, FencingWorker worker, FencePermit permit, IFenceAgents agents, PowerDebts debts,
    ActiveConfiguration configuration, ReplicaView view, QuorateOptions options, TimeProvider time, ILogger<FencingWorker> logger)
{
    private const string Reason = "a majority of the quorum replicas has heard nothing from it for its lease time";

    private static readonly TimeSpan StoredCheckInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan ObstaclePause = TimeSpan.FromMilliseconds(250);

    /// <summary>The devices that may be off. One fence runs at a time.</summary>
    private ImmutableArray<FenceTarget> _owed = [];

    /// <param name="name">The target.</param>
    /// <param name="incarnation">It was heard before the fence, so that the power-off ends it.</param>
    /// <param name="isWanted">True while the vote holds.</param>
    /// <param name="cancellation">Stops the replica. Its <see cref="PowerDebts"/> then restore the power.</param>
    /// <returns>How long this replica should not try again.</returns>
    public async Task<TimeSpan> RunAsync(NodeName name, Incarnation incarnation, Func<bool> isWanted, CancellationToken cancellation)
    {
        try
        {
            // A database that works must survive the fence. One that does not has nothing to lose.
            if (configuration.Current.FindNode(name) is not { } node
                || (ends.HasDatabase && (await permit.SurveyAsync(new(name), cancellation)).DatabaseLoss is not null))
            {
                return ObstaclePause;
            }

            _owed = [];
            logger.VotedFenceBegins(name.Value, incarnation.Value, Reason);
            await FenceAsync(node, incarnation, isWanted, cancellation);
            await debts.ForgetAsync(name);
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            // Another replica repeats the fence, or switches the node on once the fence is stored.
        }

        return FenceProcedure.RetryPause;
    }

    private async Task FenceAsync(ClusterNode node, Incarnation incarnation, Func<bool> isWanted, CancellationToken cancellation)
    {
        ImmutableArray<FenceMethod> methods = view.FenceEvidence.GetValueOrDefault(node.Name, FenceEvidence.None)
            .Restrict(node, await agents.MethodsOfAsync(node, cancellation), isDrill: false);
        FenceRound round = new(agents, node.Name, methods, time)
        {
            Replica = options.Replica, Incarnation = incarnation, Log = text => logger.FenceAgentEnded(node.Name.Value, text),
        };
        FenceStep end;
        while ((end = await SwitchOffAsync(round, node.Name, isWanted, cancellation)) is FenceStep.GiveUp failure)
        {
            if (view.Rows.GetValueOrDefault(node.Name) is { State: LeaseState.Lost } && await TryContinueAsync(node, round, cancellation))
            {
                return;
            }

            int roundsMax = FenceProcedure.RoundsMaxAfter(methods, round.Results);
            logger.FencingRoundFailed(node.Name.Value, round.Number, roundsMax, failure.Reason);
            if (round.Number >= roundsMax)
            {
                break;
            }

            foreach (FenceStep.Run run in FenceProcedure.BeforeRetry(methods, round.Results))
            {
                await round.RunAsync(run, cancellation);
            }

            await Task.Delay(FenceProcedure.RoundPause, time, cancellation);
            round = round.Next();
        }

        if (end is FenceStep.Conclude proof && await ConcludeAsync(node, round, proof, cancellation))
        {
            return;
        }

        string? staysOff = end is FenceStep.Conclude || !_owed.IsEmpty ? await round.SwitchOnAsync(_owed, cancellation) : null;
        if (staysOff is not null)
        {
            logger.NodeStaysOff(node.Name.Value, staysOff);
        }

        if (ends.Find(node.Name, incarnation) is { } fence)
        {
            ends.Add(fence with
            {
                Attempts = [.. fence.Attempts, .. round.Unrecorded.Select(run => run.Attempt)], SwitchedOff = null, StaysOff = staysOff,
                AttemptsOfProof = fence.Attempts.Count,
            });
        }
    }

    /// <summary>Returns the proof, the failure of the round, or the power-off that the vote no longer permits.</summary>
    private async Task<FenceStep> SwitchOffAsync(FenceRound round, NodeName node, Func<bool> isWanted, CancellationToken cancellation)
    {
        FenceStep step;
        while ((step = FenceProcedure.Next(round.Methods, round.Results, [], hasEnded: false)) is FenceStep.Run run)
        {
            await Task.Delay(run.Pause, time, cancellation);
            if (round.Begins(run) && !isWanted())
            {
                break;
            }

            // The takeover does not wait for this disk.
            (ImmutableArray<FenceTarget> before, FenceDevice device) = (_owed, round.Methods[run.Method].Devices[run.Device]);
            Note(outcome: null);
            await round.RunAsync(run, cancellation);
            Note(round.Results[^1].Outcome);

            void Note(FenceOutcome? outcome)
            {
                ImmutableArray<FenceTarget> next = OwedPower.After(before, round.Methods, run, outcome);
                _ = next.Length == _owed.Length ? Task.CompletedTask : debts.SetAsync(node, device, isOwed: next.Length > _owed.Length);
                _owed = next;
            }
        }

        return step;
    }

    /// <summary>Tells the successors. Returns false if the database, which may need the node, does not store the fence in time.</summary>
    private async Task<bool> ConcludeAsync(ClusterNode node, FenceRound round, FenceStep.Conclude proof, CancellationToken cancellation)
    {
        ends.Add(new(node.Name, round.Incarnation, proof.Reason, [.. round.Unrecorded.Select(run => run.Attempt)])
        {
            PowerDevices = round.PowerDevicesOf(proof), At = time.GetUtcNow(), IsVoted = true, SwitchedOff = _owed,
        });
        round.Unrecorded.Clear();
        for (long began = time.GetTimestamp(); time.GetElapsedTime(began) < ClaimedFence.StepMargin;)
        {
            if (ends.Unstored.All(fence => fence.Node != node.Name))
            {
                return await TryContinueAsync(node, round, cancellation);
            }

            await Task.Delay(StoredCheckInterval, time, cancellation);
        }

        logger.FencingFinishesAlone(node.Name.Value);
        return false;
    }

    private async Task<bool> TryContinueAsync(ClusterNode node, FenceRound round, CancellationToken cancellation) =>
        await worker.TryContinueAsync(new(node.Name, round.Incarnation, null, round.Number, Reason), node, round, _owed, cancellation);
}
