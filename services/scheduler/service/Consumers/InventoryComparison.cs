using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting.Outbox;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Health;
using Quorate.Scheduler.Service.Deadlines;
using Quorate.Scheduler.Service.Evaluation;
using Quorate.Scheduler.Service.Sagas;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Consumers;

/// <summary>Compares a node's inventory with the rows (rule S13). Only services that may disagree with it are locked.</summary>
/// <remarks>Only the newest inventory counts. That also filters duplicates, so inventories need no inbox rows.</remarks>
internal sealed class InventoryComparison(
    ServiceTransitions transitions, ArbiterLooks looks, OperationProgress progress, TimeProvider time, ILogger<InventoryComparison> logger)
{
    /// <summary>So few operations are cheaper to resend than to look up in the outbox.</summary>
    private const int UncheckedResendsMax = 8;

    /// <returns>False for an outdated or duplicate inventory.</returns>
    public async Task<bool> CompareAsync(ISchedulerTransaction work, NodeInventory inventory)
    {
        bool isNewest = await work.OfferInventoryAsync(inventory, time.GetUtcNow());
        List<(ServiceName Service, ServiceEvent Event)> reports = isNewest ? await FindDifferencesAsync(work, inventory) : [];
        if (isNewest && inventory.Survey is { } survey)
        {
            reports.AddRange(await FindStraysAsync(work, inventory, survey));
        }

        // A finding names its search, so it counts even if a later inventory has overtaken it.
        reports.AddRange((inventory.Findings ?? []).Select(finding =>
            (finding.Service, (ServiceEvent)new ServiceEvent.CopySearched(inventory.Node, inventory.Incarnation, finding))));
        ILookup<ServiceName, ServiceEvent> events = reports.ToLookup(report => report.Service, report => report.Event);
        List<ServiceSaga> sagas = [];
        if (events.Count > 0 && await work.LockAsync(events.Select(group => group.Key)) is { Count: > 0 } rows)
        {
            MembershipView membership = await looks.ReadVerifiedAsync(work);
            sagas = [.. rows.Select(row => transitions.Open(row, membership))];
            foreach (ServiceSaga saga in sagas)
            {
                foreach (ServiceEvent report in events[saga.Record.Name])
                {
                    string cause = report is ServiceEvent.CopySearched ? $"search of {inventory.Node}" : $"inventory of {inventory.Node}";
                    await transitions.RaiseAsync(saga, new SagaInput(cause, report));
                }
            }
            await transitions.SaveAsync(work, sagas);
        }
        if (!sagas.Exists(saga => saga.HasWrites))
        {
            // Losing this commit is the same as losing the inventory.
            work.Wait = CommitWait.None;
        }
        foreach (RowUnreadableException broken in work.Unreadable.DistinctBy(broken => broken.Service))
        {
            logger.InventorySkips(broken.Service, broken.Message);
        }
        return isNewest;
    }

    private async Task<List<(ServiceName, ServiceEvent)>> FindDifferencesAsync(ISchedulerTransaction work, NodeInventory inventory)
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
                node, incarnation, entries.GetValueOrDefault(name), inventory.Sequence))),
            .. (inventory.Unmanaged ?? []).Select(name => (name, (ServiceEvent)new ServiceEvent.CopyReported(node, incarnation))),
        ];
    }

    /// <summary>The end of a round concerns every known copy, because a node that is offline cannot withdraw its report.</summary>
    private static async Task<IEnumerable<(ServiceName, ServiceEvent)>> FindStraysAsync(
        ISchedulerTransaction work, NodeInventory inventory, StraySurvey survey) =>
        from name in (survey is { Found.Count: > 0, Absent.Count: 0 } ? [] : await work.ReadAllAsync())
            .Where(row => row.Record.Strays is not null).Select(row => row.Record.Name).Union(survey.Found.Select(copy => copy.Service))
        let found = survey.Found.FirstOrDefault(copy => copy.Service == name)
        select (name, (ServiceEvent)new ServiceEvent.StraySurveyed(
            inventory.Node, inventory.Incarnation, found?.Resources ?? (survey.Absent.Contains(name) ? [] : null)));

    private static bool AwaitsInventory(ServiceRecord record) =>
        record is { IsFlapping: true } or { Hold.Interrupted: not null } or { Pending.AwaitsDelivery: true };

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
