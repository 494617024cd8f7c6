using Quorate.Contracts.V1;
using Quorate.Tests.Integration.Guard;

namespace Quorate.Tests.Integration.Agents;

/// <summary>Real Podman, with private storage. <c>./test --installed containers</c> also has Docker and Compose.</summary>
[Trait("Rule", "S9")]
[Trait("Level", "2")]
public sealed class When_a_container_is_stopped : IAsyncDisposable, IAsyncLifetime
{
    private const string Options = "--runtime=runc --network=host --stop-timeout=1 --ulimit=nofile=1024:1024 --ulimit=nproc=4096:4096";

    private readonly SecludedNode _node = new(ttlMilliseconds: 3_000);

    public async Task InitializeAsync()
    {
        await _node.Node.StartAsync();
        await _node.InsideAsync("sh", "-ec", """
            for directory in /run /dev/shm /var/lib/containers /usr/local/sbin; do mkdir -p $directory; mount -t tmpfs none $directory; done
            mkdir /run/lock /run/resource-agents
            tar -C /bin -c busybox | podman import - sleeper
            """);
    }

    async Task IAsyncLifetime.DisposeAsync() => await DisposeAsync();

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    [DebianAgentsFact]
    public async Task A_paused_one_is_ended_although_its_agent_calls_it_stopped()
    {
        // As the first process, sleep ignores SIGTERM, and the agent would wait for 80 s.
        (StopScenario service, int process) = await StartAsync(
            $"<ocf name='c' agent='heartbeat:podman' image='sleeper' run_opts='{Options} --stop-signal=KILL' run_cmd='/busybox sleep 300' "
            + "monitor_cmd='/busybox true'/>");
        await _node.InsideAsync("podman", "pause", "c");

        await service.SucceedAsync(NodeAction.Stop);

        Assert.False(GuardedNode.IsAlive(process));
    }

    [DebianAgentsFact]
    public async Task On_lease_loss_it_is_killed_although_the_engine_hangs()
    {
        (StopScenario service, int process) = await StartAsync(
            $"<container name='c' engine='podman' image='sleeper' options='{Options} --restart=always' command='/busybox sleep 300'/>");
        await _node.InsideAsync("cp", _node.Script("podman", "exec sleep 300"), "/usr/local/sbin");

        await service.LoseLeaseAsync();

        Assert.False(GuardedNode.IsAlive(process));
    }

    private async Task<(StopScenario Service, int Process)> StartAsync(string resource)
    {
        StopScenario service = StopScenario.Of(_node.Node, resource);
        await service.SucceedAsync(NodeAction.Start);
        int process = int.Parse(await _node.InsideAsync("podman", "inspect", "--format={{.State.Pid}}", "c"), null);
        Assert.True(GuardedNode.IsAlive(process));
        return (service, process);
    }
}
