using System.Data.Common;
using System.Text.Json;
using Dapper;
using Quorate.Contracts.V1;
using Quorate.Hosting.Database;
using Quorate.Hosting.Outbox;
using Quorate.Scheduler.Service.Health;

namespace Quorate.Scheduler.Service.Store;

/// <summary>
/// The newest membership heard of, and the one evaluated last: what lies between them is still to be evaluated, whoever crashed
/// meanwhile.
/// </summary>
internal static class MembershipStore
{
    private const int Newest = 1;
    private const int Evaluated = 2;

    /// <summary>Keeps a membership if it is newer than the stored one.</summary>
    /// <returns>True when it was.</returns>
    public static async Task<bool> OfferAsync(UnitOfWork uow, MembershipChanged membership, CancellationToken ct) =>
        await WriteAsync(uow, Newest, membership, ct);

    /// <summary>The newest membership; null before quorum spoke.</summary>
    public static Task<MembershipChanged?> NewestAsync(UnitOfWork uow, CancellationToken ct) =>
        ReadAsync(uow.Connection, uow.Transaction, Newest, ct);

    /// <summary>The same, outside a transaction.</summary>
    public static Task<MembershipChanged?> NewestAsync(DbConnection connection, CancellationToken ct) =>
        ReadAsync(connection, null, Newest, ct);

    /// <summary>The generation in the quorum replicas' own table, which exists once a replica has published a membership.</summary>
    public static Task<long> RecordedGenerationAsync(UnitOfWork uow, CancellationToken ct) =>
        uow.Connection.ExecuteScalarAsync<long>(
            new CommandDefinition("SELECT generation FROM quorum_state", transaction: uow.Transaction, cancellationToken: ct));

    /// <summary>The membership whose evaluation was applied last; null before the first.</summary>
    public static Task<MembershipChanged?> EvaluatedAsync(UnitOfWork uow, CancellationToken ct) =>
        ReadAsync(uow.Connection, uow.Transaction, Evaluated, ct);

    /// <summary>Everything up to this membership was evaluated and applied.</summary>
    public static Task MarkEvaluatedAsync(UnitOfWork uow, MembershipChanged membership, CancellationToken ct) =>
        WriteAsync(uow, Evaluated, membership, ct);

    private static async Task<MembershipChanged?> ReadAsync(
        DbConnection connection, DbTransaction? transaction, int id, CancellationToken ct) =>
        await connection.QuerySingleOrDefaultAsync<string>(new CommandDefinition(
            "SELECT document FROM scheduler_membership WHERE id = @id", new { id }, transaction, cancellationToken: ct))
            is { } document ? JsonSerializer.Deserialize<MembershipChanged>(document, SchedulerJson.Options) : null;

    private static async Task<bool> WriteAsync(UnitOfWork uow, int id, MembershipChanged membership, CancellationToken ct) =>
        await uow.Connection.ExecuteAsync(new CommandDefinition(
            """
            INSERT INTO scheduler_membership (id, generation, document, verdicts, verdicts_generation)
            VALUES (@id, @generation, @document, @verdicts, @generation)
            ON CONFLICT (id) DO UPDATE SET generation = excluded.generation, document = excluded.document,
                verdicts = excluded.verdicts, verdicts_generation = excluded.generation
            WHERE scheduler_membership.generation < excluded.generation
            """,
            new
            {
                id,
                generation = membership.Generation,
                document = JsonSerializer.Serialize(membership, SchedulerJson.Options),
                verdicts = StoredVerdicts.Of(membership),
            },
            uow.Transaction, cancellationToken: ct)) == 1;
}
