using Quorate.Contracts;
using Quorate.Contracts.Catalogue;
using Quorate.Contracts.V1;
using Quorate.Hosting.Outbox;
using Quorate.Quorum.Service.Configuration;
using Quorate.Quorum.Service.Fencing;
using Quorate.Quorum.Service.Orders;

namespace Quorate.Quorum.Service.Store;

/// <summary>A transaction whose messages are sent if and only if it commits.</summary>
internal interface IQuorumTransaction
{
    ILeaseStore Leases { get; }

    IFenceStore Fences { get; }

    IOrderStore Orders { get; }

    /// <summary>True when the message that is being consumed arrived after its deadline.</summary>
    bool IsExpired { get; }

    /// <summary>The broker's user who sent the message that is being consumed; null if unknown.</summary>
    string? Author { get; }

    Task RefreshAsync(ActiveConfiguration configuration);

    Task<long> ReadDatabaseCreatedAtAsync();

    /// <summary>Stores the response to a maintenance request; false if it has one already.</summary>
    Task<bool> AnswerMaintenanceAsync(CommandAnswered answer);

    Task PublishAsync<T>(T message, string orderingKey) where T : class;

    Task RaiseAsync(CatalogueMessage message, NodeName? node, params string[] arguments);

    void OnCommitted(Action hint);

    /// <inheritdoc cref="UnitOfWork.OnVisible"/>
    void OnVisible(Action hint);

    /// <inheritdoc cref="UnitOfWork.Wait"/>
    CommitWait Wait { get; set; }
}
