using Quorate.Hosting.Database;
using Quorate.Hosting.Outbox;
using Quorate.Hosting.Telemetry;

namespace Quorate.Quorum.Service.Store;

internal sealed class SqlQuorumStore(IDatabase database, UnitOfWorkFactory units, MessageRaiser raiser) : IQuorumStore
{
    public IQuorumStore Reserve(int connectionsMax, TimeSpan timeout) =>
        new SqlQuorumStore(database.Reserve(connectionsMax, timeout), units, raiser);

    public async Task<IQuorumConnection> OpenAsync(CancellationToken cancellationToken) =>
        new SqlQuorumConnection(database, await database.OpenAsync(cancellationToken), null);

    public async Task<IQuorumConnection> BeginAsync(CancellationToken cancellationToken)
    {
        DatabaseTransaction work = await database.BeginAsync(cancellationToken);
        return new SqlQuorumConnection(database, work.Connection, work);
    }

    public Task<T> RunAsync<T>(Func<IQuorumTransaction, Task<T>> body, CancellationToken cancellationToken) =>
        units.Create().RunAsync((work, _) => body(Join(work)), cancellationToken);

    public IQuorumTransaction Join(UnitOfWork work) => new SqlQuorumTransaction(work, raiser);
}
