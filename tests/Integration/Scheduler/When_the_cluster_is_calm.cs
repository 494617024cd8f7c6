using System.Net.Http.Json;
using Microsoft.Extensions.DependencyInjection;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Hosting.Timing;
using Quorate.Scheduler.Service;
using Quorate.Scheduler.Service.Status;
using Quorate.Tests.Integration.Engines;
using Quorate.Tests.Integration.Support;

namespace Quorate.Tests.Integration.Scheduler;

[Trait("Rule", "S13")]
public sealed class When_the_cluster_is_calm(RealEngines servers) : IClassFixture<RealEngines>
{
    [Fact]
    public void Rounds_are_omitted_only_after_an_idle_one_and_for_a_limited_time()
    {
        ManualTimeProvider time = new();
        Alarm alarm = new(time);
        alarm.Arm();
        Calm calm = new(alarm, time);
        long early = time.GetTimestamp();
        time.Advance(Calm.Settling);
        long idle = time.GetTimestamp();

        Assert.Equal((false, false, true), (calm.HasLastedSince(null), calm.HasLastedSince(early), calm.HasLastedSince(idle)));
        time.Advance(Calm.Interval);
        Assert.False(calm.HasLastedSince(idle));
        idle = time.GetTimestamp();
        calm.Disturb();
        Assert.False(calm.HasLastedSince(idle));
        time.Advance(Calm.Settling);
        Assert.True(calm.HasSettled);
        alarm.Raise();
        Assert.False(calm.HasSettled);
    }

    [Fact]
    public async Task A_change_without_an_event_ends_it_and_confirmations_continue()
    {
        await using SchedulerCluster cluster = await StartAsync();
        cluster.First.Services.GetRequiredService<Alarm>().Arm();
        Calm calm = cluster.First.Services.GetRequiredService<Calm>();
        await ConfirmUntilAsync(cluster, "it is calm", () => calm.HasSettled);
        ConfirmationRecorder recorder = cluster.First.Services.GetRequiredService<ConfirmationRecorder>();
        DateTimeOffset later = cluster.Time.GetUtcNow() + Calm.Settling;
        await ConfirmUntilAsync(cluster, "it lasts", () => cluster.Time.GetUtcNow() > later && calm.HasSettled);
        Assert.True(recorder.Age < Calm.Settling);

        await cluster.ExecuteAsync("UPDATE scheduler_service SET version = version + 1");

        await ConfirmUntilAsync(cluster, "it has ended", () => !calm.HasSettled);
    }

    [Fact]
    public async Task A_scheduler_asks_for_a_membership_that_it_has_missed()
    {
        await using SchedulerCluster cluster = await StartAsync();
        TaskCompletionSource asked = new();
        await using IAsyncDisposable watch = await cluster.First.Endpoints.ConnectAsync(
            $"watch.{Guid.NewGuid():N}", endpoint => endpoint.Temporary().On<RequestMembership>((request, _, _) =>
                Task.FromResult(request.Look.Length == 0 && request.FenceCheck is null && asked.TrySetResult())));

        await cluster.First.Bus.TryPublishAsync(
            ReplicaReports.Current("q1") with { Stored = new() { Era = 1, Sequence = 1, Generation = 2 } });

        await cluster.PassUntilAsync("it asks", () => asked.Task.IsCompleted);
        Assert.NotEqual(Freshness.Fresh, (await cluster.First.Http.GetFromJsonAsync<ClusterView>("/api/status"))?.Freshness);
    }

    private static Task ConfirmUntilAsync(SchedulerCluster cluster, string what, Func<bool> condition) =>
        cluster.PassUntilAsync(what, async () =>
        {
            ArbiterSeen report = ReplicaReports.Current("q1") with
            {
                Status = new() { TtlMilliseconds = 10_000, DatabaseAgeMilliseconds = 0, Extensions = [] },
            };
            return await cluster.First.Bus.TryPublishAsync(report) && condition();
        });

    private async Task<SchedulerCluster> StartAsync()
    {
        SchedulerCluster cluster =
            await SchedulerCluster.StartAsync(servers, SchedulerCluster.Rm("""<service name="web" domain="order"/>"""));
        await cluster.FormAsync();
        await cluster.UntilAsync("web", ServiceState.Started, "n1");
        return cluster;
    }
}
