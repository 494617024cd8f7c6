using Quorate.Cli.Api;
using Quorate.Cli.Waiting;
using Quorate.Contracts;
using Quorate.Contracts.Views;

namespace Quorate.Tests.Integration.Cli;

public sealed class When_a_wait_meets_an_outage
{
    private static readonly WaitGoal Goal = new(new("service:web"), [ServiceHealth.Ok], Node: null);

    [Fact]
    public async Task It_outlasts_silence_an_older_scheduler_and_a_service_that_is_not_listed_yet()
    {
        Queue<ClusterView?> responses = new([Cluster(null) with { Services = [] }, null, Cluster(null), Cluster(ServiceHealth.Ok)]);
        HealthWait wait = new(_ => Task.FromResult(responses.Dequeue() ?? throw new NoAnswerException("no response")), TimeProvider.System);

        WaitResult result = await wait.RunAsync(Goal, TimeSpan.FromMinutes(1), CancellationToken.None);

        Assert.Equal((ServiceHealth.Ok, null), (result.Service?.Health, result.Problem));
    }

    [Theory]
    [InlineData(CheckResult.Passed)]
    [InlineData(null)] // from an older node
    public async Task It_lasts_until_the_restarted_service_has_passed_its_checks(string? last)
    {
        Queue<ClusterView> responses = new([Cluster(ServiceHealth.Ok, CheckResult.Pending), Cluster(ServiceHealth.Ok, last)]);
        HealthWait wait = new(_ => Task.FromResult(responses.Dequeue()), TimeProvider.System);

        WaitResult result = await wait.RunAsync(Goal with { NeedsChecks = true }, TimeSpan.FromMinutes(1), CancellationToken.None);

        Assert.Equal((last, null), (result.Service?.CheckResult, result.Problem));
    }

    [Fact]
    public async Task A_request_that_hangs_does_not_outlast_the_timeout()
    {
        HealthWait wait = new(limit => new TaskCompletionSource<ClusterView>().Task.WaitAsync(limit), TimeProvider.System);

        await Assert.ThrowsAsync<NoAnswerException>(() => wait.RunAsync(Goal, TimeSpan.FromMilliseconds(1), CancellationToken.None));
    }

    private static ClusterView Cluster(ServiceHealth? health, string? checks = null) => new()
    {
        Name = "test",
        IsQuorate = true,
        Generation = 1,
        Votes = 1,
        VotesNeeded = 1,
        ConfigurationVersion = 1,
        ConfigurationDigest = "",
        Nodes = [],
        Services =
        [
            new()
            {
                Name = Goal.Service, State = ServiceState.Started, Epoch = 1, Flags = [], Restarts = 0, Since = default, Reason = "",
                Health = health, CheckResult = checks,
            },
        ],
    };
}
