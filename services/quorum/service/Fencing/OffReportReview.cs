using Quorate.Contracts;
using Quorate.Contracts.Catalogue;
using Quorate.Contracts.V1;
using Quorate.Model.Configuration;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Fencing;
using Quorate.Quorum.Service.Store;

namespace Quorate.Quorum.Service.Fencing;

/// <summary>Compares what power devices have reported with the heartbeats that arrive afterwards (rule S6).</summary>
internal sealed class OffReportReview(IQuorumStore store, ReplicaView view, ILogger logger)
{
    private Dictionary<(NodeName, OffReport), HeartbeatRun> _runs = [];

    /// <summary>Stores that these devices have reported the machine of this lease as off.</summary>
    /// <returns>The new evidence; null if nothing was stored.</returns>
    public static async Task<FenceEvidence?> OpenAsync(
        IQuorumTransaction work, ClusterNode? node, LeaseRow? lease, IReadOnlyCollection<string> devices, OffOccasion occasion,
        DateTimeOffset now, ArbiterSight highest = default)
    {
        if (node is not null && lease is not null && devices.Count > 0)
        {
            // If the database has lost commits, heartbeats from before the report can name positions that are ahead of it.
            ArbiterSight state = ArbiterSight.Of((await work.Leases.ReadStateAsync()).State).With(highest);
            OffReport report = new(occasion, lease.Incarnation, lease.Boot, now, state.Era, state.Sequence);
            return WithReport(await work.Fences.ChangeEvidenceAsync(node.Name, WithReport));

            FenceEvidence WithReport(FenceEvidence known) => known.Change(node, devices, device => device.With(report));
        }

        return null;
    }

    /// <param name="now">Monotonic time.</param>
    /// <param name="cancellation">Ends the wait for the database.</param>
    public async Task RunAsync(TimeSpan now, CancellationToken cancellation)
    {
        Dictionary<(NodeName, OffReport), HeartbeatRun> runs = [];
        foreach ((NodeName node, FenceEvidence evidence) in view.FenceEvidence.OrderBy(pair => pair.Key))
        {
            foreach (OffReport report in evidence.Devices.Select(device => device.Open).OfType<OffReport>().Distinct())
            {
                if (view.Heartbeats.TryGetValue(node, out NodeHeartbeat? heartbeat))
                {
                    HeartbeatRun run = runs[(node, report)] = HeartbeatRun.Next(_runs.GetValueOrDefault((node, report)), heartbeat, now);
                    await (report.Judge(heartbeat, run.Length) is { } verdict
                        ? SettleAsync(node, report, verdict, cancellation) : Task.CompletedTask);
                }
            }
        }

        _runs = runs;
    }

    private Task SettleAsync(NodeName node, OffReport report, BootVerdict verdict, CancellationToken cancellation) => store.RunAsync(
        async work =>
        {
            // If another replica was first, the report is no longer open, and that replica has raised the message.
            FenceEvidence before = await work.Fences.ChangeEvidenceAsync(node, known => known.Settle(report, verdict));
            string[] devices = [.. before.Devices.Where(device => device.Open == report).Select(device => device.Device)];
            bool isRefuted = verdict == BootVerdict.SameBoot && devices.Length > 0;
            if (isRefuted && report.Occasion == OffOccasion.Acknowledgement)
            {
                string text = $"any service that it had at {report.At:u} may have run twice since";
                await work.RaiseAsync(CatalogueMessage.AcknowledgementRefuted, node, node.Value, text);
                work.OnCommitted(() => logger.AcknowledgementRefuted(node.Value, text));
            }
            else if (isRefuted)
            {
                string text = $"device {string.Join(" and device ", devices)} will not be used for it until "
                    + (report.Occasion == OffOccasion.Check ? "the status is correct; no fence has relied on the report"
                        : $"a drill passes; any service that it had at {report.At:u} may have run twice since");
                await work.RaiseAsync(CatalogueMessage.FenceRefuted, node, node.Value, text);
                work.OnCommitted(() => logger.FenceRefuted(node.Value, text));
            }

            work.OnCommitted(view.Kick);
        },
        cancellation);
}
