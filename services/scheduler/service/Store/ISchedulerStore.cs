using Quorate.Hosting.Locks;

namespace Quorate.Scheduler.Service.Store;

/// <summary>The database as the scheduler's decisions use it. The simulation substitutes its own.</summary>
internal interface ISchedulerStore
{
    /// <inheritdoc cref="Hosting.Database.IDatabase.Sessions"/>
    long Sessions { get; }

    /// <summary>Runs <paramref name="body"/> in a transaction, and commits unless it throws.</summary>
    Task<T> RunAsync<T>(Func<ISchedulerTransaction, Task<T>> body, CancellationToken ct);

    /// <summary>Takes the distributed lock under which plans are made and applied (rule S12).</summary>
    Task<IDistributedSynchronizationHandle> LockEvaluationAsync(TimeSpan timeout, CancellationToken ct);
}
