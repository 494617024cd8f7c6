using System.Collections.Immutable;
using System.Data.Common;
using System.Text.Json;
using Dapper;
using Quorate.Contracts.V1;
using Quorate.Hosting.Json;

namespace Quorate.Quorum.Service.Fencing;

/// <summary>Stores each replica's device warnings with its heartbeat, so that all replicas publish the same list.</summary>
internal sealed class FenceWarningStore(DbConnection connection, DbTransaction? transaction)
{
    /// <summary>The warnings of a replica that has been down this long are dropped.</summary>
    private const long ExpiryMilliseconds = 5 * 60 * 1000;

    public Task WriteAsync(string replica, IEnumerable<FenceDeviceWarning> warnings) => connection.ExecuteAsync(
        "UPDATE quorum_replica_beat SET fence_warnings = @json WHERE replica = @replica",
        new { replica, json = JsonSerializer.Serialize([.. warnings], ContractJson.Default.FenceDeviceWarningArray) }, transaction);

    public async Task<ImmutableArray<FenceDeviceWarning>> ReadAsync() =>
    [
        .. (await connection.QueryAsync<string>(
            """
            SELECT fence_warnings FROM quorum_replica_beat
            WHERE fence_warnings <> '[]' AND beaten_at > (SELECT MAX(beaten_at) FROM quorum_replica_beat) - @ExpiryMilliseconds
            ORDER BY replica
            """,
            new { ExpiryMilliseconds }, transaction))
            .SelectMany(json => JsonSerializer.Deserialize(json, ContractJson.Default.FenceDeviceWarningArray) ?? []),
    ];
}
