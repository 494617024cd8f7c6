using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;
using Quorate.Scheduler.Core.Placement.Forecasts;
using Quorate.Scheduler.Core.Placement.State;

namespace Quorate.Scheduler.Core;

/// <summary>
/// Moves a service without <c>max_restarts</c> off a node on which it keeps failing. Unlike a configured limit, this one never disables the
/// service or leaves it without a node, and its restarts count as flapping.
/// </summary>
internal static class DefaultRestartLimit
{
    /// <summary>True if the next failure should move the service.</summary>
    /// <remarks>
    /// The restarts of a flapping service are too far apart to reach the limit. With <c>restart-from-failed</c>, the owner counts them.
    /// </remarks>
    public static bool IsReached(ServiceSituation situation) =>
        situation.Definition is { Tree.HasDefaultRestartLimit: true, Recovery: not (RecoveryPolicy.Relocate or RecoveryPolicy.Disable) }
        && (situation.Definition.Recovery == RecoveryPolicy.RestartFromFailed || situation.Service.IsFlapping
            || Recent(situation).Length >= FailureWindow.DefaultRestarts.Max);

    /// <summary>The times to store for a restart that begins now.</summary>
    public static ImmutableArray<DateTimeOffset> WithRestart(ServiceSituation situation) =>
        situation.Definition is { Tree.HasDefaultRestartLimit: true }
            ? [.. Recent(situation).Add(situation.Now).TakeLast(FailureWindow.DefaultRestarts.Max)]
            : [];

    /// <summary>True if a node on which the service has not failed lately can take it.</summary>
    public static bool HasRefuge(ServiceSituation situation) => RelocationPreview.OtherNode(
        situation,
        [
            .. situation.Membership.Nodes.Select(node => node.Name).Where(node =>
                node != situation.Service.Owner && NodeFailures.Has(situation.Service, node, situation.Membership, situation.Now)),
        ]) is not null;

    /// <summary>True for a node that the service has had to leave lately. A follower has no choice of its own.</summary>
    public static bool Avoids(ServiceContext context, NodeName node) =>
        context is { Record.FailedOn: not null, Definition: { Tree.HasDefaultRestartLimit: true, Hosts.IsEmpty: true } }
        && NodeFailures.Has(context.Record, node, context.Membership, context.Now);

    private static ImmutableArray<DateTimeOffset> Recent(ServiceSituation situation) =>
        situation.Service.RestartTimes.RemoveAll(time => situation.Now - time >= FailureWindow.DefaultRestarts.Within);
}
