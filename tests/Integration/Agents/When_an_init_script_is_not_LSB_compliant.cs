using Quorate.Contracts.V1;
using Quorate.Tests.Integration.Executor;
using Quorate.Tests.Integration.Support;

namespace Quorate.Tests.Integration.Agents;

[Trait("Rule", "S9")]
[Trait("Level", "2")]
public sealed class When_an_init_script_is_not_LSB_compliant : IAsyncLifetime, IAsyncDisposable
{
    /// <summary>The daemon keeps standard output open and needs a while to exit. The stop does not wait for it.</summary>
    private const string Flushing = """
        case $1 in
        start) (trap 'sleep 1.5; echo flushed >>log; exit' TERM; : >ready; sleep 600 & wait) & echo $! >pid
            until [ -e ready ]; do sleep 0.05; done ;;
        stop) kill $(cat pid) ;;
        status) kill -0 $(cat pid) || exit 3 ;;
        esac
        """;

    private readonly ExecutingNode _node = new() { TtlMilliseconds = 3_000, StopDeadline = TimeSpan.FromSeconds(20) };

    private string[] Written => File.ReadAllLines($"{_node.Root}/log");

    public Task InitializeAsync() => _node.StartAsync();

    async Task IAsyncLifetime.DisposeAsync() => await DisposeAsync();

    public async ValueTask DisposeAsync() => await _node.DisposeAsync();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_daemon_exits_before_its_parent_resource_is_stopped(bool losesLease)
    {
        StopScenario service = await StartAsync($"""
            <script name='hook' file='{Script("hook", "echo $1 >>log")}' __trust_stop='1'>
              <script name='daemon' file='{Script("daemon", Flushing)}'/>
            </script>
            """);

        await (losesLease ? service.LoseLeaseAsync() : service.SucceedAsync(NodeAction.Stop));

        Assert.Equal(["start", "flushed", "stop"], Written);
    }

    [Fact]
    public async Task A_status_that_is_always_0_fails_the_stop_and_the_error_names_the_option()
    {
        StopScenario service = await StartAsync($"<script name='a' file='{Script("a", "")}'><action name='stop' timeout='2'/></script>");

        OperationEnded stop = await service.RunAsync(NodeAction.Stop);
        Script("a", "exit 3");

        Assert.Equal((OperationOutcome.Failed, true), (stop.Outcome, stop.IsVerificationTimedOut));
        Assert.Contains("__trust_stop=\"1\"", stop.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_trusted_hook_runs_only_between_its_start_and_a_successful_stop()
    {
        string file = Script("a", "[ $1 != stop ] || ! mkdir failed-once");
        StopScenario service = new(_node, $"""
            <resources><script name='a' file='{file}' __trust_stop='1'/></resources>
            <service name='web'><script ref='a'/><script name='placeholder' file='/bin/true'/></service>
            """);
        List<bool?> running = [(await service.RunAsync(NodeAction.Probe)).IsRunning];

        foreach (NodeAction action in new[] { NodeAction.Start, NodeAction.Stop, NodeAction.Stop, NodeAction.Start })
        {
            await service.RunAsync(action);
            running.Add((await service.RunAsync(NodeAction.Probe)).IsRunning);
        }

        Assert.Equal([false, true, true, false, true], running);
    }

    [Fact]
    public async Task A_status_that_times_out_is_retried()
    {
        string file = Script("a", "[ $1 = status ] || exit 0; echo >>log; [ $(wc -l <log) -gt 3 ] || sleep 600; exit 3");
        StopScenario service = await StartAsync($"<script name='a' file='{file}'><action name='status' timeout='1'/></script>");

        await service.SucceedAsync(NodeAction.Stop);

        Assert.Equal(4, Written.Length);
    }

    [Fact]
    public async Task Unusual_names_and_exit_codes_work_and_scripts_get_their_attributes()
    {
        const string Body = "case $1 in start) echo $OCF_RESKEY_service_name/$OCF_RESKEY_name >>log ;; ";
        AgentFile.Write($"{_node.Root}/bare", $"cd {_node.Root}; words=(bash only); {Body} status) exit 255 ;; esac");
        Script("dots", Body + "stop) exit 1 ;; status) exit 3 ;; esac");
        StopScenario service = await StartAsync($"""
            <script name='no shebang' file='{_node.Root}/bare'/>
            <script name='dots' file='{_node.Root}//agents/.././dots'/>
            <script name='spaces' file='{Script("my app (é);$x", Body + "stop) kill $$ ;; status) exit 7 ;; esac")}'/>
            <script name='relative' file='{Script("relative", Body + "status) exit 1 ;; esac")[1..]}'/>
            <script name='arguments' file='env {Script("arguments", Body + "status) exit 3 ;; esac")}'/>
            """);

        await service.SucceedAsync(NodeAction.Stop);

        Assert.Equal(["web/no shebang", "web/dots", "web/spaces", "web/relative", "web/arguments"], Written);
    }

    private string Script(string name, string body)
    {
        AgentFile.Write($"{_node.Root}/{name}", $"#!/bin/sh\ncd {_node.Root}\n{body}\n");
        return $"{_node.Root}/{name}";
    }

    private async Task<StopScenario> StartAsync(string resources)
    {
        StopScenario service = StopScenario.Of(_node, resources);
        await service.SucceedAsync(NodeAction.Start);
        return service;
    }
}
