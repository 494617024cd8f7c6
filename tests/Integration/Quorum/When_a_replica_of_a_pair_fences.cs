using System.Runtime.Versioning;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting.Settings;

namespace Quorate.Tests.Integration.Quorum;

[Trait("Rule", "S17")]
[SupportedOSPlatform("linux")]
[Trait("Level", "2")]
public sealed class When_a_replica_of_a_pair_fences : IDisposable
{
    private const int FencingBegins = 1113;
    private const int FencingNotPermitted = 1163;

    private static readonly (string, string)[] Others = [("n1", "a"), ("n2", "b")];

    private readonly FenceAgentDouble _agent = new();

    private string Permit => Path.Combine(_agent.Directory, "permit");

    [Fact]
    public async Task It_waits_for_its_permit_and_logs_that_once()
    {
        await using QuorumReplica replica = await LoseNodeAsync(own: "n1");
        await replica.PassUntilAsync(() => replica.Logged.Contains(FencingNotPermitted), Others);
        await replica.PassAsync(3000, Others);
        Assert.DoesNotContain(FencingBegins, replica.Logged);

        await File.WriteAllTextAsync(Permit, "");
        await replica.PassUntilAsync(() => _agent.Calls.Contains("1 off n3"), Others);

        Assert.Single(replica.Logged, id => id == FencingNotPermitted);
    }

    [Fact]
    public async Task It_never_fences_its_own_node()
    {
        await File.WriteAllTextAsync(Permit, "");
        await using QuorumReplica replica = await LoseNodeAsync(own: "n3");

        await replica.PassAsync(3000, Others);

        Assert.DoesNotContain(FencingBegins, replica.Logged);
    }

    public void Dispose() => _agent.Dispose();

    private async Task<QuorumReplica> LoseNodeAsync(string own)
    {
        QuorumReplica replica = await QuorumReplica.StartAsync(
            """<fence><method name="power"><device name="pdu" port="1"/></method></fence>""",
            """
            <fence_daemon post_join_delay="0"/>
            <fencedevices><fencedevice name="pdu" agent="fence_test" action="reboot"/></fencedevices>
            """,
            _agent.Directory,
            services =>
            {
                QuorateOptions options = services.Select(service => service.ImplementationInstance).OfType<QuorateOptions>().Single();
                (options.Node, options.FencePermitFile) = (own, Permit);
            });
        await replica.FormAsync();
        await replica.PassAsync(100);
        HeartbeatAnswer answer = await replica.BeatAsync(
            "n3", "c", beat => beat with { Promise = beat.Promise with { StopDeadlineMilliseconds = 3_600_000 } });
        Assert.Equal(HeartbeatVerdict.Granted, answer.Verdict);
        await replica.PassUntilHeardAsync<MembershipChanged>(membership => membership.Nodes[2].State == NodeState.Lost, Others);
        return replica;
    }
}
