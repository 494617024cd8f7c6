using System.Collections.Immutable;
using Quorate.Contracts.V1;
using Quorate.Quorum.Core.Failsafe;
using Quorate.Quorum.Core.Maintenance;
using Quorate.Quorum.Service.Configuration;
using Quorate.Quorum.Service.Fencing;

namespace Quorate.Quorum.Service.Store;

/// <summary>A connection for heartbeats and ticks. Disposing it rolls back what is not committed.</summary>
internal interface IQuorumConnection : IAsyncDisposable
{
    ILeaseStore Leases { get; }

    IFenceStore Fences { get; }

    /// <summary>Commits the transaction. From then on, each statement commits by itself.</summary>
    Task CommitAsync(CancellationToken cancellationToken);

    /// <summary>The same, as a <see cref="SharedCommit"/>.</summary>
    Task CommitSharedAsync(CancellationToken cancellationToken) => CommitAsync(cancellationToken);

    Task<TickRows> ReadTickAsync();

    Task RefreshAsync(ActiveConfiguration configuration);

    Task<ImmutableArray<FenceDeviceWarning>> ReadFenceWarningsAsync();

    Task<IReadOnlyList<MaintenanceRequest>> ReadMaintenanceRequestsAsync();

    Task<IEnumerable<FailsafeReport>> ReadReportsAsync();

    Task AddReportAsync(FailsafeReport report);
}
