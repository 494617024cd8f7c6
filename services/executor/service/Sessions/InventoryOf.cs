using Quorate.Contracts.V1;
using Quorate.Executor.Core.Operations;
using Quorate.Executor.Service.Operations;

namespace Quorate.Executor.Service.Sessions;

/// <summary>What a node says of one service in its inventory.</summary>
internal static class InventoryOf
{
    /// <summary>One line.</summary>
    /// <param name="taken">The newest operation taken for the service.</param>
    /// <param name="actor">Whoever works on it; null where nobody has yet.</param>
    public static InventoryEntry Entry(TakenOperation taken, ServiceActor? actor) => new()
    {
        Service = taken.Order.Service,
        Epoch = taken.Order.Epoch,
        IsRunning = actor is { MayRun: true },
        IsBusy = taken.IsBusy,
        IsFrozen = taken.IsFrozen,
        Facts = actor is { MayRun: true } ? taken.Facts : null,
        StopWaitReason = taken.IsBusy ? actor?.LastStop?.WaitReasonOf(taken.Order.Epoch) : null,
        IsPartial = actor is { IsPartial: true },
        LeftStopped = actor is { IsPartial: true } ? taken.LeftStopped : null,
        FailedResource = actor?.FailedResource,
        CheckResult = actor?.CheckResult,
        Degradation = actor?.Degradation,
        NotStarted = actor is { MayRun: true } ? actor.NotStarted : null,
    };
}
