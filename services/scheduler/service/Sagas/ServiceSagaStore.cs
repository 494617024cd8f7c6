using MassTransit;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting.Outbox;
using Quorate.Hosting.Sagas;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Clones;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Sagas;

/// <summary>Connects MassTransit's saga repository to <see cref="ServiceTransitions"/> for commands and reports.</summary>
internal sealed class ServiceSagaStore(
    SqlSchedulerStore store, ServiceTransitions transitions, CloneCommands clones, IFailureMessages failures) : ISagaStore<ServiceSaga>
{
    private bool _isLocked;

    public async Task<ServiceSaga?> LoadAsync(UnitOfWork work, Guid correlationId, object message, CancellationToken cancellationToken)
    {
        if (await ServiceStore.LockAsync(work, correlationId, cancellationToken) is not { } stored)
        {
            return null;
        }
        _isLocked = true;
        bool isExpired = work.Delivery is { IsExpired: true };
        ServiceSaga saga = await transitions.OpenAsync(store.Join(work, cancellationToken), stored, message, isExpired);
        saga.CorrelationId = correlationId;
        if (saga.Inputs is [{ Event: ServiceEvent.CommandReceived { Kind: CommandKind.Relocate } command }]
            && CloneCommand.MovesPrimary(saga.Situation, command.Node))
        {
            saga.Inputs = [];
            await clones.BeginAsync(work, command.RequestId, cancellationToken);
        }

        return saga;
    }

    public Task<ServiceSaga?> LoadAsync(UnitOfWork work, Guid correlationId, CancellationToken cancellationToken) =>
        throw new NotSupportedException("a service is loaded for a message");

    /// <summary>Rows come from the configuration: no event makes a service.</summary>
    public Task<bool> InsertAsync(UnitOfWork work, ServiceSaga saga, CancellationToken cancellationToken) =>
        throw new NotSupportedException("a service's row is made when the configuration is loaded");

    public async Task<bool> UpdateAsync(UnitOfWork work, ServiceSaga saga, CancellationToken cancellationToken)
    {
        await transitions.SaveAsync(store.Join(work, cancellationToken), [saga]);
        return true;
    }

    public Task DeleteAsync(UnitOfWork work, ServiceSaga saga, CancellationToken cancellationToken) =>
        throw new NotSupportedException("a service's row stays as long as the service is configured");

    public async Task FailedAsync(object message, Exception failure, CancellationToken cancellationToken)
    {
        Exception cause = failure is SagaException { InnerException: { } inner } ? inner : failure;
        if (RowFailures.IsWorthRaising(cause) && NeededFor(message) is var (moment, service))
        {
            RowStep step = cause is RowUnreadableException ? RowStep.Read : _isLocked ? RowStep.Write : RowStep.Lock;
            await failures.RaiseAsync(moment, step, service, cause, cancellationToken);
        }
    }

    /// <summary>What the row was needed for; null for a probe, which has no number of its own.</summary>
    private static (RowMoment Moment, ServiceName Service)? NeededFor(object message) => message switch
    {
        OperationEnded { Action: NodeAction.Start } report => (RowMoment.StartEnd, report.Service),
        OperationEnded { Action: NodeAction.Stop, Outcome: OperationOutcome.Failed } report => (RowMoment.MarkFailed, report.Service),
        OperationEnded { Action: NodeAction.Stop } report => (RowMoment.StopEnd, report.Service),
        ServiceStatusFailed report => (RowMoment.StatusCheck, report.Service),
        EnableService command => (RowMoment.Start, command.Service),
        IServiceCommand command => (RowMoment.Stop, command.Service),
        _ => null,
    };
}
