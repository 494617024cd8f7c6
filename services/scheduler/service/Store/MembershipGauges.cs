using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting.Outbox;
using Quorate.Hosting.Telemetry.Metrics;
using Quorate.Model.Fencing;

namespace Quorate.Scheduler.Service.Store;

/// <summary>The metrics of the stored membership: the number of fence device warnings, and whether each node is flapping.</summary>
internal sealed class MembershipGauges(UnitOfWorkFactory units) : IGaugeSource
{
    public ImmutableArray<MetricDefinition> Gauges => [MetricCatalogue.FenceWarnings, MetricCatalogue.NodeFlapping];

    public async Task<IReadOnlyList<GaugeValue>> ReadAsync(CancellationToken cancellationToken)
    {
        // SQLite blocks the calling thread, and the caller has other gauges to read.
        await Task.Yield();
        MembershipChanged? membership = await units.Create().RunAsync(MembershipStore.NewestAsync, cancellationToken);
        IReadOnlyList<MemberNode> nodes = membership?.Nodes ?? [];
        IEnumerable<(NodeName, string)> distrusted =
            from node in nodes
            from history in node.FenceDevices ?? []
            where DeviceDistrust.Of(node.Name, history) is not null
            select (node.Name, history.Device);
        int warnings = (membership?.FenceWarnings ?? []).Where(warning => warning.Device.Length > 0)
            .Select(warning => (warning.Node, warning.Device)).Union(distrusted).Count();
        return
        [
            new GaugeValue(MetricCatalogue.FenceWarnings, warnings),
            .. nodes.Select(node => new GaugeValue(MetricCatalogue.NodeFlapping, node.IsFlapping ? 1 : 0, node.Name.Value)),
        ];
    }
}
