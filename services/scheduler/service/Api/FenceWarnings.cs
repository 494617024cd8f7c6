using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Hosting.Outbox;
using Quorate.Scheduler.Core.Diagnostics;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Api;

/// <summary>Reports why a fence waits, and the findings of the fence device checks, one warning per device and node.</summary>
internal sealed class FenceWarnings : IWarningSource
{
    private const int AttemptsMax = 20;

    public async Task<IEnumerable<WarningView>> ReadAsync(UnitOfWork work, ClusterView cluster, CancellationToken ct) =>
        FenceFindings.WarningsOf(cluster).Concat(await OfAttemptsAsync(work, cluster, ct))
        .Concat(await MembershipStore.NewestAsync(work, ct) is { FenceWarnings: { } warnings } membership
            ? [.. OfWaits(warnings, membership.Nodes), .. OfDevices(warnings)] : []);

    private static async Task<List<WarningView>> OfAttemptsAsync(UnitOfWork work, ClusterView cluster, CancellationToken ct)
    {
        List<WarningView> warnings = [];
        foreach (NodeView node in cluster.Nodes.Where(each => each.State is NodeState.Lost or NodeState.Fenced))
        {
            IEnumerable<FenceAttempted> attempts =
                await FenceAttemptStore.ReadAsync(work.Connection, node.Name, AttemptsMax, ct, work.Transaction);
            warnings.AddRange(
                node.State == NodeState.Lost ? FenceFindings.WarningsOf(node, attempts) : FenceFindings.WarningsOfFenced(node, attempts));
        }

        return warnings;
    }

    /// <summary>A replica's report can outlast the incarnation.</summary>
    private static IEnumerable<WarningView> OfWaits(IEnumerable<FenceDeviceWarning> warnings, IReadOnlyList<MemberNode> nodes) =>
        warnings.Where(warning => warning.WaitingIncarnation is { } waiting && nodes.Any(
                node => node.Name == warning.Node && node.Incarnation == waiting && node.State is NodeState.Online or NodeState.Lost))
            .DistinctBy(warning => warning.Node)
            .Select(warning => new WarningView { Kind = "fence-waits", Subject = warning.Node.Value, Text = $"{warning.Text}." });

    private static IEnumerable<WarningView> OfDevices(IEnumerable<FenceDeviceWarning> warnings) =>
        warnings.Where(warning => warning.Device.Length > 0)
            .GroupBy(warning => (warning.Node, warning.Device))
            .Select(found => new WarningView
            {
                Kind = "fence-device",
                Subject = found.Key.Device,
                Text = $"Fence device {found.Key.Device} of node {found.Key.Node}, checked from "
                    + $"{string.Join(", ", found.Select(warning => warning.Replica))}: {found.First().Text}.",
            });
}
