using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Operations;
using Quorate.Hosting.Telemetry.Tracing;

namespace Quorate.Executor.Service.Operations;

/// <summary>
/// The newest operation of each service, so that the same order gets the same answer even from an executor that was started anew in
/// the same incarnation (rule S8). One writer at a time, the session has a gate for it; readers never wait for the disk.
/// </summary>
internal sealed class OperationStore(IOperationFiles files, ILogger logger)
{
    private ImmutableSortedDictionary<ServiceName, TakenOperation> _newest =
        files.Read().ToImmutableSortedDictionary(taken => taken.Order.Service, taken => taken);

    /// <summary>All of them, by service name.</summary>
    public ImmutableArray<TakenOperation> All => [.. Volatile.Read(ref _newest).Values];

    /// <summary>The newest operation of a service; null when there is none.</summary>
    public TakenOperation? Find(ServiceName service) => Volatile.Read(ref _newest).GetValueOrDefault(service);

    /// <summary>Stores the newest operation of a service. Returns the disk's failure, if any; the write is then retried.</summary>
    public Exception? Put(TakenOperation taken)
    {
        Volatile.Write(ref _newest, _newest.SetItem(taken.Order.Service, taken));
        return files.Write(taken);
    }

    /// <summary>As <see cref="Put"/>, but only logs a failure. A restarted executor finds a lost result again by probing.</summary>
    public void Keep(TakenOperation taken)
    {
        if (Put(taken) is { } failure and not TimeoutException) // After a timeout, the write is still queued.
        {
            logger.AnswerNotKept(taken.Order.Service.Value, taken.Order.Epoch, failure.Message);
        }
    }

    /// <summary>False while the newest operation of a service is in memory only.</summary>
    public bool IsWritten(ServiceName service) => files.IsWritten(service);

    /// <summary>Stops retrying failed writes.</summary>
    public void Close() => files.Close();

    /// <summary>An order as it is to be stored when it is taken: what was left stopped stays so until the service starts or stops as a whole.</summary>
    public TakenOperation Begin(OperateService order) => new(order, Answer: null)
    {
        LeftStopped = order.Action is NodeAction.Start or NodeAction.Stop or NodeAction.Receive ? [] : Find(order.Service)?.LeftStopped ?? [],
        IsFrozen = order.Action is not (NodeAction.Start or NodeAction.Stop or NodeAction.Receive)
            && Find(order.RenamedFrom ?? order.Service) is { IsFrozen: true },
        Trace = Traces.Here,
    };
}
