using System.Collections.Immutable;
using System.Data.Common;
using Dapper;
using Quorate.Contracts;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Fencing;

namespace Quorate.Quorum.Service;

/// <summary>What every tick reads, in one round trip: the state, the leases, and which of the other tables need to be read.</summary>
internal sealed class TickRows
{
    /// <summary>A replica of 0.5.0 that is silent for so long delays nothing. Safety does not depend on it.</summary>
    private const string GoneAfterMilliseconds = "60000";

    private const string Query = $"""
        SELECT {StateRecord.ColumnsWithoutMembership} FROM quorum_state WHERE id = 1;
        {LeaseStore.SelectCurrent};
        SELECT (SELECT digest FROM quorum_configuration ORDER BY version DESC LIMIT 1) AS configuration_digest,
            (SELECT COUNT(*) FROM quorum_fence WHERE state <> 'done') AS open_fences,
            (SELECT COUNT(*) FROM quorum_replica_beat WHERE fence_warnings <> '[]') AS fence_warnings,
            (SELECT COUNT(*) FROM quorum_replica_beat WHERE lease_terms_beat <> beat
                AND beaten_at > (SELECT MAX(beaten_at) FROM quorum_replica_beat) - {GoneAfterMilliseconds}) AS older_replicas,
            (SELECT COUNT(*) FROM quorum_maintenance WHERE result IS NULL) AS maintenance_requests;
        SELECT node, devices FROM quorum_fence_evidence
        """;

    /// <summary>May not be durable yet.</summary>
    public ArbiterState State { get; set; } = ArbiterState.New;

    public ImmutableArray<LeaseRow> Leases { get; set; }

    public string? ConfigurationDigest { get; set; }

    /// <summary>The active replicas of 0.5.0.</summary>
    public long OlderReplicas { get; set; }

    public long OpenFences { get; set; }

    public long FenceWarnings { get; set; }

    public long MaintenanceRequests { get; set; }

    public ImmutableDictionary<NodeName, FenceEvidence> Evidence { get; set; } = [];

    public static async Task<TickRows> ReadAsync(DbConnection connection)
    {
        await using SqlMapper.GridReader results = await connection.QueryMultipleAsync(Query);
        ArbiterState state = (await results.ReadSingleAsync<StateRecord>()).ToState();
        IEnumerable<LeaseRecord> leases = await results.ReadAsync<LeaseRecord>();
        TickRows rows = await results.ReadSingleAsync<TickRows>();
        rows.State = state;
        rows.Leases = [.. leases.Select(record => record.ToRow())];
        rows.Evidence = (await results.ReadAsync<(string Node, string Devices)>())
            .ToImmutableDictionary(row => new NodeName(row.Node), row => FenceEvidence.Parse(row.Devices));
        return rows;
    }
}
