using System.Data.Common;
using Dapper;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Scheduler.Service.Api;

namespace Quorate.Scheduler.Service.Status;

/// <summary>A copy of the cluster view for use during a database outage.</summary>
internal sealed class LastKnownState(ClusterQueries queries, ConfirmationStore confirmations)
{
    private volatile Copy? _copy;

    /// <summary>The copy, which is never fresh; null if this scheduler has not read the cluster yet.</summary>
    public ClusterView? View => _copy?.Cluster is { } cluster
        ? ClusterQueries.WithFreshness(cluster, cluster.ConfirmedAt is null ? Freshness.Unknown : Freshness.Stale)
        : null;

    /// <summary>The nodes of the copy.</summary>
    public IReadOnlyList<NodeView> Nodes => _copy?.Cluster.Nodes ?? [];

    /// <summary>Reads the cluster from the database and keeps it.</summary>
    public async Task<ClusterView> ReadAsync(CancellationToken ct)
    {
        ClusterView cluster = await queries.ClusterAsync(ct);
        _copy = new Copy(cluster, Version: null);
        return cluster;
    }

    /// <summary>Updates the copy. The services are read only if something changed.</summary>
    public async Task RefreshAsync(DbConnection connection, CancellationToken ct)
    {
        (_, DateTimeOffset? confirmedAt) = await confirmations.ReadAsync(connection, null, ct);
        string version = await connection.QuerySingleAsync<string>(new CommandDefinition(
            """
            SELECT COUNT(*) || ' ' || COUNT(parked) || ' ' || COALESCE(SUM(version), 0)
                || ' ' || (SELECT COALESCE(MAX(generation), 0) FROM scheduler_membership)
            FROM scheduler_service
            """,
            cancellationToken: ct));
        _copy = new Copy(
            _copy is { } copy && copy.Version == version ? copy.Cluster with { ConfirmedAt = confirmedAt } : await queries.ClusterAsync(ct),
            version);
    }

    private sealed record Copy(ClusterView Cluster, string? Version);
}
