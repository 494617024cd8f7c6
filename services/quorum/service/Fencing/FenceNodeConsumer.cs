using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting.Fencing;
using Quorate.Hosting.Telemetry.Tracing;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Fencing;
using Quorate.Quorum.Service.Configuration;
using Quorate.Quorum.Service.Orders;
using Quorate.Quorum.Service.Store;

namespace Quorate.Quorum.Service.Fencing;

/// <summary>An order to cut a node off; answered by <see cref="CommandAnswered"/> at once, carried out by <see cref="FencingWorker"/>.</summary>
internal sealed class FenceNodeConsumer(
    IQuorumStore store, OrderKeeper orders, ActiveConfiguration configuration, ReplicaView view, FencePermit permit, FenceWaits waits,
    ILogger<FenceNodeConsumer> logger)
    : OrderConsumer<FenceNode>(store, logger)
{
    /// <summary>Each replica reads the reason at every tick.</summary>
    private const int ReasonLengthMax = 500;

    /// <summary>Begins the request id of a scheduler, which repeats a refused command while its service waits.</summary>
    private const string FailedStopPrefix = "stop failure ";

    protected override async Task CarryOutAsync(FenceNode message, IQuorumTransaction work)
    {
        FenceCase fence =
            await permit.SurveyAsync(new(message.Node) { IsOrdered = true, IsForced = message.IsForced == true }, CancellationToken.None);
        await orders.CarryOutAsync(work, message, message.Node.Value, async (leases, state) =>
        {
            FenceOrderDecision decision = FenceOrder.Decide(
                message, configuration.Current.FindNode(message.Node), await leases.FindCurrentAsync(message.Node), state);
            if (decision.IsAccepted && FindDistrust(message, state.Drained.Contains(message.Node)) is { } distrust)
            {
                decision = new(ResultCode.Invalid, null, $"node '{message.Node}' cannot be fenced: {distrust}");
            }

            if (decision is { IsAccepted: true, Incarnation: { } incarnation }
                && await TryRequestAsync(work, message, fence, incarnation) is { } obstacle)
            {
                decision = new(ResultCode.Again, null,
                    $"node '{message.Node}' is not fenced, because {obstacle}. To override, run {FencePolicy.Override(message.Node)}");
            }

            Logger.FenceOrdered(message.Node.Value, message.RequestId, decision.Result.ToString(), decision.Reason);
            return (decision.Result, decision.Reason);
        });
    }

    /// <summary>Why no method could run. A scheduler's command is accepted all the same, so that its failure raises an alert.</summary>
    private string? FindDistrust(FenceNode message, bool isDrained) =>
        !message.RequestId.StartsWith(FailedStopPrefix, StringComparison.Ordinal)
        && configuration.Current.FindNode(message.Node) is { } node && view.FenceEvidence.GetValueOrDefault(node.Name) is { } evidence
        && FenceProcedure.Next(evidence.Restrict(node, node.FenceMethods, message.IsDrill == true && isDrained), [], [], hasEnded: false)
            is FenceStep.GiveUp unusable ? unusable.Reason : null;

    /// <summary>Returns the obstacle, if any. The command is then not kept, or it could hit a healthy node hours later.</summary>
    private async Task<string?> TryRequestAsync(IQuorumTransaction work, FenceNode message, FenceCase fence, Incarnation incarnation)
    {
        string? obstacle = await permit.FindObstacleAsync(work, fence, incarnation, isNew: true);
        if (message.RequestId.StartsWith(FailedStopPrefix, StringComparison.Ordinal))
        {
            waits.Note(message.Node, incarnation, obstacle);
        }

        if (obstacle is null)
        {
            string reason = message.Reason.Length > 0 ? FenceText.Plain(message.Reason, ReasonLengthMax) : "an operator asked for it";
            await work.Fences.RequestAsync(message.Node, incarnation, reason);
            await (fence.IsForced ? work.Fences.ForceAsync(message.Node, incarnation) : Task.CompletedTask);
            await (message.IsDrill == true ? work.Fences.MarkDrillAsync(message.Node, incarnation) : Task.CompletedTask);
            await work.Leases.TraceAsync(message.Node, incarnation, Traces.Here);
            work.OnCommitted(view.Kick);
        }

        return obstacle;
    }
}
