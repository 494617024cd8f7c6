using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Tests.Integration.Engines;

namespace Quorate.Tests.Integration.Scheduler;

/// <summary>The command is accepted, but its message was on the broker of the lost machine.</summary>
public abstract class When_a_command_waits_during_a_takeover(RealEngines? servers) : A_scheduler(servers)
{
    [Theory]
    [InlineData("disable", null, ServiceState.Disabled, null)]
    [InlineData("stop-hold", null, ServiceState.Stopped, null)]
    [InlineData("ban", "n2", ServiceState.Started, "n3")]
    public async Task The_takeover_obeys_it(string command, string? node, ServiceState state, string? owner)
    {
        ExecutorDouble n2 = await LoseOwnerAfterAsync(command, node);

        await Cluster.UntilAsync("web", state, owner);
        await AssertObeyedAsync(n2);
    }

    [Fact]
    public async Task A_freeze_prevents_the_takeover() => await AssertObeyedAsync(await LoseOwnerAfterAsync("freeze", null));

    [Fact]
    public async Task An_unknown_command_does_not_delay_the_takeover()
    {
        await LoseOwnerAfterAsync("of-a-later-release", null);

        await Cluster.UntilAsync("web", ServiceState.Started, "n2");

        Assert.Equal("accepted", await Cluster.ScalarAsync<string>("SELECT state FROM scheduler_operation WHERE request_id = 'lost'"));
    }

    private async Task AssertObeyedAsync(ExecutorDouble n2)
    {
        await Eventually.HoldsAsync("the command has a result", () => Cluster.Answers.Any(answer => answer.RequestId == "lost"));

        Assert.Equal(ResultCode.Success, Cluster.Answers.First(answer => answer.RequestId == "lost").Result);
        Assert.DoesNotContain(n2.Orders, order => order is { Service.Value: "service:web", Action: NodeAction.Start });
    }

    private async Task<ExecutorDouble> LoseOwnerAfterAsync(string command, string? node)
    {
        await StartAsync("""<service name="web" domain="order"/>""", """<service name="mail" domain="order"/>""");
        (_, ExecutorDouble n2, _) = await Cluster.FormAsync();
        await Cluster.UntilAsync("web", ServiceState.Started, "n1");
        await Cluster.UntilAsync("mail", ServiceState.Started, "n1");
        await Cluster.ExecuteAsync(
            """
            INSERT INTO scheduler_operation (request_id, operation, service, command, node, state, requested_at)
            VALUES ('lost', 'lost', 'service:web', @command, @node, 'accepted', @at)
            """,
            new { command, node, at = Cluster.Time.GetUtcNow().ToUnixTimeMilliseconds() });
        await Cluster.SetAsync("n1", NodeState.Fenced);
        await Cluster.UntilAsync("mail", ServiceState.Started, "n2");
        return n2;
    }
}

public sealed class When_a_command_waits_during_a_takeover_in_memory() : When_a_command_waits_during_a_takeover(null);

[Trait("Run", "long")]
public sealed class When_a_command_waits_during_a_takeover_on_real_engines(RealEngines servers)
    : When_a_command_waits_during_a_takeover(servers), IClassFixture<RealEngines>;
