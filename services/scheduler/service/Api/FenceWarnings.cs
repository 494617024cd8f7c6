using Quorate.Contracts.Views;
using Quorate.Hosting.Outbox;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Api;

/// <summary>Reports the findings of the quorum replicas' fence device checks, one warning per device and node.</summary>
internal sealed class FenceWarnings : IWarningSource
{
    public async Task<IEnumerable<WarningView>> ReadAsync(UnitOfWork work, ClusterView cluster, CancellationToken ct) =>
        ((await MembershipStore.NewestAsync(work, ct))?.FenceWarnings ?? [])
            .GroupBy(warning => (warning.Node, warning.Device))
            .Select(found => new WarningView
            {
                Kind = "fence-device",
                Subject = found.Key.Device,
                Text = $"Fence device {found.Key.Device} of node {found.Key.Node}, checked from "
                    + $"{string.Join(", ", found.Select(warning => warning.Replica))}: {found.First().Text}.",
            });
}
