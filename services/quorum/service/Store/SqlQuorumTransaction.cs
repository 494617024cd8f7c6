using Quorate.Contracts;
using Quorate.Contracts.Catalogue;
using Quorate.Contracts.V1;
using Quorate.Hosting.Database;
using Quorate.Hosting.Outbox;
using Quorate.Hosting.Telemetry;
using Quorate.Quorum.Service.Configuration;
using Quorate.Quorum.Service.Fencing;
using Quorate.Quorum.Service.Maintenance;
using Quorate.Quorum.Service.Orders;

namespace Quorate.Quorum.Service.Store;

internal sealed class SqlQuorumTransaction(UnitOfWork work, MessageRaiser raiser) : IQuorumTransaction
{
    public ILeaseStore Leases => new LeaseStore(work.Connection, work.Transaction, work.Dialect);

    public IFenceStore Fences => new FenceStore(work.Connection, work.Transaction);

    public IOrderStore Orders => new OrderStore(work.Connection, work.Transaction);

    public bool IsExpired => work.Delivery is { IsExpired: true };

    public string? Author => work.Delivery?.User;

    public Task RefreshAsync(ActiveConfiguration configuration) =>
        new ConfigurationStore(work.Connection, work.Transaction).RefreshAsync(configuration);

    public Task<long> ReadDatabaseCreatedAtAsync() => DatabaseOrigin.ReadAsync(work);

    public Task<bool> AnswerMaintenanceAsync(CommandAnswered answer) =>
        new MaintenanceStore(work.Connection, work.Transaction).AnswerAsync(answer);

    public Task PublishAsync<T>(T message, string orderingKey) where T : class => work.Outbox.PublishAsync(message, orderingKey);

    public Task RaiseAsync(CatalogueMessage message, NodeName? node, params string[] arguments) =>
        raiser.RaiseAsync(work, (int)message, MessageText.Format(message, arguments), QuorumTables.Prefix, node: node);

    public void OnCommitted(Action hint) => work.OnCommitted(hint);

    public void OnVisible(Action hint) => work.OnVisible(hint);

    public CommitWait Wait { get => work.Wait; set => work.Wait = value; }
}
