using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Service;
using Quorate.Scheduler.Service.Deadlines;
using Quorate.Scheduler.Service.Evaluation;
using Quorate.Scheduler.Service.Store;
using Quorate.Tests.Integration.Engines;

namespace Quorate.Tests.Integration.Scheduler;

public sealed class When_the_database_commits_slowly(RealEngines servers) : A_scheduler(servers), IClassFixture<RealEngines>
{
    [Fact]
    public async Task The_first_resend_waits_for_some_commits_but_not_for_ever()
    {
        await StartAsync("""<service name="web" domain="order"/>""");
        (ExecutorDouble n1, _, _) = await Cluster.FormAsync(executor => executor.Answer = _ => null);
        await Eventually.HoldsAsync("the start is sent", () => n1.Orders.Count == 1);
        ISchedulerStore store = Cluster.First.Services.GetRequiredService<ISchedulerStore>();
        ServiceRecord starting = (await store.RunAsync(work => work.ReadAllAsync(), default))[0].Record;
        SchedulerTiming timing = Cluster.First.Services.GetRequiredService<SchedulerTiming>();
        DatabaseSpeed speed = new(timing, Cluster.Time);
        OperationProgress progress = new(timing, speed, Cluster.Time);

        Assert.False(Waits(afterSeconds: 2, commitMilliseconds: 5));
        Assert.True(Waits(afterSeconds: 5, commitMilliseconds: 1000));
        Assert.False(Waits(afterSeconds: 2, commitMilliseconds: 1000));
        Assert.False(Waits(afterSeconds: 25, commitMilliseconds: 60_000));

        bool Waits(int afterSeconds, int commitMilliseconds)
        {
            Cluster.Time.Advance(TimeSpan.FromSeconds(afterSeconds));
            speed.Note(new QuorumDouble().Seen() with { CommitMilliseconds = commitMilliseconds });
            return progress.AwaitsSlowCommits(starting);
        }
    }

    [Theory]
    [InlineData(5, 3)]
    [InlineData(1000, 10)]
    public void The_lock_is_awaited_for_longer_before_that_is_an_error(int commitMilliseconds, int seconds)
    {
        TimeSpan ttl = TimeSpan.FromSeconds(3);
        DatabaseSpeed speed = new(new SchedulerTiming(() => ttl), new FakeTimeProvider());

        speed.Note(new QuorumDouble().Seen() with { CommitMilliseconds = commitMilliseconds });

        Assert.Equal(TimeSpan.FromSeconds(seconds), speed.LockPatience);
    }

    [Fact]
    public async Task An_inventory_waits_for_the_disk_only_if_it_changes_a_service()
    {
        await StartAsync("""<service name="web" domain="order"/>""");
        (ExecutorDouble n1, _, _) = await Cluster.FormAsync();
        await Eventually.HoldsAsync("it runs", async () =>
            await Cluster.ScalarAsync<long>("SELECT count(*) FROM scheduler_service WHERE lower(state) = 'started'") == 1);
        await Cluster.ExecuteAsync(
            """
            CREATE TABLE commits (sequence bigint, setting text);
            CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS
                'BEGIN INSERT INTO commits VALUES (NEW.sequence, current_setting(''synchronous_commit'')); RETURN NULL; END';
            CREATE CONSTRAINT TRIGGER note AFTER INSERT OR UPDATE ON scheduler_inventory
                INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION note()
            """);
        InventoryEntry entry = new() { Service = n1.Orders[^1].Service, Epoch = n1.Orders[^1].Epoch, IsRunning = true, IsBusy = false };

        Assert.Equal("off", await ReportAsync(1_000_001, [entry]));
        Assert.Equal("on", await ReportAsync(1_000_002, [entry with { IsRunning = false }]));

        async Task<string?> ReportAsync(long sequence, InventoryEntry[] services)
        {
            string query = $"SELECT COALESCE(max(setting), '') FROM commits WHERE sequence = {sequence}";
            await Cluster.First.Bus.TryPublishAsync(
                new NodeInventory { Node = n1.Node, Incarnation = n1.Incarnation, Sequence = sequence, Services = services });
            await Eventually.HoldsAsync("the inventory is stored", async () => await Cluster.ScalarAsync<string>(query) != "");
            return await Cluster.ScalarAsync<string>(query);
        }
    }
}
