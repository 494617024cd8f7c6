using System.Collections.Immutable;
using Quorate.Contracts;

namespace Quorate.Quorum.Core.Fencing;

/// <summary>Delays the claims of a replica that is unlikely to succeed, so that another replica can fence first.</summary>
/// <remarks>The first claimant runs all rounds, but replicas differ in their network paths and their access to shared disks.</remarks>
/// <param name="Replica">The name of this replica.</param>
/// <param name="Timing">The delay is two heartbeat intervals.</param>
public sealed record FenceDeferral(string Replica, QuorumTiming Timing)
{
    /// <summary>The claims to make now.</summary>
    public ImmutableArray<FencingClaim> Ready { get; private init; } = [];

    private ImmutableDictionary<NodeName, TimeSpan> DueSince { get; init; } = ImmutableDictionary<NodeName, TimeSpan>.Empty;

    /// <summary>Advances by one tick.</summary>
    /// <param name="due">The result of <see cref="FencingDue.Find"/>.</param>
    /// <param name="failing">The nodes with a device that failed this replica's last check.</param>
    /// <param name="now">Monotonic time.</param>
    public FenceDeferral Next(ImmutableArray<FencingClaim> due, ImmutableHashSet<NodeName> failing, TimeSpan now)
    {
        ImmutableDictionary<NodeName, TimeSpan> since = due.Select(claim => claim.Node).Distinct()
            .ToImmutableDictionary(node => node, node => DueSince.TryGetValue(node, out TimeSpan first) ? first : now);
        bool IsDeferred(FencingClaim claim) => now - since[claim.Node] < 2 * Timing.HeartbeatInterval
            && (failing.Contains(claim.Node) || RunsOn(claim.Node) || HasFailedHere(claim.Seen));
        return this with { DueSince = since, Ready = [.. due.Where(claim => !IsDeferred(claim))] };
    }

    /// <summary>The systemd unit names a replica after its machine.</summary>
    private bool RunsOn(NodeName node) => Replica == $"quorum-{node}" || Replica == $"quorum-{node.Value.Split('.')[0]}";

    private bool HasFailedHere(FenceRow? fence) => fence is { State: FenceState.Failed } && fence.Replica == Replica;
}
