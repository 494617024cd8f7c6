using System.Data.Common;
using Dapper;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Scheduler.Service.Api;

namespace Quorate.Scheduler.Service.Status;

/// <summary>A copy of the cluster view for use during a database outage.</summary>
internal sealed class LastKnownState(ClusterQueries queries, Calm calm)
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
        string? version = _copy?.Version;
        ClusterView cluster = await queries.ClusterAsync(ct);
        _copy = new Copy(cluster, version);
        return cluster;
    }

    /// <summary>Updates the copy. The services are read only if something changed.</summary>
    public async Task RefreshAsync(DbConnection connection, CancellationToken ct)
    {
        (string version, long? confirmedAt) = await connection.QuerySingleAsync<(string, long?)>(new CommandDefinition(
            """
            SELECT COUNT(*) || ' ' || COUNT(parked) || ' ' || COALESCE(SUM(version), 0)
                || ' ' || (SELECT COALESCE(MAX(generation), 0) FROM scheduler_membership),
                (SELECT MAX(confirmed_at) FROM scheduler_confirmation)
            FROM scheduler_service
            """,
            cancellationToken: ct));
        if (_copy is { } copy && copy.Version == version && confirmedAt is { } at)
        {
            _copy = new Copy(copy.Cluster with { ConfirmedAt = DateTimeOffset.FromUnixTimeMilliseconds(at) }, version);
            return;
        }

        calm.Disturb();
        _copy = new Copy(await queries.ClusterAsync(ct), version);
    }

    /// <param name="Cluster">The view.</param>
    /// <param name="Version">Of the rows, read no later than the view.</param>
    private sealed record Copy(ClusterView Cluster, string? Version);
}
