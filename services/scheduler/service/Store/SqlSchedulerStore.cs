using Quorate.Hosting.Database;
using Quorate.Hosting.Locks;
using Quorate.Hosting.Outbox;
using Quorate.Scheduler.Service.Configuration;

namespace Quorate.Scheduler.Service.Store;

/// <summary>The scheduler's store on PostgreSQL or SQLite.</summary>
internal sealed class SqlSchedulerStore(
    IDatabase database, UnitOfWorkFactory units, ServiceCache services, DecisionWriter writer, ConfigurationHolder holder,
    ConfigurationLoader loader, ConfigurationDifferences differences) : ISchedulerStore
{
    private const string LockName = "evaluation";

    private readonly MembershipCache _memberships = new();

    public long Sessions => database.Sessions;

    /// <summary>Joins the transaction of a message that is being consumed.</summary>
    public ISchedulerTransaction Join(UnitOfWork work, CancellationToken ct) =>
        new SqlSchedulerTransaction(work, services, _memberships, writer, holder, loader, differences, ct);

    public Task<T> RunAsync<T>(Func<ISchedulerTransaction, Task<T>> body, CancellationToken ct) =>
        units.Create().RunAsync((work, token) => body(Join(work, token)), ct);

    public async Task<IDistributedSynchronizationHandle> LockEvaluationAsync(TimeSpan timeout, CancellationToken ct)
    {
        IDistributedLock named = database.Locks.CreateLock(LockName);
        (named as PostgresLock)?.SkipsFlush = true;
        return await named.AcquireAsync(timeout, ct);
    }
}
