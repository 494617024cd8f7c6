using Quorate.Contracts.V1;
using Quorate.Quorum.Core;

namespace Quorate.Quorum.Service;

/// <summary>The one row of <c>quorum_state</c>. It has no membership before the first generation.</summary>
internal sealed record StateRow(ArbiterState State, MembershipChanged? Membership)
{
    public static StateRow New { get; } = new(ArbiterState.New, null);
}
