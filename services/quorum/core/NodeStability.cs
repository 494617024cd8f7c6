using Quorate.Contracts;
using Quorate.Contracts.V1;

namespace Quorate.Quorum.Core;

/// <summary>Carries a node's recent past from one membership to the next.</summary>
internal static class NodeStability
{
    /// <param name="member">The node as its lease describes it now.</param>
    /// <param name="before">The node in the previous membership; null if it was not in it.</param>
    /// <param name="now">The date of whatever changed.</param>
    public static MemberNode Date(MemberNode member, MemberNode? before, DateTimeOffset now)
    {
        if (before is null || before.State != member.State || before.Incarnation != member.Incarnation)
        {
            return member with { Since = now };
        }

        bool hasRecovered = before.Problems is { Count: > 0 } && member.Problems is not { Count: > 0 };
        return member with { Since = before.Since, RecoveredAt = hasRecovered ? now : before.RecoveredAt };
    }
}
