using System.Data.Common;
using Dapper;
using Quorate.Hosting.Outbox;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Availability;
using Quorate.Scheduler.Service.Sagas;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Availability;

/// <summary>Writes the marks of the services. They are only appended, in the transaction of their decision.</summary>
internal static class AvailabilityStore
{
    /// <summary>The marks kept of each service.</summary>
    public const int MarksMax = 10_000;

    private const int CauseLengthMax = 300;

    public static void Append(SqlBatch batch, IEnumerable<ServiceSaga> sagas) => batch.Insert(
        "scheduler_availability", "service, at#, kind, cause",
        from saga in sagas
        from step in saga.Steps
        where step.Decision.IsChanged
        let situation = step.Decision.At is { } at ? saga.Situation with { Now = at } : saga.Situation
        let mark = AvailabilityMark.Of(step.Before, step.Decision.Next, situation, step.Input.Event)
        where mark is not null
        select new object?[] { step.Before.Name.Value, mark.At.ToUnixTimeMilliseconds(), mark.Kind, CauseOf(mark) });

    /// <summary>Gives the right mark to the services that a restore or a scheduler of 0.5.0 has changed, unless they change now.</summary>
    public static async Task CorrectAsync(DbConnection connection, DateTimeOffset now, CancellationToken ct)
    {
        List<StoredService> services = ServiceStore.Readable(
            await connection.QueryAsync<ServiceStore.Row>(
                new CommandDefinition("SELECT name, version, document, parked FROM scheduler_service", cancellationToken: ct)),
            static _ => { });
        Dictionary<string, string?> last = (await connection.QueryAsync<(string, string?)>(new CommandDefinition(
            """
            SELECT name, (SELECT kind FROM scheduler_availability WHERE service = name ORDER BY id DESC LIMIT 1) FROM scheduler_service
            """,
            cancellationToken: ct))).ToDictionary();
        var rows = (
            from service in services
            let mark = AvailabilityMark.Correction(service.Record, last.GetValueOrDefault(service.Record.Name.Value), now)
            where mark is not null
            select new
            {
                name = service.Record.Name.Value, service.Version, at = now.ToUnixTimeMilliseconds(), mark.Kind, cause = CauseOf(mark),
            }).ToArray();
        if (rows.Length == 0)
        {
            return;
        }

        await using DbTransaction transaction = await connection.BeginTransactionAsync(ct);
        await connection.ExecuteAsync(new CommandDefinition(
            """
            INSERT INTO scheduler_availability (service, at, kind, cause)
            SELECT name, @at, @Kind, @cause FROM scheduler_service WHERE name = @name AND version = @Version
            """,
            rows, transaction, cancellationToken: ct));
        await transaction.CommitAsync(ct);
    }

    private static string CauseOf(AvailabilityMark mark) => SchedulerJson.Storable(Model.PlainText.Shorten(mark.Cause, CauseLengthMax));
}
