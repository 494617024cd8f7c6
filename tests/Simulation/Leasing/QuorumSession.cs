using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.Catalogue;
using Quorate.Contracts.V1;
using Quorate.Hosting.Outbox;
using Quorate.Quorum.Core.Failsafe;
using Quorate.Quorum.Core.Maintenance;
using Quorate.Quorum.Service;
using Quorate.Quorum.Service.Configuration;
using Quorate.Quorum.Service.Fencing;
using Quorate.Quorum.Service.Orders;
using Quorate.Quorum.Service.Store;
using Quorate.Tests.Simulation.Failsafe;

namespace Quorate.Tests.Simulation.Leasing;

/// <summary>The remaining statements of the quorum service, and its outbox. It has no maintenance requests or device warnings.</summary>
internal sealed class QuorumSession(
    SimulatedCluster cluster, Session session, LeaseTable leases, FenceTable fences, StoreMutations mutations)
    : IQuorumConnection, IQuorumTransaction, IOrderStore
{
    public ILeaseStore Leases => leases;

    public IFenceStore Fences => fences;

    public IOrderStore Orders => this;

    public bool IsExpired => false;

    public string? Author => null;

    public Task CommitAsync(CancellationToken cancellationToken) => session.CommitAsync();

    public async Task CommitSharedAsync(CancellationToken cancellationToken)
    {
        session.Transaction.IsShared = true;
        session.Transaction.Wait = session.Store.DoomedPrefix == LeaseTable.StateKey ? CommitWait.AfterRelease : session.Transaction.Wait;
        await session.CommitAsync();
        await session.Store.FlushAsync(session.Life);
    }

    public Task<TickRows> ReadTickAsync() => session.ReadAsync(work => new TickRows
    {
        State = mutations.ForTick(LeaseTable.StateOf(work).State),
        Leases = [.. leases.CurrentOf(work).Select(mutations.ForTick)],
        ConfigurationDigest = cluster.Configuration.Digest,
        Evidence = fences.EvidenceOf(work),
        OpenFences = fences.Unfinished(work).Count(),
    });

    public async Task RefreshAsync(ActiveConfiguration configuration) =>
        configuration.Replace(await session.ReadAsync(_ => cluster.Configuration));

    public Task<IEnumerable<FailsafeReport>> ReadReportsAsync() =>
        session.ReadAsync(work => mutations.ForgedReports().Concat(work.Seen<StoredReports>(StoredReports.Key)?.All ?? []));

    public Task AddReportAsync(FailsafeReport report) =>
        session.UpdateAsync<StoredReports>(StoredReports.Key, (_, stored) => new([.. stored?.All ?? [], report]));

    public Task<KnownOrder?> FindAsync(string requestId) => session.ReadAsync(work => work.Seen<KnownOrder>($"order/{requestId}"));

    public Task AddAsync(CommandAnswered answer, string content, DateTimeOffset now) =>
        session.UpdateAsync<KnownOrder>($"order/{answer.RequestId}", (_, _) => new(content, answer));

    public Task KeepAsync(string requestId, DateTimeOffset now) => Task.CompletedTask;

    public Task<long> ReadDatabaseCreatedAtAsync() => Task.FromResult(0L);

    public Task PublishAsync<T>(T message, string orderingKey) where T : class
    {
        foreach (string queue in cluster.SubscribersOf(message))
        {
            session.Transaction.Send(queue, message);
        }

        return Task.CompletedTask;
    }

    // The transcript has these messages from the log.
    public Task RaiseAsync(CatalogueMessage message, NodeName? node, params string[] arguments)
    {
        if (message == CatalogueMessage.FenceRefuted)
        {
            OnCommitted(() => cluster.Site?.Wiring.NoteAlert(node, arguments[^1]));
        }

        return Task.CompletedTask;
    }

    public CommitWait Wait
    {
        get => session.Transaction.Wait;
        set => session.Transaction.Wait =
            value == CommitWait.BeforeRelease && cluster.World.Breaks(Mutation.OffBeforeFlush) ? CommitWait.None : value;
    }

    public void OnVisible(Action hint) => session.Transaction.OnVisible(hint);

    public void OnCommitted(Action hint) => session.Transaction.OnCommitted(hint);

    public Task<ImmutableArray<FenceDeviceWarning>> ReadFenceWarningsAsync() => throw new NotSupportedException();

    public Task<IReadOnlyList<MaintenanceRequest>> ReadMaintenanceRequestsAsync() => throw new NotSupportedException();

    public Task<bool> AnswerMaintenanceAsync(CommandAnswered answer) => throw new NotSupportedException();

    public ValueTask DisposeAsync()
    {
        session.Dispose();
        return ValueTask.CompletedTask;
    }
}
