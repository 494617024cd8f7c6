using Microsoft.Extensions.DependencyInjection;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting.Settings;
using Quorate.Quorum.Service;
using Quorate.Quorum.Service.Fencing;
using Quorate.Tests.Integration.Quorum;
using Quorate.Tests.Integration.Support;

namespace Quorate.Tests.Integration.Fencing;

[Trait("Rule", "S6")]
[Trait("Level", "2")]
public sealed class When_a_fence_is_not_what_it_seems : IDisposable
{
    private static readonly (string, string)[] Others = [("n1", "a"), ("n2", "b")];

    private readonly FenceSandbox _sandbox = new();
    private readonly ReplicaView _view = new();

    private MemberNode? Node => _view.Membership?.Nodes[2];

    [Fact]
    [Trait("Message", "1125")]
    public async Task A_syntax_error_fences_nothing_and_the_operator_learns_of_the_ride_through()
    {
        AgentFile.Write($"{_sandbox.Root}/fence_a", "#!/bin/sh\nif then\n");
        await using QuorumReplica replica = await StartAsync();

        MessageRaised failed = await replica.PassUntilHeardAsync<MessageRaised>(message => message.Number == 1122, Others);
        MemberNode? lost = Node;
        await SendAsync(replica, new AcknowledgeFence { RequestId = "ack", Node = new("n3"), Incarnation = new("c") });

        Assert.Equal(NodeState.Lost, lost?.State);
        Assert.All(replica.Heard<FenceAttempted>(), attempt => Assert.Equal("failed", attempt.Outcome));
        Assert.InRange((lost?.RidesThroughUntil - lost?.Since)?.TotalSeconds ?? 0, 600, 610);
        string risk = $"keeps its services running until {lost?.RidesThroughUntil:u}";
        Assert.Contains(risk, failed.Text, StringComparison.Ordinal);
        Assert.Contains(risk, string.Concat(replica.Heard<CommandAnswered>()[0].Reasons), StringComparison.Ordinal);
        await replica.PassUntilHeardAsync<MessageRaised>(message => message.Number == 1125, [.. Others, ("n3", "c")]);
    }

    [Fact]
    public async Task A_machine_that_is_off_already_is_fenced_although_the_script_refuses_that()
    {
        _sandbox.Mock("a", FenceSandbox.Power, "grep -q ' on' calls");
        _sandbox.Set("a.off");
        await using QuorumReplica replica = await StartAsync();

        await replica.PassUntilAsync(() => Node?.State == NodeState.Fenced, Others);

        Assert.Equal(["a off", "a status", "a on", "a off", "a status"], _sandbox.Calls[..5]);
    }

    [Fact]
    [Trait("Message", "1124")]
    public async Task The_same_boot_refutes_the_device_until_a_drill_is_followed_by_a_new_boot()
    {
        _sandbox.Mock("a", FenceSandbox.Power);
        await using QuorumReplica replica = await StartAsync();
        await UntilFencedAsync(replica, Others);

        Assert.True((await replica.BeatAsync("n3", "c")).IsFenced);
        (string, string)[] all = [.. Others, ("n3", "same")];
        MessageRaised refuted = await replica.PassUntilHeardAsync<MessageRaised>(message => message.Number == 1124, all);
        Assert.Contains("device a will not be used", refuted.Text, StringComparison.Ordinal);

        await replica.PassUntilAsync(() => Node?.FenceDevices is [{ RefutedAt: not null }], all);
        await SendAsync(replica, new FenceNode { RequestId = "not drained", Node = new("n3"), IsDrill = true }, ResultCode.Invalid);
        Assert.Equal(["a off", "a on"], _sandbox.Calls.Where(call => call != "a status")); // a device check may follow at any time

        await SendAsync(replica, new DrainNode { RequestId = "drain", Node = new("n3") });
        await SendAsync(replica, new FenceNode { RequestId = "no drill", Node = new("n3"), IsForced = true }, ResultCode.Invalid);
        await SendAsync(replica, new FenceNode { RequestId = "drill", Node = new("n3"), IsDrill = true });
        await UntilFencedAsync(replica, Others);
        Assert.NotNull(Assert.Single(Node?.FenceDevices ?? []).RefutedAt);
        await replica.PassUntilAsync(() => Node?.FenceDevices is [{ RefutedAt: null, DrilledAt: not null }], [.. Others, ("n3", "new")]);
    }

    [Fact]
    public async Task A_device_that_reports_the_running_node_as_off_is_distrusted_until_its_status_is_correct()
    {
        (string, string)[] all = [.. Others, ("n3", "c")];
        _sandbox.Mock("a", FenceSandbox.Power);
        _sandbox.Set("a.off");
        await using QuorumReplica replica = await StartAsync(monitorSeconds: 5, secondPort: """<device name="a" port="2"/>""");

        await replica.PassUntilAsync(() => Node?.FenceDevices is [{ MisreportsStatus: true }], all);
        _sandbox.Clear("a.off");
        await replica.PassUntilAsync(() => Node is { FenceDevices: null }, all);

        MessageRaised raised = await replica.HeardAsync<MessageRaised>(message => message.Number == 1124);
        Assert.Contains("until the status is correct", raised.Text, StringComparison.Ordinal);
    }

    public void Dispose() => _sandbox.Dispose();

    private static async Task SendAsync<T>(QuorumReplica replica, T command, ResultCode result = ResultCode.Success)
        where T : class, ICommand
    {
        await replica.Bus.TrySendAsync(command, QuorumHost.Queue);
        Assert.Equal(result, (await replica.HeardAsync<CommandAnswered>(each => each.RequestId == command.RequestId)).Result);
    }

    private Task UntilFencedAsync(QuorumReplica replica, (string, string)[] alive) =>
        replica.PassUntilAsync(() => Node?.State == NodeState.Fenced && _view.Fencing.Claims.IsEmpty, alive);

    private async Task<QuorumReplica> StartAsync(int monitorSeconds = 0, string secondPort = "")
    {
        QuorateOptions options = new() { Replica = "quorum1", FenceMonitorIntervalSeconds = monitorSeconds };
        QuorumReplica replica = await QuorumReplica.StartAsync(
            $"""<fence><method><device name="a"/>{secondPort}</method></fence>""",
            """
            <fence_daemon post_join_delay="0" ride_through="600"/>
            <fencedevices><fencedevice name="a" agent="fence_a" power_timeout="3600"/></fencedevices>
            """,
            _sandbox.Root,
            services => services.AddSingleton(_view)
                .AddSingleton(provider => ActivatorUtilities.CreateInstance<FenceMonitor>(provider, options)));
        (replica.Boots["c"], replica.Boots["same"], replica.Boots["new"]) = ("first", "first", "second");
        await replica.FormAsync();
        await replica.PassAsync(100);
        await replica.BeatAsync("n3", "c", beat => beat with
        {
            Promise = beat.Promise with { IsSelfFencing = false, OnLeaseLoss = OnLeaseLoss.Keep, IsOnLeaseLossApplied = true },
        });
        return replica;
    }
}
