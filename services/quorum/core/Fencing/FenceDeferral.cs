using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Configuration;

namespace Quorate.Quorum.Core.Fencing;

/// <summary>Delays the claims of a replica that is unlikely to succeed, so that another replica can fence first.</summary>
/// <remarks>The first claimant runs all rounds, but replicas differ in their network paths and their access to shared disks.</remarks>
/// <param name="Replica">The name of this replica.</param>
/// <param name="Timing">Determines the delays.</param>
public sealed record FenceDeferral(string Replica, QuorumTiming Timing)
{
    /// <summary>The claims to make now.</summary>
    public ImmutableArray<FencingClaim> Ready { get; private init; } = [];

    private ImmutableDictionary<NodeName, TimeSpan> DueSince { get; init; } = ImmutableDictionary<NodeName, TimeSpan>.Empty;

    /// <summary>The delay of a replica that has failed. A replica on the target waits one heartbeat interval longer.</summary>
    public static TimeSpan DelayAfterFailure(QuorumTiming timing) => 2 * timing.HeartbeatInterval;

    /// <summary>The nodes whose first method has one of the failing devices. A broken backup method must not delay fencing.</summary>
    public static ImmutableHashSet<NodeName> FailingNodes(
        ClusterConfiguration configuration, IEnumerable<(NodeName Node, string Device)> failing) =>
    [
        .. failing.Where(use => configuration.FindNode(use.Node)?.FenceMethods is [var first, ..]
            && first.Devices.Any(device => device.Name == use.Device)).Select(use => use.Node),
    ];

    /// <summary>Advances by one tick.</summary>
    /// <param name="due">The result of <see cref="FencingDue.Find"/>.</param>
    /// <param name="failing">The result of <see cref="FailingNodes"/> for this replica's last checks.</param>
    /// <param name="now">Monotonic time.</param>
    public FenceDeferral Next(ImmutableArray<FencingClaim> due, ImmutableHashSet<NodeName> failing, TimeSpan now)
    {
        ImmutableDictionary<NodeName, TimeSpan> since = due.Select(claim => claim.Node).Distinct()
            .ToImmutableDictionary(node => node, node => DueSince.TryGetValue(node, out TimeSpan first) ? first : now);
        TimeSpan DelayOf(FencingClaim claim) => RunsOn(claim.Node) ? DelayAfterFailure(Timing) + Timing.HeartbeatInterval
            : failing.Contains(claim.Node) || HasFailedHere(claim.Seen) ? DelayAfterFailure(Timing)
            : TimeSpan.Zero;
        return this with { DueSince = since, Ready = [.. due.Where(claim => now - since[claim.Node] >= DelayOf(claim))] };
    }

    /// <summary>The systemd unit names a replica after its machine.</summary>
    private bool RunsOn(NodeName node) => Replica == $"quorum-{node}" || Replica == $"quorum-{node.Value.Split('.')[0]}";

    private bool HasFailedHere(FenceRow? fence) => fence is { State: FenceState.Failed } && fence.Replica == Replica;
}
