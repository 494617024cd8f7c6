using System.Data.Common;
using Dapper;
using Quorate.Contracts.Views;
using Quorate.Hosting.Database;
using Quorate.Scheduler.Service.Events;
using Quorate.Scheduler.Service.Store;
using Quorate.Tests.Integration.Engines;

namespace Quorate.Tests.Integration.Postgres;

[Trait("Level", "2")]
public sealed class When_events_are_stored_in_PostgreSQL(RealEngines servers) : IClassFixture<RealEngines>
{
    private const string Insert = "INSERT INTO scheduler_event (at, kind, text, document) VALUES (0, 'test', @text, '{}')";

    [Fact]
    public async Task They_survive_an_upgrade_and_a_restore_onto_a_new_server()
    {
        await using PostgresNode source = new();
        await using PostgresNode target = new();
        await Task.WhenAll(source.CreatePrimaryAsync(), target.CreatePrimaryAsync());
        await source.QueryAsync<int>("DO $$ BEGIN FOR i IN 1..5000 LOOP PERFORM pg_current_xact_id(); COMMIT; END LOOP; END $$");
        await using IDatabase original = DatabaseFactory.Create(PostgresNode.Setting(source));
        await original.MigrateAsync(SchedulerSchema.Owner, SchedulerSchema.Migrations);
        await AppendAsync(original, "released");
        await original.MigrateAsync(EventOrdering.Owner, EventOrdering.Migrations);
        await AppendAsync(original, "upgraded");
        IReadOnlyList<EventView> before = await EventStore.LastAsync(original, 10, null, default);

        await ServerProcess.RunAsync("/bin/bash", "-eo", "pipefail", "-c", $"""
            cd {EnginePrograms.Postgres}
            ./pg_dump -h 127.0.0.1 -p {source.Port} -U postgres | ./psql -X -v ON_ERROR_STOP=1 -h 127.0.0.1 -p {target.Port} -U postgres
            """);
        await using IDatabase restored = DatabaseFactory.Create(PostgresNode.Setting(target));
        await AppendAsync(restored, "restored");

        IReadOnlyList<EventView> after = await EventStore.LastAsync(restored, 10, null, default);
        Assert.Equal(["released", "upgraded", "restored"], after.Select(stored => stored.Text));
        Assert.Equal(before.Select(stored => stored.Id), after.Take(2).Select(stored => stored.Id));
    }

    [Fact]
    public async Task Open_transactions_delay_none_and_a_late_commit_is_not_missed()
    {
        await using IDatabase other = DatabaseFactory.Create(await servers.NewPostgresDatabaseAsync());
        await using IDatabase database = DatabaseFactory.Create(await servers.NewPostgresDatabaseAsync());
        await database.MigrateAsync(SchedulerSchema.Owner, SchedulerSchema.Migrations);
        await database.MigrateAsync(EventOrdering.Owner, EventOrdering.Migrations);
        await using DatabaseTransaction foreign = await other.BeginAsync();
        await foreign.Connection.ExecuteAsync("SELECT pg_current_xact_id()");
        await using DatabaseTransaction slow = await database.BeginAsync();
        await slow.Connection.ExecuteAsync(Insert, new[] { new { text = "slow 1" }, new { text = "slow 2" } });

        await AppendAsync(database, "fast");
        EventView fast = Assert.Single(await EventStore.AfterAsync(database, EventPosition.Start, null, default));
        await slow.CommitAsync();

        IReadOnlyList<EventView> next = await EventStore.AfterAsync(database, Assert.NotNull(EventPosition.Parse(fast.Id)), null, default);
        Assert.Equal(["slow 1", "slow 2"], next.Select(stored => stored.Text));
    }

    private static async Task AppendAsync(IDatabase database, string text)
    {
        await using DbConnection connection = await database.OpenAsync();
        await connection.ExecuteAsync(Insert, new { text });
    }
}
