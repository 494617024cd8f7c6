using Microsoft.Extensions.DependencyInjection;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting.Settings;
using Quorate.Quorum.Service;
using Quorate.Quorum.Service.Fencing;
using Quorate.Tests.Integration.Quorum;

namespace Quorate.Tests.Integration.Fencing;

[Trait("Rule", "S6")]
[Trait("Level", "2")]
public sealed class When_fence_devices_differ_in_kind : IDisposable
{
    private const string OnlyA = """<method><device name="a"/></method>""";
    private const string Both = """<method><device name="a"/><device name="power"/></method>""";
    private static readonly (string, string)[] Others = [("n1", "a"), ("n2", "b")];

    private readonly FenceSandbox _sandbox = new();
    private readonly ReplicaView _view = new();

    [Theory]
    [InlineData(FenceSandbox.Fabric, "a off, power off, a status, power status, power on")]
    [InlineData(FenceSandbox.Keys, "a status, a off, power off, a status, power status, power on")]
    [InlineData(FenceSandbox.OffOnly, "a off, power off, power status, power on")]
    [InlineData("""<action name="reboot"/>""", "a reboot, power off, power status, power on")]
    [InlineData("<malformed", "a off, power off, a status, power status, power on")]
    public async Task Only_the_power_device_is_switched_on_again(string actions, string calls)
    {
        _sandbox.Mock("a", actions);
        await using QuorumReplica replica = await StartAsync(Both);

        await UntilFencedAsync(replica);

        Assert.Equal(calls, string.Join(", ", _sandbox.Calls));
    }

    [Theory]
    [InlineData("exit 0", "a off")]
    [InlineData("exit 1", "a off, power off, power status, power on")]
    public async Task Power_is_cut_only_if_kdump_does_not_report(string ending, string calls)
    {
        _sandbox.Mock("a", FenceSandbox.OffOnly, ending);
        await using QuorumReplica replica = await StartAsync(OnlyA + """<method><device name="power"/></method>""");

        await UntilFencedAsync(replica);

        Assert.Equal(calls, string.Join(", ", _sandbox.Calls));
    }

    [Fact]
    public async Task A_fabric_device_that_an_older_version_queued_for_on_stays_off()
    {
        _sandbox.Mock("a", FenceSandbox.Fabric);
        await using QuorumReplica replica = await StartAsync(Both);
        await replica.ExecuteAsync(
            """
            UPDATE quorum_lease SET state = 'fenced' WHERE node = 'n3';
            INSERT INTO quorum_fence (node, incarnation, state, claim, step, round, patience_milliseconds, replica, reason, switched_off)
            VALUES ('n3', 'c', 'running', 1, 4, 1, 1000, 'old', 'silent', '0.0.a 0.1.power')
            """);

        await replica.PassUntilHeardAsync<FenceAttempted>(attempt => attempt.Device == "power", Others);

        Assert.Equal(["power on"], _sandbox.Calls);
    }

    /// <summary>On a disk without a reservation, fence_scsi removes the key and fails; a second <c>off</c> would succeed.</summary>
    [Theory]
    [InlineData(false, "a status, a status, a status")]
    [InlineData(true, "a status, a off, a status, a status")]
    public async Task An_absent_key_proves_nothing_without_a_successful_removal(bool isRegistered, string calls)
    {
        _sandbox.Mock("a", FenceSandbox.Keys, "exit 1");
        if (!isRegistered)
        {
            _sandbox.Set("a.off");
        }

        await using QuorumReplica replica = await StartAsync(OnlyA);

        MessageRaised failure = await replica.PassUntilHeardAsync<MessageRaised>(message => message.Number == 1122, Others);

        Assert.Contains("key is not registered", failure.Text, StringComparison.Ordinal);
        Assert.Equal(calls, string.Join(", ", _sandbox.Calls));
        Assert.DoesNotContain(replica.Heard<MembershipChanged>(), membership => membership.Nodes[2].State == NodeState.Fenced);
    }

    [Fact]
    public async Task A_key_removed_in_an_earlier_round_counts()
    {
        _sandbox.Mock("a", FenceSandbox.Keys);
        _sandbox.Set("power.broken");
        await using QuorumReplica replica = await StartAsync(Both);
        await replica.PassUntilHeardAsync<FenceAttempted>(attempt => attempt is { Device: "power", Action: "status" }, Others);

        _sandbox.Clear("power.broken");
        await UntilFencedAsync(replica);

        Assert.Contains(replica.Heard<FenceAttempted>(), attempt => attempt is { Round: > 1, Device: "a", Outcome: "isOff" });
    }

    [Fact]
    public async Task A_delay_and_an_agent_timeout_may_exceed_the_fence_timeout()
    {
        _sandbox.Mock("a", FenceSandbox.OffOnly, "sleep 2.5");
        await using QuorumReplica replica = await StartAsync("""<method><device name="a" delay="60" timeout="20"/></method>""");
        DateTimeOffset lost = replica.Now;

        await replica.PassUntilAsync(() => _sandbox.Calls.Length > 0, Others);

        FenceAttempted off = await replica.HeardAsync<FenceAttempted>(_ => true);
        Assert.Equal("done", off.Outcome);
        Assert.True(off.At >= lost.AddSeconds(60));
    }

