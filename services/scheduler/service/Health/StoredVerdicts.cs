using System.Data.Common;
using System.Text.Json;
using Dapper;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Hosting.Database;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Health;
using Quorate.Scheduler.Core.Successors;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Health;

/// <summary>The verdicts of <see cref="HealthRules"/> as the SQL views read them.</summary>
/// <remarks>
/// The statement that writes a service or a membership also writes its verdict, with the version or generation that it describes. In a
/// row from an early release or a restore the numbers differ, and the view reports <c>unknown</c> until <see cref="CatchUpAsync"/> has run.
/// </remarks>
internal static class StoredVerdicts
{
    /// <summary>Bounds one statement; the next call continues.</summary>
    private const int RowsMax = 1000;

    private static readonly HealthVerdict Outdated =
        new(ServiceHealth.Unknown, "an older scheduler wrote this state and no newer one has assessed it yet, or it is unreadable");

    /// <summary>Joined to <c>scheduler_service</c>, this adds <c>worst.verdict</c>. It only selects among stored verdicts.</summary>
    /// <param name="freshness">An SQL expression for the freshness of the data.</param>
    public static string Join(string freshness)
    {
        string ranking = string.Join(", ", HealthRules.Ranking.Select(health => $"'{health.ToString().ToLowerInvariant()}'"));
        const string Hosts = "(SELECT verdicts::jsonb FROM scheduler_membership WHERE id = 1 AND verdicts_generation = generation)";
        return $"""

            CROSS JOIN LATERAL (
                SELECT candidate.verdict FROM (
                    SELECT 0 AS place, {Literal(HealthRules.Unconfirmed)} AS verdict WHERE {freshness} <> 'fresh'
                    UNION ALL
                    SELECT 1, {Literal(Outdated)} WHERE scheduler_service.verdict_version IS DISTINCT FROM scheduler_service.version
                    UNION ALL
                    SELECT 1 + host.place,
                           CASE WHEN {Hosts} IS NULL THEN {Literal(Outdated)}
                                ELSE COALESCE({Hosts} -> host.name, {Literal(HealthRules.UnlistedHost)}) END
                    FROM jsonb_array_elements_text(scheduler_service.verdict::jsonb -> 'hosts') WITH ORDINALITY AS host (name, place)
                    UNION ALL
                    SELECT 100, scheduler_service.verdict::jsonb
                ) AS candidate
                ORDER BY array_position(ARRAY[{ranking}], candidate.verdict ->> 'health') DESC NULLS LAST, candidate.place
                LIMIT 1
            ) AS worst
            """;
    }

    /// <summary>The value of <c>scheduler_service.verdict</c>.</summary>
    public static string Of(StoredService service)
    {
        HealthVerdict verdict = HealthRules.OfRecord(service.Record, service.Parked is not null);
        (NodeName? successor, string? noSuccessor) = SuccessorRules.Shown(service.Record);
        return Json(new RowVerdict(
            verdict.Health, SchedulerJson.Storable(verdict.Reason), HealthRules.HostsOf(service.Record).Select(SchedulerJson.Storable),
            CheckHistory.ShownFor(service.Record), service.Record.Checks is { IsDisplaced: true },
            ServiceFacts.InterruptedRunAt(service.Record), successor?.Value,
            noSuccessor is null ? null : SchedulerJson.Storable(noSuccessor)));
    }

    /// <summary>The value of <c>scheduler_membership.verdicts</c>.</summary>
    public static string Of(MembershipChanged membership)
    {
        Dictionary<string, HealthVerdict?> hosts = new(StringComparer.Ordinal);
        foreach ((string host, HealthVerdict? verdict) in HealthRules.OfHosts(membership))
        {
            hosts[SchedulerJson.Storable(host)] = verdict is null ? null : verdict with { Reason = SchedulerJson.Storable(verdict.Reason) };
        }
        return Json(hosts);
    }

