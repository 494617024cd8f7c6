using System.Collections.Immutable;
using System.Data.Common;
using Dapper;
using Quorate.Contracts.V1;
using Quorate.Hosting.Database;
using Quorate.Quorum.Core.Failsafe;
using Quorate.Quorum.Core.Maintenance;
using Quorate.Quorum.Service.Configuration;
using Quorate.Quorum.Service.Fencing;
using Quorate.Quorum.Service.Maintenance;

namespace Quorate.Quorum.Service.Store;

internal sealed class SqlQuorumConnection(IDatabase database, DbConnection connection, DatabaseTransaction? work) : IQuorumConnection
{
    private bool _isCommitted;

    public ILeaseStore Leases => new LeaseStore(connection, Transaction, database.Dialect);

    public IFenceStore Fences => new FenceStore(connection, Transaction);

    private DbTransaction? Transaction => _isCommitted ? null : work?.Transaction;

    public async Task CommitAsync(CancellationToken cancellationToken)
    {
        await (work ?? throw new InvalidOperationException("no transaction was begun")).CommitAsync(cancellationToken);
        _isCommitted = true;
    }

    public async Task CommitSharedAsync(CancellationToken cancellationToken)
    {
        await connection.ExecuteAsync(SharedCommit.Release(database.Dialect), transaction: Transaction);
        await CommitAsync(cancellationToken);
        await SharedCommit.ConfirmAsync(connection, database.Dialect);
    }

    public Task<TickRows> ReadTickAsync() => TickRows.ReadAsync(connection);

    public Task RefreshAsync(ActiveConfiguration configuration) =>
        new ConfigurationStore(connection, Transaction).RefreshAsync(configuration);

    public Task<ImmutableArray<FenceDeviceWarning>> ReadFenceWarningsAsync() => new FenceWarningStore(connection, Transaction).ReadAsync();

    public Task<IReadOnlyList<MaintenanceRequest>> ReadMaintenanceRequestsAsync() =>
        new MaintenanceStore(connection, Transaction).ReadOpenAsync();

    public Task<IEnumerable<FailsafeReport>> ReadReportsAsync() =>
        connection.QueryAsync<FailsafeReport>("SELECT subject, replica FROM quorum_failsafe_report", transaction: Transaction);

    public Task AddReportAsync(FailsafeReport report) => connection.ExecuteAsync(
        "INSERT INTO quorum_failsafe_report (subject, replica) VALUES (@Subject, @Replica) ON CONFLICT DO NOTHING", report, Transaction);

    public ValueTask DisposeAsync() => work?.DisposeAsync() ?? connection.DisposeAsync();
}