    [Fact]
    public async Task A_node_that_rejoins_during_the_delay_is_spared_and_may_unfence_afterwards()
    {
        await using QuorumReplica replica = await StartAsync("""<method><device name="power" delay="600"/></method>""");
        await replica.PassUntilAsync(() => !_view.Fencing.Claims.IsEmpty, Others);
        Assert.True((await replica.BeatAsync("n3", "c2")).IsBeingFenced);

        await replica.BeatAsync("n3", "c2", beat => beat with { ProvenEnded = [new Incarnation("c")] });
        await replica.PassUntilAsync(() => _view.Fencing.Claims.IsEmpty, [.. Others, ("n3", "c2")]);

        Assert.False((await replica.BeatAsync("n3", "c2")).IsBeingFenced);
        Assert.Empty(_sandbox.Calls);
    }

    [Fact]
    public async Task A_node_that_rejoins_during_a_power_off_starts_nothing_until_the_fence_has_ended()
    {
        await using QuorumReplica replica = await StartAsync("""<method><device name="power"/></method>""");
        _sandbox.Mock("power", FenceSandbox.Power, "while [ -e fence_power -a ! -e finish ]; do sleep 0.05; done");
        (string, string)[] all = [.. Others, ("n3", "c2")];
        await replica.PassUntilAsync(() => _sandbox.Calls.Contains("power off"), Others);

        await replica.BeatAsync("n3", "c2", beat => beat with { ProvenEnded = [new Incarnation("c")] });
        MembershipChanged joined = await replica.PassUntilHeardAsync<MembershipChanged>(HasRejoined, all);
        _sandbox.Set("finish");
        await replica.PassUntilHeardAsync<MembershipChanged>(next => HasRejoined(next) && next.Nodes[2].Problems is null, all);

        Assert.True(Assert.Single(joined.Nodes[2].Problems ?? []) is { Check: "fence", BlocksStarts: true });
        Assert.Equal("power on", _sandbox.Calls[^1]);

        static bool HasRejoined(MembershipChanged membership) => membership.Nodes[2].Incarnation == new Incarnation("c2");
    }

    [Theory]
    [InlineData("a.broken", "monitor failed (exit status 1: no route to host 1)")]
    [InlineData("a.off", "status reports off while the node is online")]
    public async Task Monitoring_warns_of_a_device_until_it_works_again(string fault, string text)
    {
        (string, string)[] all = [.. Others, ("n3", "c")];
        _sandbox.Mock("a", FenceSandbox.Power + """<action name="monitor"/>""");
        _sandbox.Set(fault);
        await using QuorumReplica replica = await StartAsync(OnlyA, monitorSeconds: 5);

        MembershipChanged warned = await replica.PassUntilHeardAsync<MembershipChanged>(next => next.FenceWarnings is not null, all);
        _sandbox.Clear(fault);
        await replica.PassUntilHeardAsync<MembershipChanged>(
            next => next.Generation > warned.Generation && next.FenceWarnings is null, all);

        Assert.StartsWith(text, Assert.Single(warned.FenceWarnings ?? []).Text, StringComparison.Ordinal);
        Assert.Equal(["a monitor", "a status"], _sandbox.Calls.Distinct());
    }

    public void Dispose() => _sandbox.Dispose();

    private async Task UntilFencedAsync(QuorumReplica replica)
    {
        await replica.PassUntilHeardAsync<MembershipChanged>(membership => membership.Nodes[2].State == NodeState.Fenced, Others);
        await replica.PassUntilAsync(() => _view.Fencing.Claims.IsEmpty, Others);
    }

    private async Task<QuorumReplica> StartAsync(string methods, int monitorSeconds = 0)
    {
        _sandbox.Mock("power", FenceSandbox.Power);
        QuorateOptions options = new() { Replica = "quorum1", FenceMonitorIntervalSeconds = monitorSeconds };
        QuorumReplica replica = await QuorumReplica.StartAsync(
            $"<fence>{methods}</fence>",
            """
            <fence_daemon post_join_delay="0"/>
            <fencedevices>
              <fencedevice name="a" agent="fence_a"/><fencedevice name="power" agent="fence_power" power_timeout="3600"/>
            </fencedevices>
            """,
            _sandbox.Root,
            services => services.AddSingleton(_view)
                .AddSingleton(provider => ActivatorUtilities.CreateInstance<FenceMonitor>(provider, options)));
        await replica.FormAsync();
        await replica.PassAsync(100);
        await replica.BeatAsync("n3", "c", beat => beat with { Promise = beat.Promise with { IsSelfFencing = false } });
        return replica;
    }
}
