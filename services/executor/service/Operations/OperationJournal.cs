using Quorate.Contracts.V1;
using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Core.Operations;
using Quorate.Executor.Service.Guard;

namespace Quorate.Executor.Service.Operations;

/// <summary>Records the beginning and the end of operations in the guard's journal (rules S9 and S10).</summary>
internal sealed class OperationJournal(GuardClient guard, ILogger logger)
{
    /// <summary>Returns null once the operation and its tree are on disk, or the guard's refusal. A rename needs no finish.</summary>
    /// <exception cref="IOException">The guard is gone.</exception>
    public async Task<OperationResult?> TryBeginAsync(
        OperateService order, LocalTree local, CancellationToken cancellation, bool isRename = false)
    {
        GuardRequest.Begin begin = new()
        {
            Id = 0,
            Incarnation = order.Incarnation,
            Service = order.Service,
            Epoch = order.Epoch,
            Action = order.Action,
            ConfigurationDigest = local.ConfigurationDigest,
            ConfigurationVersion = local.ConfigurationVersion,
            Tree = local.Tree,
            Stop = local.Stop,
            Monitor = local.Monitor,
            Adopts = order.Adopts,
            IsPrepared = order.IsPrepared,
            RenamedFrom = isRename ? order.RenamedFrom : null,
            RenamedBelowEpoch = isRename ? order.RenamedBelowEpoch : 0,
        };
        try
        {
            await guard.BeginAsync(begin, cancellation);
            return null;
        }
        catch (GuardRefusedException refusal)
        {
            return OperationResult.Refused(refusal.Message);
        }
    }

    /// <summary>Returns the result once it is on disk. If the guard rejects it, a start has failed and a stop is not verified.</summary>
    /// <exception cref="IOException">The guard is gone.</exception>
    public async Task<OperationResult> FinishAsync(
        OperateService order, LocalTree local, OperationResult result, CancellationToken cancellation, bool isStopProven = false)
    {
        GuardRequest.Finish finish = new()
        {
            Id = 0,
            Incarnation = order.Incarnation,
            Service = order.Service,
            Epoch = order.Epoch,
            Outcome = result.Outcome,
            StartEpoch = local.StartEpoch,
            IsStopProven = isStopProven,
            Resource = result.Resource,
            ExitCode = result.ExitCode,
            Detail = result.Detail,
            LeftStopped = result.LeftStopped,
        };
        try
        {
            await guard.FinishAsync(finish, cancellation);
            return result;
        }
        catch (GuardRefusedException refusal) when (!cancellation.IsCancellationRequested)
        {
            logger.FinishRefused(order.Action, order.Service.Value, order.Epoch, refusal.Message);
            return result with
            {
                Outcome = OperationOutcome.Failed,
                IsRunning = null,
                // A process that waits in the kernel for its storage dies when the storage is back.
                IsVerificationTimedOut = isStopProven || result.IsVerificationTimedOut,
                Detail = $"the guard rejected the result: {refusal.Message}; {result.Detail}",
            };
        }
    }
}
