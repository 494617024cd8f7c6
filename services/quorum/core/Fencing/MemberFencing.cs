using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Configuration;

namespace Quorate.Quorum.Core.Fencing;

/// <summary>Adds to a member what its fencing means for schedulers and operators.</summary>
internal static class MemberFencing
{
    private static readonly NodeProblem UnfinishedFence = new()
    {
        Check = "fence",
        Reason = "a fence that began before it rejoined has not ended, and may still cut it off",
        BlocksStarts = true,
    };

    /// <summary>Keeps services away from a node that has rejoined while an agent was being run against it.</summary>
    /// <remarks>Only a joining node gets the problem. Replicas that disagree about a claim's expiry would otherwise alternate.</remarks>
    public static MemberNode AwaitFence(MemberNode member, MemberNode? before, LeaseRow? row, FenceActivity activity) =>
        row is { State: LeaseState.Live } && before is not null
        && activity.Claims.Any(fence => fence.Node == row.Node && fence.Incarnation != row.Incarnation
            && (fence.Incarnation == before.Incarnation || before.Problems?.Any(problem => problem.Check == UnfinishedFence.Check) == true))
            ? member with { Problems = [UnfinishedFence, .. member.Problems ?? []] }
            : member;

    public static MemberNode AddTo(MemberNode member, MemberNode? before, LeaseRow? row, MembershipSituation situation)
    {
        ClusterNode? node = situation.Configuration.FindNode(member.Name);
        FenceDeviceHistory[] devices =
            node is null ? [] : [.. situation.FenceEvidence.GetValueOrDefault(member.Name, FenceEvidence.None).HistoryOf(node)];
        return member with
        {
            Boot = row?.Boot,
            UnrenewableSince = UnrenewableSince(member, before, situation),
            FenceDevices = devices.Length == 0 ? null : devices,
            RidesThroughUntil = row is null || member is not { State: NodeState.Lost, OnLeaseLoss: OnLeaseLoss.Keep } ? null
                // A lost node does not learn of an edit.
                : before is { State: NodeState.Lost } && before.Incarnation == member.Incarnation ? before.RidesThroughUntil
                : node is { KeepsOnLeaseLoss: false } && situation.Configuration.Fencing.RideThrough is { Ticks: > 0 } time
                    ? member.Since + time + TimeFencing.LongestAfterWithdrawal(row)
                : null,
        };
    }

    /// <summary>It only serves to clear a successor. In a pair, one replica alone extends a lease, so that no report ends it.</summary>
    private static long? UnrenewableSince(MemberNode member, MemberNode? before, MembershipSituation situation) =>
        member is not { State: NodeState.Lost, Incarnation: { } incarnation } ? null
        : before is { UnrenewableSince: { } since } && before.Incarnation == incarnation ? since
        : situation.Unrenewable.Contains(incarnation) && situation.Configuration.FindNode(member.Name) is not { KeepsOnLeaseLoss: true }
            && situation.Configuration.Nodes.Any(node => node.HasFenceDevice) ? situation.Arbiter.Generation
        : null;
}
