using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model;

namespace Quorate.Quorum.Core;

/// <summary>Carries a node's recent past from one membership to the next.</summary>
internal static class NodeStability
{
    /// <summary>An incarnation that is replaced sooner was lost, although its successor joined before a replica noticed.</summary>
    private static readonly TimeSpan IncarnationMin = TimeSpan.FromMinutes(1);

    /// <param name="member">The node as its lease describes it now.</param>
    /// <param name="before">The node in the previous membership; null if it was not in it.</param>
    /// <param name="lease">The state of its lease. A node also counts as lost after quorum dissolved, which is not its fault.</param>
    /// <param name="now">The date of whatever changed.</param>
    public static MemberNode Date(MemberNode member, MemberNode? before, LeaseState? lease, DateTimeOffset now)
    {
        bool isNewLoss = before is { State: NodeState.Online, IsHandingOver: false }
            && (lease == LeaseState.Lost || (before.Incarnation != member.Incarnation && now - before.Since < IncarnationMin));
        DateTimeOffset[] losses = [.. (before?.Losses ?? []).Concat(isNewLoss ? [now] : [])
            .Where(at => (now - at).Duration() < NodeFlapping.Window).TakeLast(NodeFlapping.Threshold)];
        member = member with { Losses = losses.Length == 0 ? null : losses, IsFlapping = losses.Length == NodeFlapping.Threshold };
        if (before is null || before.State != member.State || before.Incarnation != member.Incarnation)
        {
            return member with { Since = now };
        }

        bool hasRecovered = before.Problems is { Count: > 0 } && member.Problems is not { Count: > 0 };
        return member with { Since = before.Since, RecoveredAt = hasRecovered ? now : before.RecoveredAt };
    }
}
