using System.Text.Json;
using Dapper;
using Quorate.Contracts;
using Quorate.Hosting.Outbox;
using Quorate.Scheduler.Core.Redundancy;
using Quorate.Scheduler.Service.Events;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Redundancy;

/// <summary>The alerted problems. Only the scheduler whose statement changes the table stores the event, so each is stored once.</summary>
internal sealed class ProblemStore(UnitOfWorkFactory units, TimeProvider time, ILogger<ProblemStore> logger)
{
    public Task RecordAsync(ProblemEvent change, CancellationToken ct) => units.Create().RunAsync(
        async (work, token) =>
        {
            int rows = await work.Connection.ExecuteAsync(new CommandDefinition(
                change.HasEnded
                    ? "DELETE FROM scheduler_problem WHERE id = @id"
                    : "INSERT INTO scheduler_problem (id, document) VALUES (@id, @document) ON CONFLICT DO NOTHING",
                new
                {
                    id = SchedulerJson.Storable(Problems.KeyOf(change.Problem)),
                    document = JsonSerializer.Serialize(change.Problem, SchedulerJson.Options),
                },
                work.Transaction, cancellationToken: token));
            if (rows == 1 && change.Describe() is { } text)
            {
                NodeName? node = change.Problem.Server is { } server ? new NodeName(server) : null;
                await EventStore.AppendAsync(work, time.GetUtcNow(), ProblemEvent.Kind, null, node, text, change, token);
                work.OnCommitted(change.HasEnded ? () => logger.ProblemEnded(text) : () => logger.ProblemBegan(text));
            }
        },
        ct);
}
