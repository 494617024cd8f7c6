using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Configuration;

namespace Quorate.Quorum.Core.Fencing;

/// <summary>Adds to a member what an operator needs in order to judge its fencing.</summary>
internal static class MemberFencing
{
    public static MemberNode AddTo(MemberNode member, MemberNode? before, LeaseRow? row, MembershipSituation situation)
    {
        ClusterNode? node = situation.Configuration.FindNode(member.Name);
        FenceDeviceHistory[] devices =
            node is null ? [] : [.. situation.FenceEvidence.GetValueOrDefault(member.Name, FenceEvidence.None).HistoryOf(node)];
        return member with
        {
            Boot = row?.Boot,
            FenceDevices = devices.Length == 0 ? null : devices,
            RidesThroughUntil = row is null || member is not { State: NodeState.Lost, OnLeaseLoss: OnLeaseLoss.Keep } ? null
                // A lost node does not learn of an edit.
                : before is { State: NodeState.Lost } && before.Incarnation == member.Incarnation ? before.RidesThroughUntil
                : node is { KeepsOnLeaseLoss: false } && situation.Configuration.Fencing.RideThrough is { Ticks: > 0 } time
                    ? member.Since + time + TimeFencing.LongestAfterWithdrawal(row)
                : null,
        };
    }
}
