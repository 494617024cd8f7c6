using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Health;
using Quorate.Scheduler.Service.Deadlines;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Consumers;

/// <summary>Compares a node's inventory with the rows (rule S13). Only services that may disagree with it are locked.</summary>
internal sealed class InventoryComparison(OperationProgress progress)
{
    /// <summary>So few operations are cheaper to resend than to look up in the outbox.</summary>
    private const int UncheckedResendsMax = 8;

    public async Task<List<(ServiceName, ServiceEvent)>> FindDifferencesAsync(ISchedulerTransaction work, NodeInventory inventory)
    {
        progress.Note(inventory);
        Dictionary<ServiceName, InventoryEntry> entries = inventory.Services.ToDictionary(entry => entry.Service);
        List<ServiceRecord> here = [.. (await work.ReadOnNodeAsync(inventory.Node)).Select(service => service.Record)];
        HashSet<ServiceName> recorded = [.. here.Where(record => IsRecorded(record, inventory)).Select(record => record.Name)];
        HashSet<ServiceName> concerned =
        [
            .. here.Where(row => Disagree(row, entries, inventory) || MayBeMissed(row, entries, inventory) || AwaitsInventory(row))
                .Select(row => row.Name),
            .. inventory.Services.Where(entry => (entry.IsRunning && !recorded.Contains(entry.Service)) || entry.StopWaitReason is not null)
                .Select(entry => entry.Service),
        ];
        List<ServiceName> missed = [.. here.Where(row => MayBeMissed(row, entries, inventory)).Select(row => row.Name)];
        if (missed.Count > UncheckedResendsMax && (progress.IsReceivingResults || await work.HasUnsentOperationsAsync()))
        {
            // They are probably queued. Resending them with every inventory would fill the outbox faster than it drains.
            concerned.ExceptWith(missed);
        }
        concerned.ExceptWith(here.Where(progress.AwaitsSlowCommits).Select(row => row.Name));
        (NodeName node, Incarnation incarnation) = (inventory.Node, inventory.Incarnation);
        return
        [
            .. concerned.Select(name => (name, (ServiceEvent)new ServiceEvent.InventoryReported(
                node, incarnation, entries.GetValueOrDefault(name), inventory.Sequence) { Generation = inventory.Generation })),
            .. (inventory.Unmanaged ?? []).Select(name => (name, (ServiceEvent)new ServiceEvent.CopyReported(node, incarnation))),
        ];
    }

    private static bool AwaitsInventory(ServiceRecord record) =>
        record is { IsFlapping: true } or { Hold.Interrupted: not null } or { Pending.AwaitsDelivery: true }
            or { Successor.Withdrawal: not null };

    private static bool IsRecorded(ServiceRecord record, NodeInventory inventory) =>
        record.OwnerIncarnation == inventory.Incarnation || IsHeld(record, inventory);

    private static bool IsHeld(ServiceRecord record, NodeInventory inventory) =>
        record.Hold is { } hold && hold.Node == inventory.Node && hold.Incarnation == inventory.Incarnation;

    /// <summary>True when something was ordered of the node and it is not at work on that.</summary>
    private static bool MayBeMissed(ServiceRecord record, Dictionary<ServiceName, InventoryEntry> entries, NodeInventory inventory) =>
        record.Pending is { Search: null } pending && pending.Node == inventory.Node && pending.Incarnation == inventory.Incarnation
        && !(entries.GetValueOrDefault(record.Name) is { IsBusy: true } entry && entry.Epoch == record.PendingEpoch);

    private static bool Disagree(ServiceRecord record, Dictionary<ServiceName, InventoryEntry> entries, NodeInventory inventory)
    {
        if (entries.GetValueOrDefault(record.Name) is { } entry
            && ServiceFacts.IsNews(record, inventory.Incarnation, entry.Epoch, entry.Facts))
        {
            return true;
        }
        bool isExpected = record is { State: ServiceState.Started, Pending: null } && record.OwnerIncarnation == inventory.Incarnation;
        if (isExpected && entries.GetValueOrDefault(record.Name)?.IsFrozen == !record.IsFrozen)
        {
            return true;
        }
        if (isExpected && entries.GetValueOrDefault(record.Name) is { IsRunning: true } there && there.Epoch == record.Epoch
            && (there.IsPartial != record.IsPartial || IncompleteServices.IsNews(record, there) || PartialServices.IsNews(record, there)
                || (there.CheckResult is { } result && CheckHistory.IsNews(record, result))
                || there.FailedResource != record.FailedResource || there.Degradation != record.Degradation))
        {
            return true;
        }
        return (isExpected || IsHeld(record, inventory)) && entries.GetValueOrDefault(record.Name) is not { IsRunning: true };
    }
}
