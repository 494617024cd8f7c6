using System.Runtime.Versioning;
using Quorate.Contracts;
using Quorate.Contracts.V1;

namespace Quorate.Tests.Integration.Quorum;

[Trait("Rule", "S6")]
[SupportedOSPlatform("linux")]
public sealed class When_the_cluster_depends_on_the_target : IDisposable
{
    private static readonly (string, string)[] Online = [("n1", "a"), ("n3", "c")];
    private static readonly FenceNode Command = new() { RequestId = "r1", Node = new("n3") };

    private readonly FenceAgentDouble _agent = new();

    [Fact]
    public async Task A_command_is_refused_with_the_reason_and_the_override()
    {
        await using QuorumReplica replica = await StartWithTwoOfThreeAsync();

        await replica.Bus.TryPublishAsync(Command);
        CommandAnswered answer = await replica.PassUntilHeardAsync<CommandAnswered>(heard => heard.RequestId == "r1", Online);
        await replica.PassAsync(3000, Online);

        Assert.Equal(ResultCode.Again, answer.Result);
        Assert.Matches("would lose quorum.*quorate fence n3 --force", answer.Reasons.Single());
        Assert.DoesNotContain("1 off n3", _agent.Calls);
    }

    [Fact]
    public async Task The_fence_after_a_failed_stop_shows_why_it_waits()
    {
        await using QuorumReplica replica = await StartWithTwoOfThreeAsync();

        await replica.Bus.TryPublishAsync(Command with { RequestId = "stop failure 4 of service:web" });
        MembershipChanged warned = await replica.PassUntilHeardAsync<MembershipChanged>(
            membership => membership.FenceWarnings?.Any(warning => warning.WaitingIncarnation is not null) == true, Online);

        Assert.Contains(warned.FenceWarnings ?? [], warning => warning.Text.Contains("would lose quorum", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_forced_fence_switches_it_off_and_on()
    {
        await using QuorumReplica replica = await StartWithTwoOfThreeAsync();

        await replica.Bus.TryPublishAsync(Command with { IsForced = true });
        await replica.PassUntilHeardAsync<FenceAttempted>(attempt => attempt is { Action: "on", Outcome: "done" }, Online);

        Assert.Single(_agent.Calls, "1 off n3");
        Assert.False(_agent.IsOff(1));
    }

    public void Dispose() => _agent.Dispose();

    private async Task<QuorumReplica> StartWithTwoOfThreeAsync()
    {
        QuorumReplica replica = await QuorumReplica.StartAsync(
            """<fence><method name="1"><device name="pdu" port="1"/></method></fence>""",
            """<fencedevices><fencedevice name="pdu" agent="fence_test" action="reboot"/></fencedevices>""", _agent.Directory);
        await replica.PassUntilHeardAsync<MembershipChanged>(membership => membership.IsQuorate, Online);
        return replica;
    }
}
