using Quorate.Contracts.V1;
using Quorate.Tests.Integration.Executor;
using Quorate.Tests.Integration.Guard;
using Quorate.Tests.Integration.Support;

namespace Quorate.Tests.Integration.Agents;

/// <summary>A real systemd, with units shaped like Debian's postgresql.service and postgresql@.service.</summary>
[Trait("Rule", "S9")]
[Trait("Level", "2")]
public sealed class When_an_umbrella_unit_stops : IAsyncLifetime, IAsyncDisposable
{
    private readonly ExecutingNode _node = new() { TtlMilliseconds = 3_000, StopDeadline = TimeSpan.FromSeconds(5) };
    private readonly UserSystemd _systemd;

    public When_an_umbrella_unit_stops() => _systemd = new(_node);

    private int Daemon => int.Parse(File.ReadAllText($"{_node.Root}/pid"), null);

    public Task InitializeAsync() => Task.CompletedTask;

    async Task IAsyncLifetime.DisposeAsync() => await DisposeAsync();

    public ValueTask DisposeAsync() => _systemd.DisposeAsync();

    [SystemctlFact]
    public async Task The_stop_succeeds_only_after_its_instances_have_shut_down()
    {
        StopScenario service = await StartAsync(shutdownSeconds: 2);

        await service.SucceedAsync(NodeAction.Stop);

        Assert.True(File.Exists($"{_node.Root}/flushed"));
        Assert.False(GuardedNode.IsAlive(Daemon));
    }

    [SystemctlFact]
    public async Task A_slow_instance_is_killed_on_lease_loss()
    {
        StopScenario service = await StartAsync(shutdownSeconds: 600);

        await service.LoseLeaseAsync();

        Assert.False(GuardedNode.IsAlive(Daemon));
    }

    private async Task<StopScenario> StartAsync(int shutdownSeconds)
    {
        string root = _node.Root;
        AgentFile.Write($"{root}/daemon", $"""
            #!/bin/sh
            trap 'sleep {shutdownSeconds}; touch {root}/flushed; exit' TERM
            echo $$ >{root}/pid
            sleep 600 & wait
            """);
        File.WriteAllText($"{_systemd.Units}/db.service", """
            [Unit]
            DefaultDependencies=no
            Wants=db@15\x2dmain.service
            [Service]
            Type=oneshot
            ExecStart=/bin/true
            RemainAfterExit=on
            """);
        File.WriteAllText($"{_systemd.Units}/db@.service", $"""
            [Unit]
            DefaultDependencies=no
            PartOf=db.service
            Before=db.service
            [Service]
            ExecStart={root}/daemon
            KillMode=mixed
            Restart=always
            """);
        await _systemd.StartAsync();
        await _node.StartAsync();
        StopScenario service = StopScenario.Of(_node, "<systemd name='db' unit='db.service'/>");
        await service.SucceedAsync(NodeAction.Start);
        await _node.UntilAsync(() => File.Exists($"{root}/pid"), "the instance runs");
        return service;
    }
}
