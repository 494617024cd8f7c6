using System.Data.Common;
using Dapper;
using Quorate.Hosting.Database;

namespace Quorate.Scheduler.Service.Diagnostics;

/// <summary>Bounds the stored agent output, and removes responses that no scheduler waits for.</summary>
internal sealed class DiagnosticsCleaning(IDatabase database, TimeProvider time, ILogger<DiagnosticsCleaning> logger) : TableCleaning(time)
{
    private const int IncarnationsMax = 8;
    private static readonly TimeSpan ResponseRetention = TimeSpan.FromMinutes(10);

    public static async Task CleanAsync(IDatabase database, DateTimeOffset now, CancellationToken ct)
    {
        await using DbConnection connection = await database.OpenAsync(ct);
        await connection.ExecuteAsync(new CommandDefinition(
            """
            DELETE FROM scheduler_agent_run WHERE id IN (SELECT id FROM (
                SELECT id, ROW_NUMBER() OVER (PARTITION BY service, failures > 0 ORDER BY epoch DESC, at DESC) AS age
                FROM scheduler_agent_run) ranked WHERE age > @RunsMax);
            DELETE FROM scheduler_inspectable WHERE (node, incarnation) IN (SELECT node, incarnation FROM (
                SELECT node, incarnation, ROW_NUMBER() OVER (PARTITION BY node ORDER BY at DESC) AS age
                FROM scheduler_inspectable) ranked WHERE age > @IncarnationsMax);
            DELETE FROM scheduler_inspection WHERE at < @before
            """,
            new { AgentRunStore.RunsMax, IncarnationsMax, before = (now - ResponseRetention).ToUnixTimeMilliseconds() },
            cancellationToken: ct));
    }

    protected override Task CleanAsync(DateTimeOffset now, CancellationToken cancellationToken) =>
        CleanAsync(database, now, cancellationToken);

    protected override void TellFailure(string reason) => logger.CleaningFailed(reason);
}
