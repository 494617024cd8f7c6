using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Service.Api;
using Quorate.Tests.Integration.Engines;
using Quorate.Tests.Integration.Scheduler;
using Quorate.Tests.Integration.Support;

namespace Quorate.Tests.Integration.Outages;

/// <summary>
/// Answers are announced to every replica over the bus. What is published while a replica's own queue is not there, as right after the
/// broker's restart, it never hears. Source: issue 3, deliverable 6.
/// </summary>
public sealed class When_an_answer_is_not_announced
{
    private static readonly TimeSpan SoonerThan = TimeSpan.FromSeconds(6);

    [Fact]
    public async Task Whoever_waits_for_it_hears_it_soon_all_the_same()
    {
        await using SchedulerCluster cluster = await SchedulerCluster.StartAsync(null, SchedulerCluster.Rm("""<service name="off" autostart="0"/>"""));
        await cluster.FormAsync();
        await cluster.UntilAsync("off", ServiceState.Disabled);
        await cluster.ExecuteAsync(
            """
            INSERT INTO scheduler_operation (request_id, operation, service, command, state, requested_at)
            VALUES ('quiet', 'quiet', 'service:off', 'enable', 'taken', @at)
            """,
            new { at = cluster.Time.GetUtcNow().ToUnixTimeMilliseconds() });

        // On a clock of its own, the only timer is that of this wait.
        ManualTimeProvider clock = new();
        using CancellationTokenSource timeout = new(TimeSpan.FromSeconds(30));
        Task<CommandAnswered?> waiting = ActivatorUtilities.CreateInstance<CommandIntake>(cluster.First.Services, clock)
            .AnswerAsync("quiet", TimeSpan.FromSeconds(60), timeout.Token);
        TimeSpan reread = await clock.UntilSomebodyWaitsWithinAsync(SoonerThan, timeout.Token);
        await cluster.ExecuteAsync(
            "UPDATE scheduler_operation SET state = 'answered', result = 'Success', reasons = '[]', answered_at = 1 WHERE request_id = 'quiet'");
        clock.Advance(reread);

        Assert.Equal(ResultCode.Success, (await waiting)?.Result);
        Assert.Equal(HttpStatusCode.OK, (await cluster.PostAsync("off", "enable", requestId: "quiet", wait: 60)).Status);
    }
}
