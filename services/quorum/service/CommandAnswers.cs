using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting.Fencing;
using Quorate.Quorum.Core;
using Quorate.Quorum.Service.Store;

namespace Quorate.Quorum.Service;

/// <summary>Answers an order about a node or the cluster, in the transaction that carried it out.</summary>
internal static class CommandAnswers
{
    /// <summary>In which order answers to commands about the whole cluster leave: among themselves.</summary>
    public const string ClusterKey = "cluster";

    /// <summary>The answer to an order that was decided on at once: nothing was tried where it has no success.</summary>
    public static CommandAnswered Of(string requestId, ResultCode result, IReadOnlyList<string> reasons) => new()
    {
        RequestId = requestId,
        Operation = requestId,
        Result = result,
        Code = (int)result,
        IsRefused = result != ResultCode.Success,
        Reasons = reasons,
    };

    /// <summary>Answers an order that nobody can carry out or even store: with as much of it as can be stored.</summary>
    /// <returns>The fault; null, and nothing is answered, when the order is sound.</returns>
    public static async Task<string?> RefuseAsync(IQuorumTransaction work, ICommand order)
    {
        (NodeName Node, Incarnation? Incarnation)? subject = order switch
        {
            FenceNode fence => (fence.Node, fence.Incarnation),
            AcknowledgeFence acknowledgement => (acknowledgement.Node, acknowledgement.Incarnation),
            DrainNode drain => (drain.Node, null),
            UndrainNode undrain => (undrain.Node, null),
            _ => null,
        };
        string? requestId = order.RequestId;
        (string? fault, string key) = subject is var (node, incarnation)
            ? (NodeOrder.FindFault(requestId, node, incarnation), FenceText.Plain((string?)node.Value ?? "", NodeOrder.NodeLengthMax))
            : (NodeOrder.FindFault(requestId), ClusterKey);
        if (fault is not null)
        {
            await work.PublishAsync(Of(FenceText.Plain(requestId ?? "", NodeOrder.RequestIdLengthMax), ResultCode.Invalid, [fault]), key);
        }

        return fault;
    }
}
