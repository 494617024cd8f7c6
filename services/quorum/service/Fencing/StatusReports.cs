using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Model.Fencing;
using Quorate.Quorum.Core.Fencing;
using Quorate.Quorum.Service.Store;

namespace Quorate.Quorum.Service.Fencing;

/// <summary>Keeps the results of a check as evidence. A device that reports a running machine as off would confirm any fence.</summary>
internal sealed class StatusReports(IQuorumStore store, ReplicaView view, TimeProvider time, ILogger<StatusReports> logger)
{
    /// <param name="node">As configured.</param>
    /// <param name="incarnation">It was online before the check.</param>
    /// <param name="methods">The node's classified methods.</param>
    /// <param name="isOff">A device's report by its name; null if it gave none.</param>
    /// <param name="cancellation">Ends the wait for the database.</param>
    public async Task StoreAsync(
        ClusterNode node, Incarnation incarnation, IEnumerable<FenceMethod> methods, Func<string, bool?> isOff,
        CancellationToken cancellation)
    {
        string[] known = [.. view.FenceEvidence.GetValueOrDefault(node.Name, FenceEvidence.None).HistoryOf(node)
            .Where(device => device.MisreportsStatus).Select(device => device.Device)];
        string[] off = [.. FenceCheck.FindPowerless(methods, name => isOff(name) == true).Except(known)];
        string[] corrected = [.. known.Where(name => isOff(name) == false)];
        try
        {
            await (off.Length + corrected.Length == 0 ? Task.CompletedTask : store.RunAsync(WriteAsync, cancellation));
        }
        catch (Exception failure) when (FenceTransactions.IsOutage(failure))
        {
            logger.FenceWarningsNotStored(failure.Message);
        }

        async Task WriteAsync(IQuorumTransaction work)
        {
            await OffReportReview.OpenAsync(
                work, node, await work.Leases.FindAsync(node.Name, incarnation), off, OffOccasion.Check, time.GetUtcNow());
            await work.Fences.ChangeEvidenceAsync(
                node.Name, stored => stored.Change(node, corrected, device => device with { MisreportsStatus = false }));
            work.OnCommitted(view.Kick);
        }
    }
}
