using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Tests.Integration.Engines;
using Quorate.Tests.Integration.Maintenance;

namespace Quorate.Tests.Integration.Scheduler;

[Trait("Level", "2")]
public sealed class When_availability_is_requested(RealEngines servers) : IClassFixture<RealEngines>
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_move_a_crash_and_a_lost_node_are_each_one_outage(bool isPostgreSql)
    {
        await using PatchDay day = await PatchDay.StartAsync(isPostgreSql ? servers : null);
        SchedulerCluster cluster = day.Cluster;

        await cluster.PostAsync("web", "relocate", "n2", wait: 20);
        cluster.Time.Advance(TimeSpan.FromSeconds(60));
        ServiceView web = await cluster.GetAsync("web");
        DateTimeOffset reported = cluster.Time.GetUtcNow();
        await cluster.First.Bus.TryPublishAsync(new ServiceStatusFailed
        {
            Service = web.Name, Epoch = web.Epoch, Node = new("n2"), Incarnation = day.Executor("n2").Incarnation, Resource = "script:app",
            WorkedMillisecondsAgo = 20_000,
        });
        await Eventually.HoldsAsync("it is restarted", async () => await cluster.GetAsync("web") is { State: ServiceState.Started } now
            && now.Epoch > web.Epoch);
        await day.SetAsync("n2", NodeState.Lost);
        Assert.Equal(("unknown", null), (await ReadAsync()).Outages!.Select(outage => (outage.Kind, outage.EndedAt)).Last());
        await day.SetAsync("n2", NodeState.Fenced);
        await cluster.UntilAsync("web", ServiceState.Started, "n1");

        OutageView[] outages = [.. (await ReadAsync()).Outages!.Where(outage => outage.Kind != "unknown")];
        Assert.Equal(["planned", "unplanned", "unplanned"], outages.Select(outage => outage.Kind));
        Assert.Equal((reported.AddSeconds(-20), reported), (outages[1].StartedAt, outages[1].EndedAt));
        Assert.Matches("script:app failed on n2.*its node n2 was lost", $"{outages[1].Cause} {outages[2].Cause}");
        Assert.Equal(3, Assert.Single(await day.GetAsync<AvailabilityView[]>("availability")).Interruptions);
        if (isPostgreSql)
        {
            Assert.Equal(
                string.Join(',', outages.Select(one => $"{one.Kind} {(one.EndedAt - one.StartedAt)?.TotalSeconds:0}")),
                await cluster.ScalarAsync<string>("""
                    SELECT string_agg(kind || ' ' || round(extract(epoch FROM ended_at - started_at)), ',' ORDER BY started_at, ended_at)
                    FROM quorate.outages WHERE service = 'service:web'
                    """));
        }

        async Task<AvailabilityView> ReadAsync() => Assert.Single(await day.GetAsync<AvailabilityView[]>("availability?service=web"));
    }
}