    /// <summary>Adds the verdicts that are missing or outdated. It writes nothing otherwise, and waits for no lock.</summary>
    public static async Task CatchUpAsync(IDatabase database, DbConnection connection, CancellationToken ct)
    {
        if (!database.Dialect.IsPostgreSql)
        {
            return;
        }
        (bool hasMembership, bool hasServices) = await connection.QuerySingleAsync<(bool, bool)>(new CommandDefinition(
            """
            SELECT EXISTS (SELECT FROM scheduler_membership WHERE id = 1 AND verdicts_generation IS DISTINCT FROM generation),
                   EXISTS (SELECT FROM scheduler_service WHERE verdict_version IS DISTINCT FROM version)
            """,
            cancellationToken: ct));
        if (hasMembership && await MembershipStore.NewestAsync(connection, ct) is { } membership)
        {
            await connection.ExecuteAsync(new CommandDefinition(
                $"""
                {database.Dialect.WithoutFlush}
                UPDATE scheduler_membership SET verdicts = @verdicts, verdicts_generation = generation
                WHERE id IN (SELECT id FROM scheduler_membership WHERE id = 1 AND generation = @Generation FOR UPDATE SKIP LOCKED)
                """,
                new { verdicts = Of(membership), membership.Generation }, cancellationToken: ct));
        }
        if (hasServices)
        {
            await CatchUpServicesAsync(database, connection, ct);
        }
    }

    /// <summary>Withdraws the verdicts of rows that were damaged after they were written.</summary>
    public static async Task WithdrawAsync(IDatabase database, DbConnection connection, ClusterView? cluster, CancellationToken ct)
    {
        string[] names =
            [.. (cluster?.Services ?? []).Where(service => service.Flags.Contains("unreadable")).Select(service => service.Name.Value)];
        if (database.Dialect.IsPostgreSql && names.Length > 0)
        {
            await connection.ExecuteAsync(new CommandDefinition(
                """
                UPDATE scheduler_service SET verdict_version = NULL WHERE id IN (
                    SELECT id FROM scheduler_service WHERE name = ANY(@names) AND verdict_version IS NOT NULL FOR UPDATE SKIP LOCKED)
                """,
                new { names }, cancellationToken: ct));
        }
    }

    private static async Task CatchUpServicesAsync(IDatabase database, DbConnection connection, CancellationToken ct)
    {
        // A row that cannot be read keeps its outdated verdict, and so stays unknown.
        List<StoredService> services = ServiceStore.Readable(
            await connection.QueryAsync<ServiceStore.Row>(new CommandDefinition(
                "SELECT name, version, document, parked FROM scheduler_service WHERE verdict_version IS DISTINCT FROM version LIMIT @rows",
                new { rows = RowsMax }, cancellationToken: ct)),
            static _ => { });
        if (services.Count == 0)
        {
            return;
        }
        await connection.ExecuteAsync(new CommandDefinition(
            $"""
            {database.Dialect.WithoutFlush}
            UPDATE scheduler_service AS s SET verdict = r.verdict, verdict_version = r.version
            FROM unnest(@names, @versions, @verdicts) AS r (name, version, verdict)
            WHERE s.name = r.name AND s.version = r.version
                AND s.id IN (SELECT id FROM scheduler_service WHERE name = ANY(@names) FOR UPDATE SKIP LOCKED)
            """,
            new
            {
                names = services.Select(service => service.Record.Name.Value).ToArray(),
                versions = services.Select(service => service.Version).ToArray(),
                verdicts = services.Select(service => Of(service)).ToArray(),
            },
            cancellationToken: ct));
    }

    private static string Json<T>(T value) => JsonSerializer.Serialize(value, JsonSerializerOptions.Web);

    /// <summary>The serializer escapes apostrophes, so the text cannot end the literal.</summary>
    private static string Literal(HealthVerdict verdict) => $"'{Json(verdict)}'::jsonb";

    private sealed record RowVerdict(
        ServiceHealth Health, string Reason, IEnumerable<string> Hosts, string? CheckResult, bool IsDisplaced,
        DateTimeOffset? InterruptedRunAt, string? Successor, string? NoSuccessorReason);
}
