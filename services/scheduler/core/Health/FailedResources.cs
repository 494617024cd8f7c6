using Quorate.Contracts;

namespace Quorate.Scheduler.Core.Health;

/// <summary>Keeps <see cref="ServiceRecord.FailedResource"/> current. It lasts only where recovery is suspended, as by a freeze.</summary>
internal static class FailedResources
{
    /// <summary>Copies the failure, or its end, from an inventory of the owner.</summary>
    /// <param name="draft">The decision in progress.</param>
    /// <param name="report">The inventory's entry for the service.</param>
    /// <param name="isCurrent">True if the inventory is newer than the start of the service.</param>
    public static void Note(Draft draft, ServiceEvent.InventoryReported report, bool isCurrent)
    {
        ServiceRecord service = draft.Next;
        if (!isCurrent || service is not { State: ServiceState.Started, Pending: null } || report.Entry is { IsBusy: true }
            || service.Owner != report.Node || service.OwnerIncarnation != report.Incarnation || draft.Situation.Definition is null)
        {
            return;
        }

        string? failed = report.Entry is { IsRunning: true } entry ? entry.FailedResource : service.Name.Value;
        if (failed != service.FailedResource || report.Entry?.Degradation != service.Degradation)
        {
            draft.Next = service with { FailedResource = failed, Degradation = report.Entry?.Degradation };
        }

        if (report.Entry?.CheckResult is { } result)
        {
            CheckHistory.Note(draft, result);
        }
    }
}
