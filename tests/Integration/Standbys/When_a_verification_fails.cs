using System.Net;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Tests.Integration.Engines;
using Quorate.Tests.Integration.Maintenance;
using Quorate.Tests.Integration.Scheduler;

namespace Quorate.Tests.Integration.Standbys;

public sealed class When_a_verification_fails : IAsyncLifetime
{
    private static readonly ServiceName Web = ServiceName.Parse("web");

    private PatchDay _day = null!; // set before each test

    private SchedulerCluster Cluster => _day.Cluster;

    public async Task InitializeAsync()
    {
        _day = await PatchDay.StartAsync(resources: """<script name="a" file="/a" verify="check"/>""");
        await Eventually.HoldsAsync(
            "all nodes take queries", async () => await Cluster.ScalarAsync<long>("SELECT COUNT(*) FROM scheduler_inspectable") == 3);
        Set("n2", hasPassed: false);
        Set("n3", hasPassed: true);
    }

    public async Task DisposeAsync() => await _day.DisposeAsync();

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, true)]
    [InlineData(false, null)]
    public async Task A_relocation_is_refused_at_once_and_accepted_after_the_repair(bool isOverBus, bool? afterwards)
    {
        CommandAnswered refused = await RelocateAsync("n2", isOverBus);
        bool wasStopped = _day.Executor("n1").Orders.Any(order => order.Action == NodeAction.Stop);
        Set("n2", afterwards);
        CommandAnswered accepted = await RelocateAsync("n2", isOverBus);

        Assert.Contains("its verification fails on n2: broken", Assert.Single(refused.Reasons), StringComparison.Ordinal);
        Assert.Equal((true, false, "n2"), (refused.IsRefused, wasStopped, accepted.Owner?.Value));
    }

    [Fact]
    public async Task A_relocation_without_a_target_avoids_the_node() => Assert.Equal("n3", (await RelocateAsync(null)).Owner?.Value);

    [Fact]
    public async Task A_forced_relocation_asks_no_node()
    {
        await RelocateAsync("n2");
        _day.Executor("n2").Inspect = _ => null;

        await _day.PostAsync("services/web/relocate", new { node = "n2", isForced = true });

        await Cluster.UntilAsync("web", ServiceState.Started, "n2");
    }

    [Theory]
    [InlineData("relocate&service=web&node=n2")]
    [InlineData("drain&node=n1")]
    public async Task A_preview_has_the_present_result(string command)
    {
        Set("n3", hasPassed: false);

        CommandPreview broken = await _day.GetAsync<CommandPreview>($"preview?command={command}");
        Set("n2", hasPassed: true);
        CommandPreview repaired = await _day.GetAsync<CommandPreview>($"preview?command={command}");

        Assert.Contains("its verification fails", broken.Refusal, StringComparison.Ordinal);
        Assert.Null(repaired.Refusal);
    }

    [Fact]
    public async Task A_drain_is_refused_until_one_node_passes()
    {
        Set("n3", hasPassed: false);

        Reply refused = await _day.PostAsync("nodes/n1/drain");
        Set("n3", hasPassed: true);
        await _day.PostAsync("nodes/n1/drain");

        Assert.Equal(HttpStatusCode.Conflict, refused.Status);
        await _day.UntilAsync("web has moved", async () => (await Cluster.GetAsync("web")).Owner?.Value == "n3");
    }

    [Fact]
    public async Task A_node_of_the_last_release_blocks_nothing()
    {
        _day.Executor("n2").Inspect = query => new() { Id = query.Id };

        Assert.Equal("n2", (await RelocateAsync("n2")).Owner?.Value);
    }

    [Fact]
    public async Task A_silent_node_is_awaited_for_a_limited_time()
    {
        await WaitForSilentNodeAsync();

        await _day.UntilAsync("web has moved", async () => (await Cluster.GetAsync("web")).Owner?.Value == "n2");
    }

    [Fact]
    public async Task Neither_a_recovery_nor_a_later_command_waits_for_a_silent_node()
    {
        await WaitForSilentNodeAsync();
        long epoch = (await Cluster.GetAsync("web")).Epoch;

        await _day.Executor("n1").ReportStatusAsync(Web, epoch, "script:a");
        await Eventually.HoldsAsync("it is recovered", async () => (await Cluster.GetAsync("web")).Epoch > epoch);
        await Cluster.PostAsync("web", "disable");

        await Cluster.UntilAsync("web", ServiceState.Disabled);
    }

    [Fact]
    public async Task The_node_is_chosen_last_but_still_tried_in_a_failover()
    {
        await RelocateAsync("n2");

        await _day.SetAsync("n1", NodeState.Fenced);
        await Cluster.UntilAsync("web", ServiceState.Started, "n3");
        await _day.SetAsync("n3", NodeState.Fenced);

        await Cluster.UntilAsync("web", ServiceState.Started, "n2");
    }

    private void Set(string node, bool? hasPassed) => _day.Executor(node).Inspect = query => query.Verification is null ? null : new()
    {
        Id = query.Id, VerifiedServices = query.Verification.Services,
        Verifications = [new() { Service = Web, Resource = "script:a", HasPassed = hasPassed, Reason = "broken" }],
    };

    private async Task WaitForSilentNodeAsync()
    {
        ExecutorDouble silent = _day.Executor("n2");
        silent.Inspect = _ => null;
        await Cluster.PostAsync("web", "relocate", "n2");
        await Eventually.HoldsAsync("n2 is asked", () => silent.Inbox.Any(message => message is InspectNode { Verification: not null }));
    }

    private async Task<CommandAnswered> RelocateAsync(string? node, bool isOverBus = false)
    {
        string id = $"{Guid.NewGuid():N}";
        await (isOverBus
            ? Cluster.First.Bus.TryPublishAsync(new RelocateService
            {
                RequestId = id, Service = Web, Node = new(node ?? ""), ExpiresAt = Cluster.Time.GetUtcNow().AddMinutes(1),
            })
            : (Task)Cluster.PostAsync("web", "relocate", node, id));
        await Eventually.HoldsAsync("it has a result", () => Cluster.Answers.Any(answer => answer.RequestId == id));
        return Cluster.Answers.First(answer => answer.RequestId == id);
    }
}
