using Quorate.Contracts.V1;
using Quorate.Executor.Core.Operations;
using Quorate.Executor.Service.Operations;

namespace Quorate.Executor.Service.Sessions;

/// <summary>What a node says of one service in its inventory.</summary>
internal static class InventoryOf
{
    /// <summary>One line.</summary>
    /// <param name="taken">The newest operation taken for the service.</param>
    /// <param name="service">Its state; null if it has had no work here.</param>
    public static InventoryEntry Entry(TakenOperation taken, LocalService? service) => new()
    {
        Service = taken.Order.Service,
        Epoch = taken.Order.Epoch,
        IsRunning = service is { MayRun: true },
        IsBusy = taken.IsBusy,
        IsFrozen = taken.IsFrozen,
        Facts = service is { MayRun: true } ? taken.Facts : null,
        StopWaitReason = taken.IsBusy ? service?.LastStop?.WaitReasonOf(taken.Order.Epoch) : null,
        IsPartial = service is { Checks.IsPartial: true },
        LeftStopped = service is { Checks.IsPartial: true } ? taken.LeftStopped : null,
        FailedResource = service?.Checks?.FailedResource,
        CheckResult = service?.Checks?.Result,
        ServedAfterMilliseconds = service?.Checks?.ServedAfterMilliseconds,
        Degradation = service?.Checks?.Degradation,
        NotStarted = service is { MayRun: true } ? service.NotStarted : null,
    };
}
