using Quorate.Contracts.V1;
using Quorate.Quorum.Core;

namespace Quorate.Quorum.Service;

/// <summary>The one row of <c>quorum_state</c>. The membership is parsed on use, not while the row is locked.</summary>
internal sealed record StateRow(ArbiterState State, Func<MembershipChanged?>? ReadMembership)
{
    public static StateRow New { get; } = new(ArbiterState.New, null);

    /// <summary>Null before the first generation.</summary>
    public MembershipChanged? Membership => ReadMembership?.Invoke();
}
